/** Tells the failing run of a broken version of Paxos on one page. */
import { proofOf, sortAgreementFirst } from '../../checker/verdict/verdict.js';
import type { BugName } from '../../paxos/bugs.js';
import { judgeEndedTrace } from '../../sim/scenario/verdict.js';
import { ownCommand } from '../../system/own-command.js';
import { type Page, pageRow } from '../../tui/state/state.js';
import type { Installation } from '../basics/installation.js';
import { replayBrokenVersion } from './broken-version.js';

export async function brokenVersionPage(bug: BugName, installation: Installation): Promise<Page> {
  const { script, trace } = await replayBrokenVersion(bug, installation);
  // A file of the gallery begins with a paragraph on the rule, and one on the bug.
  const [rule = '', flaw = '', ...story] = script.steps.flatMap(({ comment }) => comment);
  const [violation] = sortAgreementFirst(judgeEndedTrace(trace.slice(0, -1))).violations;
  if (violation === undefined) throw new Error(`gallery/${bug}.txt violates no property`);
  const gap = pageRow('', '');
  return {
    title: `What breaks: ${bug}`,
    rows: [
      pageRow('The rule', rule),
      pageRow('The bug', flaw),
      gap,
      ...story.map((text, index) => pageRow(index === 0 ? 'Another run' : '', text)),
      gap,
      pageRow('VIOLATED', `${violation.property}: ${violation.text}.`),
      ...proofOf(violation).map(({ text }) => pageRow('', `! ${text}`)),
      gap,
      pageRow('Step by step', `${ownCommand} gallery ${bug}`),
    ],
  };
}
