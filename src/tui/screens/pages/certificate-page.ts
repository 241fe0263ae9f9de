/** The page that explains why a value was decided. If two values were decided, the explanations stand side by side. */
import { clockText } from '../../state/clock.js';
import { decisionUnitIn, nodeLabelIn, type RunFacts } from '../../state/facts.js';
import type { State } from '../../state/state.js';
import { certificateLines, decidedText } from '../../../checker/certificate/certificate-sentences.js';
import { formatList } from '../../../views/words/words.js';
import { printable } from '../../../views/words/printable.js';
import { protocolScreenOf } from '../../../protocols/screens.js';
import { pageSizeOf } from '../../panes/layout.js';
import { sideBySide } from '../../terminal/width.js';
import { ownCommand } from '../../../system/own-command.js';

type CertificatePage = {
  readonly title: string;
  readonly rows: readonly never[];
  readonly lines: readonly string[];
  readonly offset: number;
};

const missingRecordsTexts = {
  gone:
    'The first events of this run are no longer in memory. ' +
    `To see the whole explanation, run "${ownCommand} why FILE", ` +
    'where FILE is the recording of this run.',
  unread: `This run is too long to search in the dashboard. Use "${ownCommand} why FILE" on its recording.`,
} as const;

export function certificatePage(state: State, facts: RunFacts, offset: number): CertificatePage {
  const { overlay } = state;
  const { columns } = pageSizeOf(state);
  const { decisionReasons, viewedEvent } = facts;
  const certificates = decisionReasons?.certificates ?? [];
  const { preset } = facts.cluster;
  const missing = decisionReasons?.missingRecordsReason ?? null;
  const gap = missing === null ? [] : [missingRecordsTexts[missing], ''];
  if (decisionReasons === null || preset === null || certificates.length === 0) {
    const decree = decisionReasons === null ? '' : ` of ${decisionUnitIn(facts)} ${decisionReasons.decree}`;
    return { title: 'Why', rows: [], lines: [...gap, `No decision${decree} was found.`], offset };
  }
  const [, commandsNoun] = protocolScreenOf(facts).slotPane.commandNouns;
  const values = formatList(
    certificates.map((certificate) => {
      const count = certificate.commands?.length ?? 1;
      return count > 1 ? `a batch of ${count} ${commandsNoun}` : decidedText(certificate, preset.configuration);
    }),
  );
  // A deliberately broken node can decide a value that no quorum has accepted. Such a value is decided but not "chosen"
  // in the Paxos sense.
  const isChosen = certificates.every(({ votes, quorum }) => votes.length >= quorum.phase2);
  const verb = certificates.length === 1 ? 'was' : 'were both';
  const isOfWholeRun = overlay?.type === 'certificate' && overlay.isOfWholeRun === true;
  const then = viewedEvent === null || isOfWholeRun ? '' : `, as of event ${viewedEvent.event}`;
  const blocks = certificates.map((certificate) =>
    certificateLines(certificate, preset.configuration, {
      time: (atMs) => clockText(facts, atMs),
      isBugHidden: (facts.playState?.hiddenBug ?? '') !== '',
    }),
  );
  const laggard = overlay?.type === 'certificate' ? overlay.laggard : undefined;
  const whose =
    laggard === undefined
      ? []
      : [`This is the newest slot of the selected node, ${nodeLabelIn(facts, laggard)}, which is behind.`, ''];
  const lines = [...whose, ...gap, ...sideBySide(blocks, columns - 2)].map(printable);
  const place = `${decisionUnitIn(facts)} ${decisionReasons.decree}`;
  const isKnown = certificates.every(({ knowers }) => knowers.length > 0);
  const topic =
    isChosen || isKnown ? `Why ${values} ${verb} ${isChosen ? 'chosen' : 'decided'}` : `The votes for ${values}`;
  return {
    title: `${topic} in ${place}${then}`,
    rows: [],
    lines,
    offset,
  };
}
