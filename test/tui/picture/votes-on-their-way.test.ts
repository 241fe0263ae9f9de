/** BLOCKED while votes are on their way: the cluster is paused as they leave, and then gets its faults. */
import { describe, expect, test } from 'vitest';
import { noFault } from '../../../src/faults/settings.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import { factsOf, feedOf, headline } from '../scene.js';
import { command, openUser } from '../screen-checker/user.js';
import { recordsOf } from './runs.js';

const votes = { run: 'accepted', run3: 'accepted', replicas: 'slot-accepted', multicast: 'broadcast-accepted' };
type Target = keyof typeof votes;

/** `before` and `after` are commands, separated by semicolons. FOLLOWERS are the replicas that do not lead. */
async function withVotesSent(target: Target, before: string, after: string, { isPaused = true } = {}) {
  const settings = ['pace=full', ...(target.startsWith('run') ? [] : ['trace=steps'])];
  const user = await openUser({ target, seed: 1, isLive: false, settings });
  const { store } = user;
  const row = (): string => headline(store.facts, 200);
  const enter = async (lines: string): Promise<void> => {
    const followers = ['r0', 'r1', 'r2'].filter((label) => label !== `r${store.facts.cluster.leader}`).join(' ');
    for (const line of lines.split('; ').filter(Boolean)) await command(user, line.replace('FOLLOWERS', followers));
  };
  const sentVotes = () =>
    [...(store.facts.cluster.activity?.flights() ?? [])].filter(({ message }) => message.type === votes[target]);
  await user.wait(2_000);
  await enter(`delay 40ms; ${before}`);
  await user.type('p', ...'put a 1', 'enter');
  const old = new Set(sentVotes());
  for (let ms = 0; ms < 1_000 && sentVotes().every((each) => old.has(each)); ms += 10) await user.wait(10);
  await user.wait(10);
  if (isPaused) await user.type('Z');
  await enter(after);
  const first = row();
  if (isPaused) await user.type('Z');
  /** The badge's first word, every 10 ms. */
  const watch = async (forMs: number): Promise<readonly string[]> => {
    const words = new Set([first.split(' ')[0] ?? '']);
    for (let ms = 0; ms < forMs; ms += 10) {
      await user.wait(10);
      words.add(row().split(' ')[0] ?? '');
    }
    return [...words];
  };
  return { user, watch };
}

describe('votes that are on their way count as received', { tags: 'slow' }, () => {
  test.each([
    ['run', 'kill a1', true],
    ['run3', 'kill a1 a2', true],
    ['run3', 'kill p0 a1 a2 a3', true],
    ['run3', 'kill l4 a1 a2 a3', true],
    ['run3', 'cut a1 a2 a3', false],
    ['replicas', 'kill FOLLOWERS', true],
    ['multicast', 'kill a1 a2 a3', true],
    ['multicast', 'kill a1 a2 a3 p1 p2', true],
    ['multicast', 'cut p1 p2 -> l1 l2; kill a1 a2 a3', true],
    ['multicast', 'loss 100%', false],
  ] as const)('in %s, after "%s"', async (target, faults, isPaused) => {
    const { user, watch } = await withVotesSent(target, '', faults, { isPaused });
    expect(await watch(150)).not.toContain('BLOCKED');
    const { typedValue, typedCommand } = user.store.facts.cluster;
    expect(typedValue?.outcome ?? typedCommand?.place ?? typedCommand?.answer).toBeTruthy();
  });
});

describe('a cluster that cannot decide is BLOCKED at once, and during resends', { tags: 'slow' }, () => {
  test.each([
    ['run', 'cut a1 -> p0 l2', '', 'the votes are lost'],
    ['run', '', 'kill a1; hold accepted', 'they will be held'],
    ['run', '', 'kill a1; loss 100%', 'they are lost in the pause'],
    ['run', '', 'kill a1; pause p0 l2', 'their receivers are paused'],
    ['run3', 'cut p0 -> a2 a3', '', 'they are too few'],
    ['replicas', '', 'kill FOLLOWERS; hold accepted', 'they will be held'],
    ['replicas', 'loss 100% of accepted', 'kill FOLLOWERS', 'they are lost'],
    ['multicast', 'kill a1 a2', '', 'they are too few'],
    ['multicast', 'loss 100% of accepted', 'kill a1 a2 a3', 'they are lost'],
    ['multicast', 'cut p1 p2 -> l1 l2', 'kill a1 a2 a3', 'the learners lack the value'],
  ] as const)('in %s, with "%s" and then "%s": %s', async (target, before, after, _why) => {
    const { watch } = await withVotesSent(target, before, after, { isPaused: after !== '' });
    expect(await watch(1_500)).toEqual(['BLOCKED']);
  });
});

test('a vote that is sent into a cut does not count, though a simulation reports its loss later', async () => {
  const calm = await recordsOf('run', { untilMs: 10_000 });
  const isAccept = (record: (typeof calm)[number]) =>
    record.kind === 'step' && record.effects.some(({ type }) => type === 'propose');
  const atMs = (calm.find(isAccept)?.atMs ?? 0) + 1;
  const rules = [{ ...noFault, from: nodeId(1), lossRatio: 1 }];
  const feed = feedOf([]);
  const words: string[] = [];
  const records = await recordsOf('run', {
    untilMs: 20_000,
    requests: [[atMs, { type: 'faults', rules, groups: [] }]],
  });
  for (const record of records) {
    feed.addRecords([record]);
    feed.flushReorderBuffer();
    words.push(headline(factsOf(feed)).split(' ')[0] ?? '');
  }
  expect([...new Set(words.slice(words.indexOf('BLOCKED')))]).toEqual(['BLOCKED']);
});
