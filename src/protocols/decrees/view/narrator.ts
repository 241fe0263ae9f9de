/** Writes the event log of single decrees, and remembers the votes and submissions that its sentences name. */
import { keepNewest } from '../../../collections/update.js';
import type { Message } from '../../../paxos/message.js';
import { aboutSlots, type Naming, type Narrator, type Sentence, info } from '../../../views/sentences/sentence.js';
import { DecreeReferee } from '../../../views/trace/decree-referee.js';
import { PendingSubmissions } from './pending-submissions.js';
import type { Preset } from '../../../schema/preset.js';
import type { TraceRecord } from '../../../schema/trace.js';
import { decreeNote, decreeOf, stepSentences } from './decree-sentences.js';

/** Enough for the requests, refusals and answers of several decrees in a large cluster. */
const mentionsMax = 2_000;

export class DecreeNarrator implements Narrator {
  constructor(
    private readonly preset: Preset,
    private readonly referee = new DecreeReferee(preset),
    private readonly submissions = new PendingSubmissions(),
    private decree = 0,
    private readonly mentions = new Set<string>(),
    private hasPaxosBegun = false,
  ) {}

  fork(): Narrator {
    return new DecreeNarrator(
      this.preset,
      this.referee.fork(),
      this.submissions.fork(),
      this.decree,
      new Set(this.mentions),
      this.hasPaxosBegun,
    );
  }

  describe(record: TraceRecord, { label, ballotText, textOf }: Naming): readonly Sentence[] | null {
    if (record.kind === 'decree') {
      this.decree = record.decree;
      const begins = info(`decree ${record.decree} begins: the nodes run Paxos to agree on one more value`);
      return [aboutSlots([record.decree], begins)];
    }
    if (record.kind !== 'step') return null;
    const { referee, submissions } = this;
    const layout = this.preset.configuration;
    referee.fold(record);
    const sentences = stepSentences(record, {
      label,
      ballotText,
      textOf,
      judgement: referee.judgement,
      chosenValuesIn: (decree) => referee.history.summaryOf(decree).chosenValues,
      pendingSubmissions: submissions,
      canVoteOrPropose: (node) => layout.acceptors.includes(node) || layout.proposers.includes(node),
      clients: layout.clients,
      isFirstMention: (key) => this.#isFirstMention(`${record.node} ${record.incarnation} ${key}`),
      currentDecree: this.decree,
      hasPaxosBegun: this.hasPaxosBegun,
    });
    this.hasPaxosBegun ||= record.effects.some(({ type }) => type === 'submit');
    submissions.fold(record);
    return sentences;
  }

  noteOf(message: Message): string {
    return decreeNote(decreeOf(message), this.decree);
  }

  #isFirstMention(key: string): boolean {
    if (this.mentions.has(key)) return false;
    keepNewest(this.mentions.add(key), mentionsMax);
    return true;
  }
}
