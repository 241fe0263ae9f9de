/** Formats a space-time diagram as a Mermaid sequence diagram, which many wikis and code hosts can draw. */
import { pushAll } from '../../collections/long-lists.js';
import { printable, lineCharactersMax, limitTextLength } from '../../views/words/printable.js';
import { messageWords } from '../../views/words/message-words.js';
import type { Arrow, Diagram, Lifeline, Moment } from './diagram.js';
import type { Wording } from '../../paxos/configuration.js';

export function mermaidOf({ title, lifelines, moments, arrows, wording }: Diagram): string {
  const label = (node: number): string => lifelines.find((lifeline) => lifeline.node === node)?.label ?? `n${node}`;
  const lines = ['sequenceDiagram', `  title ${mermaidText(title)}`, ...lifelines.map(participantLine)];
  const across = [...new Set([lifelines[0]?.label, lifelines.at(-1)?.label])].join(',');
  const ending = arrowsByMoment(arrows, ({ endMomentIndex }) => endMomentIndex);
  const leaving = arrowsByMoment(arrows, ({ sentMomentIndex, endMomentIndex }) =>
    endMomentIndex === null ? sentMomentIndex : null,
  );
  for (const [index, moment] of moments.entries()) {
    for (const arrow of ending.get(index) ?? []) lines.push(arrowLine(arrow, label, wording));
    pushAll(lines, [
      ...noteLines(moment, label),
      ...moment.clusterNotes.map((rule) => `  Note over ${across}: ${mermaidText(rule)}`),
    ]);
    for (const arrow of leaving.get(index) ?? []) lines.push(arrowLine(arrow, label, wording));
  }
  return `${lines.join('\n')}\n`;
}

function arrowsByMoment(arrows: readonly Arrow[], momentOf: (arrow: Arrow) => number | null): Map<number, Arrow[]> {
  const found = new Map<number, Arrow[]>();
  for (const arrow of arrows) {
    const moment = momentOf(arrow);
    if (moment !== null) found.set(moment, [...(found.get(moment) ?? []), arrow]);
  }
  return found;
}

const participantLine = ({ label, roles }: Lifeline): string =>
  `  participant ${label} as ${label} ${roles.join(' and ')}`;

/** Returns the Mermaid line for a message. The line is placed at the time when the message arrived or was lost. */
function arrowLine(
  { from, to, message, deliveryOutcome, isDuplicate }: Arrow,
  label: (node: number) => string,
  wording: Wording,
): string {
  const shape = { delivered: '->>', lost: '-x', refused: '-x', 'no receiver': '-x', unseen: '--)' }[deliveryOutcome];
  const note = {
    delivered: isDuplicate ? ' (again)' : '',
    lost: ' (lost)',
    refused: ' (refused)',
    'no receiver': ' (no receiver)',
    unseen: ' (arrival not recorded)',
  };
  return (
    `  ${label(from)}${shape}${label(to)}: ` + `${mermaidText(messageWords(message, wording) + note[deliveryOutcome])}`
  );
}

function noteLines({ node, marks }: Moment, label: (node: number) => string): readonly string[] {
  if (marks.length === 0) return [];
  return [`  Note over ${label(node)}: ${marks.map(({ text }) => mermaidText(text)).join('<br/>')}`];
}

const mermaidText = (text: string): string => escapeMermaid(limitTextLength(printable(text), lineCharactersMax));

/** Escapes all characters that could be syntax, a tag, a comment or a directive. */
export function escapeMermaid(text: string): string {
  return printable(text).replace(/[^\p{L}\p{N} .,=()'/+-]/gu, (character) => `#${character.codePointAt(0)};`);
}
