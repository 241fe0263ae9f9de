/** `all`, roles, lists and `leader` in the commands that act on a node. */
import { expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { parseCommand } from '../../src/tui/keys/command-line.js';
import { factsOf, feedAt, stateAt } from './scene.js';
import { openDashboard } from './simulated-dashboard.js';

/** In run3, with a1 killed and a2 paused. */
async function requestsOf(text: string): Promise<string> {
  const feed = await feedAt('run3', 6_000, [
    { atMs: 5_000, request: { type: 'kill', node: nodeId(1) } },
    { atMs: 5_000, request: { type: 'pause', node: nodeId(2) } },
  ]);
  const parsed = parseCommand(text, stateAt(80, 24), factsOf(feed));
  if (!parsed.ok) return parsed.reason;
  const requests = parsed.commands.flatMap((command) =>
    command.type === 'requests' ? command.requests : command.type === 'request' ? [command.request] : [],
  );
  return `${requests[0]?.type} ${requests.map((request) => ('node' in request ? request.node : '')).join(' ')}`;
}

test.each([
  ['restart all', 'restart 0 1 2 3 4 5 6 7 8'],
  ['wipe acceptors', 'restart 1 2 3'],
  ['kill acceptors', 'kill 2 3'],
  ['kill c5 c6', 'kill 5 6'],
  ['restart a1, a3 wiped', 'restart 1 3'],
  ['resume c5 c6', 'None of these nodes is paused.'],
  ['kill leader', 'A single decree has no "leader", since any proposer may begin a ballot. Name the node instead.'],
  ['stop clients', 'stop 5 6 7 8'],
  ['pause acceptors', 'pause 3'],
  ['resume all', 'resume 2'],
  ['crash acceptors torn accept', 'plan-crash 2 3'],
  ['lie acceptors', 'disk-lies 1 2 3'],
  ['loss all 20%', 'loss '],
  ['cut all', 'loss '],
  ['resume clients', 'None of the clients is paused.'],
  ['kill replicas', 'This run has no replicas.'],
  ['mend all', 'No link is cut.'],
])('%s', async (text, expected) => {
  expect(await requestsOf(text)).toBe(expected);
});

test('"leader" is whoever leads at that moment, and Tab completes the word', async () => {
  const { store, type, pass, records } = await openDashboard('replicas', 1, false, undefined, ['f=2', 'pace=full']);
  const killed = () =>
    records.flatMap((each) => (each.kind === 'process' && each.event.type === 'exited' ? each.subject : []));
  for (const count of [1, 2]) {
    await pass(2_000);
    const { leader } = store.facts.cluster;
    await type(...':kill le', 'tab', 'enter');
    expect(killed().slice(count - 1)).toEqual([leader]);
    expect(parseCommand('cut leader', store.state, store.facts)).toMatchObject({
      reason: expect.stringContaining('no node leads'),
    });
  }
});

test.each([
  ['run2', 'next decree green tea p1', [{ type: 'next-decree', only: { value: 'green tea', proposer: 1 } }]],
  ['replicas', 'load 2 c3 c4', [{ client: 3 }, { client: 4, workload: { outstanding: 2 } }]],
  ['replicas', 'load off c4', [{ client: 4, workload: null }]],
  ['replicas', 'members remove leader', [{ value: 'members remove 0' }]],
  ['replicas', 'put leader 1', [{ value: 'put leader 1' }]],
])('%s: %s', async (preset, text, requests) => {
  const parsed = parseCommand(text, stateAt(80, 24), factsOf(await feedAt(preset, 10_000)));
  expect(parsed).toMatchObject({ commands: requests.map((request) => ({ request })) });
});
