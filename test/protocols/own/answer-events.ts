/** Histories of requests and answers, as the steps that the judge of answers reads. */
import type { ProtocolModel } from '../../../src/library/paxos-tui.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import { type AnswerJudge, createAnswerJudge } from '../../../src/protocols/own/check/answer-judge.js';
import { answerBody } from '../../../src/protocols/own/core/protocol-client.js';
import type { UserProtocol } from '../../../src/protocols/own/core/user-protocol.js';
import type { StepRecord } from '../../../src/schema/trace.js';

/** A call, the `answer` that the client gets, or the answer that node 0 has `sent`. Clients count from 1. */
export type Event = { readonly atMs: number; readonly id: number; readonly client: number } & (
  | { readonly request: string }
  | { readonly answer: unknown }
  | { readonly sent: unknown }
);

export const judgeOf = (model: ProtocolModel): AnswerJudge =>
  createAnswerJudge({ paxosTuiFormat: 2, nodes: 1, model } as unknown as UserProtocol, () => {});

export function stepOf(event: Event, sequence: number): StepRecord {
  const { atMs, id } = event;
  const [server, client] = [nodeId(0), nodeId(event.client)];
  const header = { kind: 'step', node: client, incarnation: 1, sequence, atMs, cause: null } as const;
  const input = { type: 'timer', timer: { type: 'operation-retry', attempt: 1 } } as const;
  if ('request' in event) {
    const message = { type: 'json', body: JSON.stringify({ type: 'request', id, request: event.request }) } as const;
    return { ...header, input, effects: [{ type: 'send', to: [server], message }] };
  }
  const body = answerBody(id, JSON.stringify('sent' in event ? event.sent : event.answer));
  const message = { type: 'json', body } as const;
  if ('sent' in event) return { ...header, node: server, input, effects: [{ type: 'send', to: [client], message }] };
  return {
    ...header,
    input: { type: 'message', from: server, message },
    effects: [{ type: 'respond', session: 0, sequence: id, result: '' }],
  };
}
