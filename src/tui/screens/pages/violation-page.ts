/** The page about a violated property, with its evidence. */
import { type Evidence, unclaimedFaults } from '../../../checker/verdict/verdict.js';
import { type Page, pageRow } from '../../state/state.js';
import { clockText } from '../../state/clock.js';
import { type RunFacts, decreeOfViolation, nodeLabelIn } from '../../state/facts.js';
import { formatOrdinal, formatThousands } from '../../../views/words/words.js';
import { protocolScreenOf } from '../../../protocols/screens.js';

export function violationPage(facts: RunFacts, index: number): Page {
  const { violations, violationCount, assumptions } = facts.verdict;
  const violation = violations[Math.min(index, violations.length - 1)];
  if (violation === undefined) return { title: 'No property was violated', rows: [] };
  return {
    title: `Violated: ${violation.property} (${Math.min(index, violations.length - 1) + 1} of ${violations.length})`,
    rows: [
      ...unclaimedFaults(facts.verdict).map((sentence) => pageRow('why', sentence)),
      pageRow('what', violation.text),
      ...(assumptions === undefined ? [] : [pageRow('assumed', assumptions.join(', '))]),
      pageRow('', ''),
      ...violation.evidence.flatMap((each, place) => [
        pageRow(`evidence ${place + 1}`, each.text),
        pageRow('', evidenceSourceText(each, facts)),
        pageRow('', ''),
      ]),
      pageRow('diagram', 'press Enter to see these events in the diagram'),
      ...(protocolScreenOf(facts).unavailableReasons.whyNoCertificate === null &&
      decreeOfViolation(violation, facts) !== null
        ? [pageRow('votes', 'press y to see the promises and votes behind each decision')]
        : []),
      ...(violationCount > violations.length
        ? [pageRow('not listed', `${formatThousands(violationCount - violations.length)} more (no details were kept)`)]
        : []),
    ],
  };
}

function evidenceSourceText(evidence: Evidence, facts: RunFacts): string {
  const who = evidence.node === null ? 'the supervisor' : nodeLabelIn(facts, evidence.node);
  const restart = evidence.incarnation > 1 ? `, after its ${formatOrdinal(evidence.incarnation - 1)} restart` : '';
  return `reported by ${who} at ${clockText(facts, evidence.atMs)}${restart}`;
}
