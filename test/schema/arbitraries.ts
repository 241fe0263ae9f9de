/** Random messages and records of every type, for property tests. */
import * as fc from 'fast-check';
import { type Decree, decreeNumber, type NodeId, nodeId } from '../../src/paxos/ballot.js';
import type { PersistRecord, NonCheckpointRecord } from '../../src/paxos/effect.js';
import type { Message, PaxosMessageType } from '../../src/paxos/message.js';

const uint32 = fc.nat(0xffff_ffff);
const node: fc.Arbitrary<NodeId> = uint32.map(nodeId);
const decree: fc.Arbitrary<Decree> = uint32.map(decreeNumber);
const ballot = fc.record({ round: uint32, node });
/** Any well-formed Unicode text, including one with a leading byte order mark. */
const value = fc.oneof(fc.string({ unit: 'binary', maxLength: 40 }), fc.constant('\ufeffmarked'));
const proposal = fc.record({ ballot, value });
const nodes = fc.array(node, { maxLength: 6 });
const roles = fc.record({ proposers: nodes, acceptors: nodes, learners: nodes });

const hexId = fc.string({ unit: fc.constantFrom(...'0123456789abcdef'), minLength: 16, maxLength: 16 });
const uint16 = fc.nat(0xffff);
/** The index of a part, counted from 0, and the number of parts. */
const placeOf = fc.tuple(fc.nat(0xfffe), fc.nat(0xfffe)).map(([a, b]) => ({
  part: Math.min(a, b),
  parts: Math.max(a, b) + 1,
}));
const values = fc.array(value, { maxLength: 4 });
const proposals = fc.array(proposal, { maxLength: 4 });
const pvalues = fc.array(fc.record({ slot: decree, proposal }), { maxLength: 4 });
const member = fc.record({ node, seat: node, disk: hexId });
const configuration = fc.record({
  number: uint32,
  from: decree,
  members: fc.array(member, { maxLength: 5 }),
  quorums: fc.record({ phase1: uint16, phase2: uint16 }),
});
const configurations = fc.array(configuration, { maxLength: 3 });
/** The configuration of an atomic broadcast, and whether it is active. */
const seating = { configuration: fc.option(configuration), isActive: fc.boolean() };

/** One generator for each message type. Adding a type without a generator is a compile error. */
const messages: { readonly [type in PaxosMessageType]: fc.Arbitrary<Message & { type: type }> } = {
  token: fc.record({ type: fc.constant('token'), election: uint32, candidate: node, hops: uint32 }),
  'token-ack': fc.record({ type: fc.constant('token-ack'), election: uint32, candidate: node }),
  role: fc.record({ type: fc.constant('role'), election: uint32, leader: node, roles }),
  'role-ack': fc.record({ type: fc.constant('role-ack'), election: uint32 }),
  start: fc.record({ type: fc.constant('start'), election: uint32, leader: node, roles }),
  'start-ack': fc.record({ type: fc.constant('start-ack'), election: uint32 }),
  'start-query': fc.constant({ type: 'start-query' }),
  request: fc.record({ type: fc.constant('request'), decree, session: uint32, sequence: uint32, value }),
  prepare: fc.record({ type: fc.constant('prepare'), decree, ballot }),
  promise: fc.record({ type: fc.constant('promise'), decree, ballot, accepted: fc.option(proposal) }),
  accept: fc.record({ type: fc.constant('accept'), decree, proposal }),
  accepted: fc.record({ type: fc.constant('accepted'), decree, proposal }),
  rejected: fc.record({ type: fc.constant('rejected'), decree, ballot, promised: ballot }),
  decision: fc.record({ type: fc.constant('decision'), decree, proposal }),
  'decision-ack': fc.record({ type: fc.constant('decision-ack'), decree }),
  query: fc.record({ type: fc.constant('query'), decree }),
  'client-request': fc.record({ type: fc.constant('client-request'), session: uint32, commands: value }),
  read: fc.record({ type: fc.constant('read'), session: uint32, sequence: uint32, operation: value }),
  'client-reply': fc.record({ type: fc.constant('client-reply'), session: uint32, answers: value }),
  redirect: fc.record({ type: fc.constant('redirect'), session: uint32, leader: fc.option(node) }),
  'slot-prepare': fc.oneof(
    fc.record({ type: fc.constant('slot-prepare' as const), ballot, from: decree }),
    fc.record({ type: fc.constant('slot-prepare' as const), ballot, from: decree, configuration }),
  ),
  'slot-promise': fc
    .record({
      type: fc.constant('slot-promise' as const),
      ballot,
      from: decree,
      compactedBelow: decree,
      stateVersion: uint32,
      pvalues,
      place: placeOf,
      to: fc.option(hexId),
    })
    .map(({ place, to, ...rest }) => ({ ...rest, ...place, ...(to === null ? {} : { to }) })),
  'slot-accept': fc.record({ type: fc.constant('slot-accept'), ballot, first: decree, values, decided: decree }),
  'slot-accepted': fc.record({ type: fc.constant('slot-accepted'), ballot, first: decree, count: uint16 }),
  'slot-rejected': fc.record({ type: fc.constant('slot-rejected'), ballot, promised: ballot, slot: decree }),
  heartbeat: fc.record({ type: fc.constant('heartbeat'), ballot, nonce: uint32, decided: decree }),
  'replica-status': fc.record({
    type: fc.constant('replica-status'),
    ballot,
    nonce: uint32,
    applied: decree,
    durable: decree,
    endSlot: decree,
  }),
  'pre-vote': fc.record({ type: fc.constant('pre-vote'), nonce: uint32 }),
  'pre-vote-reply': fc.record({
    type: fc.constant('pre-vote-reply'),
    nonce: uint32,
    hearsLeader: fc.boolean(),
    promised: fc.option(ballot),
  }),
  'catch-up': fc.record({ type: fc.constant('catch-up'), from: decree }),
  decisions: fc.record({ type: fc.constant('decisions'), first: decree, proposals, endSlot: decree }),
  'snapshot-request': fc.record({
    type: fc.constant('snapshot-request'),
    slot: decree,
    digest: fc.option(uint32),
    part: uint16,
  }),
  snapshot: fc
    .record({ type: fc.constant('snapshot' as const), slot: decree, digest: uint32, text: value, place: placeOf })
    .map(({ place, ...rest }) => ({ ...rest, ...place })),
  join: fc.constant({ type: 'join' }),
  'join-reply': fc.record({ type: fc.constant('join-reply'), configurations, applied: decree }),
  'bootstrap-probe': fc.record({ type: fc.constant('bootstrap-probe'), start: uint32, round: uint32 }),
  'bootstrap-empty': fc.record({ type: fc.constant('bootstrap-empty'), start: uint32, round: uint32 }),
  submit: fc.record({ type: fc.constant('submit'), session: uint32, first: uint32, count: uint16, commands: value }),
  'submit-ack': fc.record({
    type: fc.constant('submit-ack'),
    session: uint32,
    acknowledgedUpTo: uint32,
    above: fc.array(uint32, { maxLength: 6 }),
  }),
  'acceptor-probe': fc.record({ type: fc.constant('acceptor-probe'), nonce: uint32, ...seating }),
  'acceptor-status': fc.record({
    type: fc.constant('acceptor-status'),
    nonce: uint32,
    hearsLeader: fc.boolean(),
    promised: fc.option(ballot),
    decidedBelow: decree,
    endSlot: decree,
    ...seating,
  }),
  'broadcast-accepted': fc.record({
    type: fc.constant('broadcast-accepted'),
    ballot,
    first: decree,
    digests: fc.array(uint32, { maxLength: 6 }),
  }),
};

export const messageOf = (type: keyof typeof messages): fc.Arbitrary<Message> => messages[type];

export const anyMessage: fc.Arbitrary<Message> = fc.oneof(...Object.values<fc.Arbitrary<Message>>(messages));

export const anyHeader = fc.record({
  cluster: hexId,
  configurationDigest: uint32,
  from: node,
  incarnation: uint32,
  disk: hexId,
  to: node,
  toDisk: hexId,
  step: uint32,
  part: uint32,
});

const logRecords: {
  readonly [type in NonCheckpointRecord['type']]: fc.Arbitrary<NonCheckpointRecord & { type: type }>;
} = {
  'log-round': fc.record({ type: fc.constant('log-round'), round: uint32 }),
  'log-promised': fc.oneof(
    fc.record({ type: fc.constant('log-promised' as const), ballot }),
    fc.record({ type: fc.constant('log-promised' as const), ballot, to: hexId }),
  ),
  'log-accepted': fc.record({ type: fc.constant('log-accepted'), ballot, first: decree, values }),
  'log-decided': fc.record({ type: fc.constant('log-decided'), first: decree, proposals }),
  'log-known': fc.record({ type: fc.constant('log-known'), decided: decree }),
  'log-members': fc.record({ type: fc.constant('log-members'), configurations }),
  'log-snapshot': fc.record(
    { type: fc.constant('log-snapshot'), slot: decree, digest: uint32, text: value, compactedBelow: decree },
    { requiredKeys: ['type', 'slot', 'digest', 'text'] },
  ),
};
const logRecord: fc.Arbitrary<NonCheckpointRecord> = fc.oneof(
  ...Object.values<fc.Arbitrary<NonCheckpointRecord>>(logRecords),
);

export const anyPersist: fc.Arbitrary<PersistRecord> = fc.oneof(
  fc.record({ type: fc.constant('round' as const), decree, round: uint32 }),
  fc.record({ type: fc.constant('promised' as const), decree, ballot }),
  fc.record({ type: fc.constant('accepted' as const), decree, proposal }),
  fc.record({ type: fc.constant('decided' as const), decree, proposal }),
  logRecord,
  fc.record({ type: fc.constant('checkpoint' as const), records: fc.array(logRecord, { maxLength: 4 }) }),
);
