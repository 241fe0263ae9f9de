/** A thread of `explore`. The states are divided into shards, and each thread searches one of them. */
import { parentPort } from 'node:worker_threads';
import { type Exploration, stateSpaceFor } from '../../sim/explore/exploration.js';
import { createShard, type SearchShard, type ShardTask } from '../../sim/explore/search.js';

/** The first message to a thread. All later messages are tasks. */
export type StartShardMessage = {
  readonly type: 'begin';
  readonly exploration: Exploration;
  readonly index: number;
  readonly count: number;
};

const port = parentPort;
let shard: SearchShard | null = null;
port?.on('message', (message: StartShardMessage | ShardTask) => {
  if (message.type === 'begin') {
    shard = createShard(stateSpaceFor(message.exploration), message.index, message.count);
  } else if (shard !== null) {
    const answer = shard.runTask(message);
    const buffers = answer.batches.flatMap((batch) => (batch === null ? [] : [batch.states.buffer as ArrayBuffer]));
    port.postMessage(answer, buffers);
  }
});
