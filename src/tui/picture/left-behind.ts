/** The note of the second row that names the learners and replicas which faults keep from a decision. */
import { obstacleCause } from '../../checker/blocked/obstacle-text.js';
import type { Obstacle } from '../../checker/verdict/obstacle.js';
import { protocolViews } from '../../protocols/views.js';
import { linksOf } from '../../views/cluster/links.js';
import type { DecidingRun, Outcome } from '../../views/cluster/outcome.js';
import { formatList } from '../../views/words/words.js';
import { linkFaultsText } from './wait-cause.js';

/** With a shorter delay, a node is behind too briefly for the note to be read. */
const noticedDelayMs = 200;
const namedNodesMax = 4;

/** Puts that note before `notes`. No note repeats a node that the sentence about `told` has named. */
export function withLeftBehind(notes: readonly Outcome[], told: Obstacle | null, run: DecidingRun): readonly Outcome[] {
  const { cluster } = run;
  const named = told === null ? [] : labelsIn(obstacleCause(told));
  const news = told === null ? notes : notes.filter((note) => !isImplied(note, obstacleCause(told)));
  const ids = protocolViews[cluster.protocol].prospects?.leftBehind(run, linksOf(cluster, noticedDelayMs)) ?? [];
  const nodes = ids
    .flatMap((id) => cluster.nodes.get(id) ?? [])
    .filter(
      ({ label, processState }) => (processState === 'up' || processState === 'paused') && !named.includes(label),
    );
  if (nodes.length === 0) return news;
  const labels = nodes.map(({ label }) => label);
  const who = labels.length > namedNodesMax ? [...labels.slice(0, 2), `${labels.length - 2} more`] : labels;
  const subject = `${formatList(who)} ${labels.length === 1 ? 'is' : 'are'}`;
  const same = news.find(({ cutOff }) => labels.every((label) => cutOff?.includes(label)));
  if (same !== undefined)
    return [{ ...same, tightText: `${subject} cut off`, isKept: true }, ...news.filter((note) => note !== same)];
  const isPaused = nodes.every(({ processState }) => processState === 'paused');
  const tightText = `${subject} ${isPaused ? 'paused and behind' : 'left behind'}`;
  const faults = isPaused || told !== null ? '' : linkFaultsText(nodes, cluster);
  return [
    { text: faults === '' ? tightText : `${tightText}: ${faults}`, tightText, tone: 'warn', isKept: true },
    ...news,
  ];
}

function isImplied({ cutOff, leader }: Outcome, obstacle: Obstacle): boolean {
  const named = labelsIn(obstacle);
  if (cutOff === undefined) return leader !== undefined && named.includes(leader);
  return obstacle.kind === 'all-lost' || 'reach' in obstacle || cutOff.every((label) => named.includes(label));
}

function labelsIn(obstacle: Obstacle): readonly string[] {
  if ('unavailable' in obstacle) return obstacle.unavailable.map(({ label }) => label);
  if (obstacle.kind === 'leader-separated') return [obstacle.from];
  if ('cutOff' in obstacle) return obstacle.cutOff?.nodes ?? [];
  if ('learner' in obstacle) return [obstacle.learner];
  return 'nodes' in obstacle ? obstacle.nodes : [];
}
