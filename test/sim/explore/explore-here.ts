/** Runs a complete exploration on this thread, for tests without worker threads. */
import { createShard, type SearchOptions, type SearchResult, searchStates } from '../../../src/sim/explore/search.js';
import {
  type SingleDecreeWorldOptions,
  createSingleDecreeWorld,
  singleDecreeStateSpaceOf,
} from '../../../src/protocols/decrees/lab/explore/world.js';

/** Explores the states. They are divided among `shards` shards, as they would be among processor cores. */
export function exploreHere(
  options: SingleDecreeWorldOptions,
  shards: number,
  searchOptions: Omit<SearchOptions, 'shards'>,
): Promise<SearchResult> {
  const parts = Array.from({ length: shards }, (_, index) =>
    createShard(singleDecreeStateSpaceOf(createSingleDecreeWorld(options)), index, shards),
  );
  return searchStates({ ...searchOptions, shards: parts.map((shard) => (task) => shard.runTask(task)) });
}
