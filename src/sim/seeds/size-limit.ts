/** The limit on what clients send in a simulation that runs a preset as it is written. */
import { plannedRequestCount, type Preset } from '../../schema/preset.js';
import { formatThousands } from '../../views/words/words.js';

/** At about five events per operation, more would exceed the simulation's limit of events. */
export const simulatedOperationsMax = 200_000;

/** Returns the refusal of a preset whose clients send too much, or null. A value of a broadcast is an operation. */
export function simulationSizeProblem({ name, clients }: Preset): string | null {
  const operations = clients.reduce((sum, plan) => sum + plannedRequestCount(plan), 0);
  if (operations <= simulatedOperationsMax) return null;
  const noun = clients.some(({ values }) => values !== undefined) ? 'values' : 'operations';
  return (
    `the preset "${name}" has ${formatThousands(operations)} ${noun}, but a simulation allows at most ` +
    `${formatThousands(simulatedOperationsMax)}. Give the clients fewer ${noun}`
  );
}
