/**
 * Turns the output of a hosted program into messages, and delivers messages to programs and services. Each function
 * records its step in the trace. The caller decides when to deliver a message.
 */
import type { Effect } from '../../paxos/effect.js';
import type { MessageBody } from '../../schema/hosted-settings.js';
import { stringifyExactJson } from '../../schema/exact-json.js';
import { hostClientName, type PrintedOutput } from '../programs/init.js';
import { messageLine, parseProgramLine, quoteOf } from '../programs/line.js';
import type { Program } from '../programs/program.js';
import {
  messageInput,
  messageKeyOf,
  type NetworkParticipant,
  sendEffect,
  strayEffect,
  type TraceReporter,
} from '../programs/trace-reports.js';
import type { HostedEnvelope } from './network.js';
import type { Service } from './services.js';

type OutputOptions = {
  /** All programs, clients and services, by name. */
  readonly participants: ReadonlyMap<string, NetworkParticipant>;
  /**
   * Called for an output line that is not a valid message. Returns the text to record in the trace, or null to record
   * nothing.
   */
  readonly onInvalidLine: (quote: string, problem: string) => string | null;
  /** Called for a message that a program addresses to paxos-tui itself, such as the answer to `init`. */
  readonly onHostMessage: (body: MessageBody) => void;
  readonly onUnknownReceiver?: (name: string) => void;
};

/** Returns the messages in a batch of lines that a program printed. The trace records the whole batch as one step. */
export function readOutput(
  reporter: TraceReporter,
  from: NetworkParticipant & PrintedOutput,
  lines: readonly string[],
  { participants, onInvalidLine, onHostMessage, onUnknownReceiver }: OutputOptions,
): readonly HostedEnvelope[] {
  const effects: Effect[] = [];
  const envelopes: HostedEnvelope[] = [];
  for (const text of lines) {
    if (text.trim() === '') continue;
    from.hasPrinted = true;
    const line = parseProgramLine(text, (name) => participants.has(name));
    if (!line.ok) {
      const quote = quoteOf(text);
      from.firstInvalidLine ??= { quote, problem: line.problem };
      const shown = onInvalidLine(quote, line.problem);
      if (shown !== null) effects.push(strayEffect(shown));
      continue;
    }
    const to = participants.get(line.dest);
    if (line.dest === hostClientName) onHostMessage(line.body);
    else if (to === undefined) onUnknownReceiver?.(line.dest);
    else {
      const key = messageKeyOf(from, from.sequence, envelopes.length);
      effects.push(sendEffect(to, line.text));
      const body = isProgram(to) ? { type: line.body.type } : line.body;
      envelopes.push({ key, from, src: line.src, to, body, text: line.text });
    }
  }
  if (effects.length > 0) reporter.reportStep(from, { type: 'act' }, effects, null);
  return envelopes;
}

const isProgram = (participant: NetworkParticipant): boolean => 'program' in participant;

/** Writes a message to a program's standard input. The message is lost if too much earlier input is still unread. */
export function deliverToProgram(reporter: TraceReporter, envelope: HostedEnvelope, program: Program): void {
  const { key, from, src, to, text } = envelope;
  if (program.write(messageLine(reporter.nextLineId(), src, to.name, text)))
    reporter.reportStep(to, messageInput(from, text), [], key);
  else reporter.reportMessageFate(to, key, 'lost', 0);
}

/** Passes a request to a service, and returns the service's answer for the caller to send. */
export function deliverToService(reporter: TraceReporter, envelope: HostedEnvelope, service: Service): HostedEnvelope {
  const { key, from, src, to } = envelope;
  const body = { ...service(envelope.body, src), in_reply_to: envelope.body.msg_id };
  const text = stringifyExactJson(body) ?? '{}';
  const step = reporter.reportStep(to, messageInput(from, envelope.text), [sendEffect(from, text)], key);
  return { key: messageKeyOf(to, step, 0), from: to, src: to.name, to: from, body, text };
}
