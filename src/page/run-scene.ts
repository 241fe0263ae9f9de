/** The picture of a recorded run after one of its events, and on the way from one such moment to the next. */
import { sortAgreementFirst } from '../checker/verdict/verdict.js';
import { pictureOf } from '../protocols/pictures.js';
import type { PastMoment } from '../timeline/timeline.js';
import { formatRatio } from '../faults/grammar/fault-grammar.js';
import { hindrances } from '../tui/picture/hindrance.js';
import type { Picture } from '../tui/picture/model.js';
import { type Network, networkOf, visibleFlights } from '../tui/picture/network.js';
import type { RunFacts } from '../tui/state/facts.js';
import { flightText } from '../tui/state/selected-message.js';
import { chosenProposalIn } from '../views/cluster/outcome.js';
import type { Flight } from '../views/trace/flights.js';
import { comesLaterThan } from '../views/trace/messages.js';
import { messageKeyText } from '../views/trace/step.js';
import type { RunStory } from './run-story.js';

/** A message on the picture. `key` is the one that the network knows it by. */
export type SceneMessage = { readonly key: string; readonly text: string; readonly flight: Flight };

export type RunScene = {
  readonly event: number;
  readonly picture: Picture;
  readonly network: Network;
  readonly hindrances: readonly string[];
  readonly messages: readonly SceneMessage[];
};

/** `moment` is the state at `row` of the story. */
export function runSceneOf(story: RunStory, row: number, moment: PastMoment): RunScene {
  const facts = factsAt(story, row, moment);
  return {
    event: moment.event,
    picture: pictureOf(facts),
    network: networkOf(facts),
    hindrances: [...hindrances(facts), ...lossWords(facts.cluster.lossRatio)],
    messages: visibleFlights(facts).map((flight) => ({
      key: messageKeyText(flight.key),
      text: flightText(flight, facts),
      flight,
    })),
  };
}

/** What a dashboard knows that replays the recording, and has stopped at this moment. */
export function factsAt(story: RunStory, row: number, moment: PastMoment): RunFacts {
  const { event, cluster, slots, traffic, turns } = moment;
  const verdict = cluster.endReason === null ? moment.verdict : { ...moment.verdict, ...story.lastObstacle };
  const violations = story.violationsUpTo(row);
  const earlierViolations = story.violationsUpTo(story.stepRow(row, -1));
  const atMs = cluster.lastRecordAtMs;
  return {
    cluster,
    verdict: violations.length === 0 ? verdict : sortAgreementFirst({ ...verdict, state: 'violated', violations }),
    slots,
    traffic,
    heldMessages: moment.messages.heldCopies,
    chosenProposal: chosenProposalIn(turns.turningPoints, cluster),
    kind: 'recorded',
    mayControl: false,
    ownsProcesses: false,
    endReason: cluster.endReason,
    elapsedMs: atMs,
    pendingRecordCount: 0,
    events: story.feed.timeline,
    viewedEvent: { event, atMs, nodeLabel: '', text: '', hasNoLogLine: false, isPast: true, earlierViolations },
    comesLater: comesLaterThan(event, story.feed.messages),
    pace: cluster.pace,
    clockSpeed: cluster.clockSpeed,
    clockState: null,
    decisionReasons: null,
    selectedRow: null,
    selectedSlot: null,
    expandedLine: null,
    branchComparison: null,
    playState: null,
  };
}

/**
 * Returns the scenes between two moments, by a progress from 0 to 1. Events may be microseconds or minutes apart, so
 * messages do not follow the clock. First those that are delivered finish their way; then the cards change, and the new
 * messages set out.
 */
export function scenesBetween(before: RunScene, after: RunScene, story: RunStory): (progress: number) => RunScene {
  const progressIn = ({ network }: RunScene): ReadonlyMap<string, number> =>
    new Map(network.messages.map(({ key, progress }) => [key, progress]));
  const starts = progressIn(before);
  const ends = progressIn(after);
  const delivered = before.messages.filter(
    ({ key, flight }) => !ends.has(key) && (story.arrivalOf(flight) ?? Number.POSITIVE_INFINITY) <= after.event,
  );
  const arriving = new Set(delivered.map(({ key }) => key));
  const setsOut = after.network.messages.some(({ key }) => !starts.has(key));
  const turn = arriving.size === 0 ? 0 : setsOut ? 0.5 : 1;
  return (progress) => {
    const scene = progress < turn ? before : after;
    const messages = scene.network.messages.map((message) => {
      const start = starts.get(message.key) ?? 0;
      const end = arriving.has(message.key) ? 1 : (ends.get(message.key) ?? start);
      const share = arriving.has(message.key)
        ? progress / turn
        : starts.has(message.key)
          ? progress
          : (progress - turn) / (1 - turn);
      return { ...message, progress: start + (end - start) * share };
    });
    return { ...scene, network: { ...scene.network, messages } };
  };
}

/** The dashboard has the loss in its first row, which a page lacks. */
const lossWords = (ratio: number): readonly string[] => (ratio > 0 ? [`all links lose ${formatRatio(ratio)}`] : []);
