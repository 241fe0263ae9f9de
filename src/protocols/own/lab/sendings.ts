/** The messages of a run, each with the receivers that it has reached. */
import type { NodeId } from '../../../paxos/ballot.js';
import type { StepRecord, TraceRecord } from '../../../schema/trace.js';

export type Sending = {
  readonly step: StepRecord;
  readonly body: string;
  readonly to: readonly NodeId[];
  /** The receivers that took no step on it. */
  readonly missed: readonly NodeId[];
};

export function sendingsOf(records: readonly TraceRecord[]): readonly Sending[] {
  const steps = records.filter((record) => record.kind === 'step');
  const arrived = new Set(
    steps.flatMap(({ node, cause, input }) =>
      cause !== null && input.type === 'message' && input.message.type === 'json'
        ? `${cause.from} ${cause.incarnation} ${cause.step} ${node} ${input.message.body}`
        : [],
    ),
  );
  return steps.flatMap((step) =>
    step.effects.flatMap((effect) => {
      if (effect.type !== 'send' || effect.message.type !== 'json') return [];
      const { body } = effect.message;
      const { to } = effect;
      const missed = to.filter(
        (node) => !arrived.has(`${step.node} ${step.incarnation} ${step.sequence} ${node} ${body}`),
      );
      return { step, body, to, missed };
    }),
  );
}

/** Returns the fields of a message, or none if it is no object. */
export const messageFieldsOf = (body: string): ReadonlyMap<string, unknown> =>
  new Map(body.startsWith('{') ? Object.entries(JSON.parse(body)) : []);
