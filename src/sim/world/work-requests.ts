/** Hands proposals and load to the clients of a simulation. It refuses them for the same reasons as a live cluster. */
import { type Network, runningProposerOf, senderOf } from '../../faults/grammar/client-reach.js';
import {
  clientDownText,
  problemOfLoad,
  problemOfProposal,
  problemOfSoleValue,
  toClientInput,
} from '../../faults/grammar/client-requests.js';
import type { FaultSettings } from '../../faults/settings.js';
import { decreeNumber } from '../../paxos/ballot.js';
import type { Preset } from '../../schema/preset.js';
import { requestAccepted, requestRejected, type SessionAnswer, typedRequestId } from '../../schema/session.js';
import type { WorkRequest } from '../../schema/work-request.js';
import { isDown, isUp, openDecree, type SimulatedNodes, submitInput } from './nodes.js';

type ProposeRequest = Extract<WorkRequest, { type: 'propose' }>;
type NextDecreeRequest = Extract<WorkRequest, { type: 'next-decree' }>;
type LoadRequest = Extract<WorkRequest, { type: 'load' }>;

export type NodesInNetwork = { readonly nodes: SimulatedNodes; faults(): FaultSettings };

export function answerWorkRequest(world: NodesInNetwork, preset: Preset, request: WorkRequest): SessionAnswer {
  if (request.type === 'propose') return answerProposeRequest(world, preset, request);
  return request.type === 'load'
    ? answerLoadRequest(world, preset, request)
    : answerNextDecreeRequest(world, preset, request);
}

function answerProposeRequest(
  world: NodesInNetwork,
  { configuration, clients }: Preset,
  request: ProposeRequest,
): SessionAnswer {
  const problem = problemOfProposal(configuration, request);
  if (problem !== null) return requestRejected(problem);
  const { value, proposer, client, requestId } = request;
  const network = networkOf(world, configuration);
  const speaker = senderOf(network, request);
  if (speaker === undefined) return requestRejected(clientDownText(configuration, client));
  const marked = requestId === undefined ? {} : { requestId };
  const decree = world.nodes.currentDecree;
  submitInput(world.nodes, speaker, {
    type: 'propose',
    decree,
    value: toClientInput(configuration, value),
    proposer: proposer ?? (requestId === typedRequestId ? runningProposerOf(network, clients, speaker) : null),
    ...marked,
  });
  return requestAccepted;
}

function answerNextDecreeRequest(
  world: NodesInNetwork,
  { configuration, clients }: Preset,
  { only }: NextDecreeRequest,
): SessionAnswer {
  const decree = decreeNumber(world.nodes.currentDecree + 1);
  if (only === undefined) {
    openDecree(world.nodes, decree);
    return requestAccepted;
  }
  const problem = problemOfSoleValue(configuration, only);
  if (problem !== null) return requestRejected(problem);
  const network = networkOf(world, configuration);
  const client = senderOf(network, only);
  if (client === undefined) return requestRejected(clientDownText(configuration, only.client ?? null));
  const proposer = only.proposer ?? runningProposerOf(network, clients, client);
  openDecree(world.nodes, decree, { value: only.value, proposer, decree, client });
  return requestAccepted;
}

function answerLoadRequest(world: NodesInNetwork, { configuration }: Preset, request: LoadRequest): SessionAnswer {
  const problem = problemOfLoad(configuration, request);
  if (problem !== null) return requestRejected(problem);
  const { client, workload } = request;
  const speakers = (client === null ? configuration.clients : [client]).filter((node) =>
    workload === null ? !isDown(world.nodes, node) : isUp(world.nodes, node),
  );
  if (speakers.length === 0) return requestRejected(clientDownText(configuration, client));
  for (const speaker of speakers) submitInput(world.nodes, speaker, { type: 'load', workload });
  return requestAccepted;
}

const networkOf = (world: NodesInNetwork, configuration: Preset['configuration']): Network => ({
  configuration,
  faults: world.faults(),
  isRunning: (node) => isUp(world.nodes, node),
});
