/** `obstacle` names held disks if, and only if, the cluster cannot do without them. */
import { expect, test } from 'vitest';
import { createMachine } from '../../../src/protocols/machines.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';

const log = (faults: string): string =>
  `cluster replicas=3 clients=1 app=kv; lead r0; ${faults}; propose c3 value=put a 2 to=r0; wait 2s`;
const decree = (faults: string): string =>
  `cluster proposers=1 acceptors=3 learners=1 clients=1; ${faults}; propose c5 value=x; wait 2s`;
const shortage = 'able=1 total=3 needed=2';

test.each([
  [log('hold-disk r1; hold-disk r2'), `too-few-members slot=0 disk-held=r1,r2 ${shortage}`],
  [log('hold-disk r1; pause r2'), `too-few-members slot=0 disk-held=r1 paused=r2 ${shortage}`],
  [`${log('hold-disk r1; hold-disk r2')}; kill r2`, `too-few-members slot=0 disk-held=r1 down=r2 ${shortage}`],
  [`${log('hold-disk r1; hold-disk r2')}; release-disk r1`, 'none'],
  [log('hold-disk r1'), 'none'],
  [decree('hold-disk a1; hold-disk a2'), `too-few-acceptors disk-held=a1,a2 ${shortage}`],
  [decree('hold-disk p0'), 'no-proposer disk-held=p0'],
  [
    'cluster broadcast; lead p1; hold-disk a1; hold-disk a2; submit c1 value=x; wait 2s',
    `too-few-broadcast-acceptors disk-held=a1,a2 ${shortage}`,
  ],
])('%s', (commands, obstacle) => {
  const replay = replayScenario([...commands.split('; '), 'obstacle'].join('\n'), createMachine);
  expect(replay.ok ? replay.text.trim().split('\n').at(-1) : replay.reason).toBe(`obstacle: ${obstacle}`);
});
