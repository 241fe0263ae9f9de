/** Turns the finding of a wrong answer into a violation: a sentence, and the calls and answers in the order of time. */
import { type Violations, evidence, shortenedText } from '../../../checker/verdict/violations.js';
import type { ProtocolFinding } from '../../../schema/protocol-finding.js';
import { formatQuantity } from '../../../views/words/words.js';
import { wrongAnswerText } from '../view/own-protocol-words.js';

export function addWrongAnswer(violations: Violations, finding: ProtocolFinding & { type: 'answer-wrong' }): void {
  const { operations, earlierCount } = finding;
  const [first, second, ...more] = operations
    .flatMap(({ client, request, asked, answer }, index) => {
      const who = violations.label(client);
      const what = shortenedText(request);
      const after = index === 0 && earlierCount > 0 ? `, after ${formatQuantity(earlierCount, 'earlier request')}` : '';
      if (answer === null) return [evidence(asked, `${who} asks ${what}${after}; it may take effect from here on`)];
      const remark = index === operations.length - 1 ? ', which no order explains' : '';
      return [
        evidence(asked, `${who} asks ${what}${after}`),
        evidence(answer.step, `${who} gets ${shortenedText(answer.text)} for ${what}${remark}`),
      ];
    })
    .sort((a, b) => a.atMs - b.atMs);
  if (first === undefined) violations.addUnknownReason('the recording tells of a wrong answer, but not which');
  else violations.addViolation('linearizability', wrongAnswerText(finding), first, second ?? first, more);
}
