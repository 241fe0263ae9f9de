/**
 * The screen is accurate at every event. It shows a value as chosen even before any node knows. It also shows which
 * nodes know the decision, or why there is none.
 */
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import type { RunFacts } from '../../src/tui/state/facts.js';
import { currentPage } from '../../src/tui/screens/page.js';
import { PastView } from '../../src/tui/panes/past-view.js';
import { stylePattern } from '../../src/tui/terminal/width.js';
import { factsOf, feedAt, press, stateAt, headerRows, footerRows } from './scene.js';

const feed = await feedAt('run3', 20_000);
const plain = (rows: readonly string[]): string => rows.join('\n').replaceAll(stylePattern, '');

function factsAfter(event: number): RunFacts {
  const { cluster, verdict, viewedEvent, chosenProposal } = new PastView(feed).shownState(
    stateAt(120, 30, { atEvent: event }),
    false,
  );
  return factsOf(feed, { cluster, verdict, viewedEvent, chosenProposal });
}

const events = Array.from({ length: feed.timeline.total }, (_, index) => index + 1);
const firstVoted = events.find((event) => factsAfter(event).chosenProposal !== null) ?? 0;
const firstKnown = events.find((event) => factsAfter(event).cluster.chosenProposal !== null) ?? 0;

describe('a value is chosen', () => {
  test('before any node knows it, and the header shows this from that event on', () => {
    expect(firstVoted).toBeGreaterThan(0);
    expect(firstVoted).toBeLessThan(firstKnown);
    const header = (event: number): string =>
      plain(headerRows(stateAt(120, 30, { atEvent: event }), factsAfter(event), 3));
    expect(header(firstVoted - 1)).toContain(' OPEN ');
    expect(header(firstVoted)).toMatch(/ CHOSEN \d+ .* nobody knows yet/);
    expect(header(firstKnown)).toMatch(/ DECIDED \d+ .* only \w+ knows/);
  });

  test('at an event that is a milestone', () => {
    expect(feed.timeline.nextMilestone(firstVoted - 1, 1)).toBe(firstVoted);
  });
});

describe('after a decision', () => {
  const client = nodeId(5);
  const undecided = factsAfter(firstKnown);

  test('y explains the value from the event at which it is chosen, whichever node is selected', () => {
    expect(undecided.cluster.nodes.get(client)?.decidedProposal).toBeNull();
    const state = stateAt(200, 30, { selected: client });
    expect(press(state, undecided, 'y').state.overlay?.type).toBe('certificate');
    expect(press(state, factsAfter(firstVoted - 1), 'y').state.notice?.text).toContain('has not decided at this point');
    const asked = press({ ...state, atEvent: firstVoted }, factsAfter(firstVoted), 'y').state;
    const { decisionReasons } = new PastView(feed).shownState(asked, false);
    const page = currentPage(asked, { ...factsAfter(firstVoted), decisionReasons });
    expect(page?.title).toMatch(/^Why \d+ was chosen in decree 0/);
    expect(page?.lines?.join('\n')).toMatch(
      /Who has learned the value\n +No node has learned the value yet, because nobody has counted a quorum of votes for it\./,
    );
  });

  test('the standing keys are followed by a key for the explanation or for the next step', () => {
    const hints = (facts: RunFacts): string => plain(footerRows(stateAt(120, 30), facts));
    expect(hints(factsOf(feed))).toMatch(/ l loss .* d next decree /);
    expect(hints({ ...factsAfter(firstVoted), viewedEvent: null })).not.toMatch(/^ (?:d|\]|y) /);
  });
});
