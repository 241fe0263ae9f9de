/**
 * Checks the configurations of an atomic broadcast. A configuration is a numbered list of acceptors with their disk
 * ids. It is first proposed, and later becomes active (nodes start to use it). The rules are:
 *
 * - A quorum is a majority of the maximum number of acceptors, even if fewer are running.
 * - A configuration becomes active only after a quorum of its members has stored it.
 * - An acceptor stores configurations in the order of their numbers.
 * - Once a quorum knows that a configuration is active, its members are permanent. Every later active configuration
 *   must include them all.
 */
import { groupOf, type MulticastSettings } from '../../../paxos/settings/groups.js';
import { noDisk } from '../core/configurations.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { configurationKey, type MemberConfiguration, type Member } from '../../../paxos/members.js';
import type { PersistRecord } from '../../../paxos/effect.js';
import { formatList } from '../../../views/words/words.js';
import {
  type Violations,
  configurationEvidence,
  evidence,
  type EvidenceRecord,
  quorumAnswersText,
} from '../../../checker/verdict/violations.js';
import type { Acceptor } from '../../slots/check/acceptors.js';
import type { LogProperties } from '../../slots/check/log-properties.js';
import { getOrAdd } from '../../../collections/update.js';

export class ConfigurationChecker {
  readonly #acceptorsMax: number;
  /** The configurations that are active on at least one node. The key is the configuration's number. */
  readonly #inForce = new Map<number, MemberConfiguration>();
  /** Maps a configuration's text to the acceptors that know the configuration to be active. */
  readonly #activatedBy = new Map<string, Set<Acceptor>>();
  /** Configurations that a quorum of acceptors has started to use. */
  readonly #activatedByQuorum = new Map<string, MemberConfiguration>();
  /** The latest configuration that each acceptor knows to be active. */
  readonly #latestActive = new Map<Acceptor, MemberConfiguration>();
  /** For each configuration, the acceptors that stored it. The key is the text of the configuration. */
  readonly #persistedBy = new Map<string, Set<Acceptor>>();
  /** The latest configuration that each acceptor stored. */
  readonly #lastPersisted = new Map<
    Acceptor,
    { readonly configuration: MemberConfiguration; readonly origin: EvidenceRecord }
  >();

  constructor(
    private readonly violations: Violations,
    private readonly logProperties: LogProperties,
    { acceptorsMax }: MulticastSettings,
  ) {
    this.#acceptorsMax = acceptorsMax;
  }

  /** Records that an acceptor stored a configuration. Checks that the change from the previous one is allowed. */
  recordPersistedConfigurations(
    node: NodeId,
    { configurations }: PersistRecord & { type: 'log-members' },
    origin: EvidenceRecord,
  ): void {
    const acceptor = this.logProperties.acceptors.currentAcceptor(node);
    const configuration = configurations.at(-1);
    if (acceptor === null || configuration === undefined) return;
    const text = configurationKey(configuration);
    const writers = getOrAdd(this.#persistedBy, text, () => new Set());
    writers.add(acceptor);
    const before = this.#lastPersisted.get(acceptor);
    this.#lastPersisted.set(acceptor, { configuration, origin });
    if (before === undefined || configurationKey(before.configuration) === text) return;
    // The length of the list tells whether a configuration C is active. An acceptor stores `[C]` while C is only
    // proposed, and `[C, C]` once C is active.
    this.#judgeNext(acceptor, before, configuration, configurations.length > 1, origin);
  }

  #judgeNext(
    acceptor: Acceptor,
    before: { readonly configuration: MemberConfiguration; readonly origin: EvidenceRecord },
    configuration: MemberConfiguration,
    isInForce: boolean,
    origin: EvidenceRecord,
  ): void {
    const heeded = this.#latestActive.get(acceptor);
    const left = heeded === undefined || isInForce ? [] : membersMissingIn(heeded, configuration);
    // An acceptor may replace its stored configuration only with a higher-numbered one.
    //
    // There is one exception. Two configurations can compete for the same number, and only one of them becomes active.
    // An acceptor that stored the loser may replace it with the winner.
    const isLater =
      configuration.number > before.configuration.number ||
      (isInForce && configuration.number === before.configuration.number);
    if (left.length === 0 && isLater) return;
    const label = this.violations.label(acceptor.node);
    const why =
      left.length === 0 ? 'The number must go up with each change' : `The new list leaves out ${this.#names(left)}`;
    const text =
      `${label} changes its list of acceptors from configuration ${before.configuration.number} ` +
      `to configuration ${configuration.number}. ${why}`;
    const first = configurationEvidence(this.violations, before.origin, `${label} had stored`, before.configuration);
    this.violations.addViolation(
      'membership',
      text,
      first,
      configurationEvidence(this.violations, origin, `${label} stored`, configuration),
    );
  }

  /**
   * Records that a node has begun to use a configuration.
   *
   * `isCausal` means that we have seen all steps that led to the record `origin`. We then also check that a quorum of
   * acceptors has stored the configuration.
   */
  recordActiveConfiguration(
    node: NodeId,
    configuration: MemberConfiguration,
    origin: EvidenceRecord,
    isCausal: boolean,
  ): void {
    const told = evidence(
      origin,
      `${this.violations.label(node)} started to use this list of acceptors (configuration ${configuration.number})`,
    );
    const charge = (flaw: string, number = configuration.number): void => {
      const what = `the list of acceptors (configuration ${number}) is invalid. ${flaw}`;
      this.violations.addViolation(
        'membership',
        what,
        configurationEvidence(this.violations, origin, 'this is', configuration),
        told,
      );
    };
    if (!this.#inForce.has(configuration.number)) {
      // Check each configuration number only once. If two different configurations share a number, log/acceptors.ts
      // reports the conflict.
      this.#inForce.set(configuration.number, configuration);
      const flaw = this.#flawOf(configuration);
      if (flaw !== null) charge(flaw);
      if (isCausal) this.#judgeWritten(configuration, origin, told);
    }
    const acceptor = groupOf(node) === 'acceptors' ? this.logProperties.acceptors.currentAcceptor(node) : null;
    if (acceptor === null) return;
    this.#latestActive.set(acceptor, configuration);
    const text = configurationKey(configuration);
    const knowing = (this.#activatedBy.get(text) ?? new Set()).add(acceptor);
    this.#activatedBy.set(text, knowing);
    if (knowing.size < configuration.quorums.phase1 || this.#activatedByQuorum.has(text)) return;
    const other = [...this.#activatedByQuorum.values()].find(
      (one) => membersDroppedLater(one, configuration).length > 0,
    );
    this.#activatedByQuorum.set(text, configuration);
    if (other === undefined) return;
    const left = membersDroppedLater(other, configuration);
    if (other.number === configuration.number) {
      charge(`Two different lists are in use under this number, and only one includes ${this.#names(left)}`);
      return;
    }
    const newer = Math.max(other.number, configuration.number);
    const older = Math.min(other.number, configuration.number);
    const removal = `It drops or replaces ${this.#names(left)}, listed in configuration ${older}`;
    charge(`${removal}. In an atomic broadcast, acceptors may only be added`, newer);
  }

  #flawOf(configuration: MemberConfiguration): string | null {
    const { from, members, quorums } = configuration;
    const strangers = members.filter(({ node }) => groupOf(node) !== 'acceptors');
    if (strangers.length > 0) return `It includes ${this.#names(strangers)}, but only acceptors may be listed`;
    if (new Set(members.map(({ node }) => node)).size < members.length)
      return 'One acceptor appears twice, so its vote could count twice in a quorum';
    if (members.length > this.#acceptorsMax)
      return `It has ${members.length} acceptors, but the setting acceptors-max is only ${this.#acceptorsMax}`;
    const least = Math.floor(this.#acceptorsMax / 2) + 1;
    if (quorums.phase1 < least || quorums.phase2 < least) {
      const sizes = `It allows a decision with only ${quorumAnswersText(quorums)}`;
      const rule = `The cluster can grow to ${this.#acceptorsMax} acceptors`;
      return `${sizes}. ${rule}, so each quorum needs at least ${least} to overlap with every other`;
    }
    if (from !== 0)
      return `Its acceptors vote only from slot ${from} on. In an atomic broadcast, they must vote in every slot`;
    return null;
  }

  #judgeWritten(configuration: MemberConfiguration, origin: EvidenceRecord, told: ReturnType<typeof evidence>): void {
    const { number, members, quorums } = configuration;
    const writers = this.#persistedBy.get(configurationKey(configuration)) ?? new Set();
    const missing = members.filter(({ node, disk }) => {
      const acceptor = this.logProperties.acceptors.acceptorOf(node, disk);
      return !writers.has(acceptor) && !acceptor.mayHaveLostReports;
    });
    if (members.length - missing.length >= quorums.phase1) return;
    const names = this.#names(missing);
    const who = `${names} had not saved the list of acceptors (configuration ${number}) to disk`;
    const rule = `A quorum of them must first save the list to disk, but ${names} had not`;
    const text = `a new list of acceptors (configuration ${number}) was used too early. ${rule}`;
    this.violations.addMissingEvent(
      'membership',
      text,
      evidence(origin, who, { nodes: missing.map(({ node }) => node) }),
      told,
    );
  }

  #names(members: readonly Member[]): string {
    return formatList(members.map(({ node }) => this.violations.label(node)));
  }
}

/** Returns the members that are missing from `other`. Members are compared by node id and disk id. */
const membersMissingIn = ({ members }: MemberConfiguration, other: MemberConfiguration): readonly Member[] =>
  members.filter(({ node, disk }) => {
    // Release 0.1.0 wrote `noDisk` in place of some disk ids, so that value matches any disk.
    const keeps = (each: Member): boolean => each.node === node && (each.disk === disk || each.disk === noDisk);
    return !other.members.some(keeps);
  });

const membersDroppedLater = (one: MemberConfiguration, other: MemberConfiguration): readonly Member[] =>
  one.number < other.number ? membersMissingIn(one, other) : membersMissingIn(other, one);
