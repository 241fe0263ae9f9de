/** Turns a text into the terms by which it is searched, so that the words of different books meet. */
import { stemmer } from 'stemmer';
import { getOrAdd } from '../../collections/update.js';

/** The words of a text in lower case. An identifier such as `slot_in` is one word. */
export const wordsIn = (text: string): readonly string[] =>
  text
    .normalize('NFKC')
    .toLowerCase()
    .match(/[\p{L}\p{N}]+(?:_[\p{L}\p{N}]+)*/gu) ?? [];

export const isFiller = (word: string): boolean => fillerWords.has(word);

/**
 * A term is the stem of a word, or of the first of its synonyms. Filler words are left out. Where several synonyms
 * begin at one word, the longest counts.
 */
export function termsIn(words: readonly string[]): readonly string[] {
  const stems = words.map(stemOf);
  const meanings = meaningsByStems();
  const terms: string[] = [];
  for (let place = 0; place < words.length;) {
    const phraseOf = (length: number): string => stems.slice(place, place + length).join(' ');
    const length = [3, 2].find((each) => place + each <= words.length && meanings.has(phraseOf(each))) ?? 1;
    const phrase = phraseOf(length);
    const term = meanings.get(phrase) ?? phrase;
    if (!isFiller(length > 1 ? term : (words[place] ?? ''))) terms.push(term);
    place += length;
  }
  return terms;
}

/** Porter's rules would give one stem to a proposer, its proposal, and what it does. */
const stemOf = (word: string): string =>
  getOrAdd(knownStems, word, () => /^(propos(?:er|al))s?$/.exec(word)?.[1] ?? stemmer(word));

const knownStems = new Map<string, string>();

let knownMeanings: ReadonlyMap<string, string> | null = null;

function meaningsByStems(): ReadonlyMap<string, string> {
  knownMeanings ??= new Map(
    synonyms.split('\n').flatMap((line) => {
      const group = line.split(',').map((phrase) => wordsIn(phrase).map(stemOf).join(' '));
      return group.map((stems) => [stems, group[0] ?? ''] as const);
    }),
  );
  return knownMeanings;
}

/** Words that say nothing about the subject of a question. */
const fillerWords: ReadonlySet<string> = new Set(
  wordsIn(`a an the this that these those it its i me my you your we our us they them their he she his is are was were
    be been being am do does did done doing has have had having can could may might must shall should will would what
    which whose who why how when where whether if then than so as at by for from in into of on to with and or but not no
    there here happen happens happened mean means paxos also any some such get gets still ever about between beside
    besides always need needs use used using instead just t s e g exactly really actually even anyone anybody someone
    somebody something anything thing things actual whole during whats wat hows im ive cant cannot dont don doesnt doesn
    isnt isn wont u r m like please pls ok okay algorithm algorithms protocol protocols describe discuss briefly
    suppose assume consider question understand understanding confused wondering trying necessary needed require
    required requires important able itself themselves own among within via upon because since while though although
    very much given give handle handles handled handler handling deal deals way ways possible
    well both rather around else situation circumstances under reason
    explain explanation justify illustrate clarify intuitively basically essentially simply usually generally typically
    certain particular specific following respectively etc ie eg however therefore thus hence now
    couldn wouldn shouldn didn aren wasn hasn haven ve ll d re him her mine anyway either quite seem seems
    information let lets become becomes cope across toward towards regarding according`),
);

/**
 * Lines that begin with the same word form one group. A synonym has up to three words. The group of "the" holds set
 * phrases, which are left out like filler words.
 */
const synonyms = `the, distributed system, distributed computing, consensus algorithm, consensus protocol
  the, true or false, for example, for instance, with an example, at all, in terms of, in order to, in other words
  the, simple terms, plain terms, layman s terms, general terms
  crash, fail, failure, fault, faulty, die, dies, died, dead, death
  crash, down, offline, disconnected, kill, outage, broken, unavailable, unreachable, unresponsive
  restart, reboot, recover, recovery, come back, rejoin
  replica, follower, standby, secondary, slave
  node, server, machine, host, process, computer, peer, site
  leader, master, primary, coordinator, boss, chief, lead, leadership
  choose, chosen, chose, decide, decision, commit, agree, agreed, agreement, reach consensus
  choose, achieve consensus, consensus is reached, reach agreement
  quorum, majority, more than half
  ballot, term, epoch, n_a, ballot number, ballot id
  ballot, proposal number, proposal id, proposal identifier, round number, view number
  ballot, numbered proposal, prepare number, proposal numbered
  phase 1, phase one, first phase, prepare phase, promise phase, prepare, phase i, read phase
  phase 1, 1st phase, first step, first stage, prepare request, prepare message
  phase 2, phase two, second phase, accept phase, phase ii, write phase
  phase 2, 2nd phase, second step, second stage, acceptance phase
  two phase commit, 2 phase commit, 2pc
  three phase commit, 3 phase commit, 3pc
  multi paxos, multipaxos, multi decree
  basic paxos, single decree, classic paxos, single instance
  accept, vote, accept request, accept message
  learn, find out, discover
  tell, notify, announce
  win, won, winner
  memory, ram, volatile
  contain, include, carry, piggyback, attach
  skip, omit, bypass, leave out
  purpose, the point of
  delete, discard, purge, erase
  paxos made simple
  benefit, advantage
  drawback, disadvantage, downside, weakness
  data center, datacenter, data centre
  promise, n_p, n_h
  value, v_a
  arrive, receive, reach
  answer, reply, response, respond, ack, acknowledge, acknowledgement
  message, packet, datagram, rpc
  command, operation, op
  order, reorder, overtake
  twice, duplicate, double, repeat
  resend, resent, retry, retransmit, retransmission, try again
  partition, split, isolated
  slot, index, entry, instance, position
  hole, gap
  disk, storage, ssd, stable storage, persist, persistent, durable, non volatile
  postgres, postgresql, mysql, mariadb
  large, big, huge
  raise, increase, increment, bump
  high, higher, highest, larger, largest, greater, greatest, bigger, biggest, maximum, max
  low, lower, lowest, smaller, smallest
  later, subsequent, future
  old, older, earlier, previous, previously, prior, outdated, preceding, stale, obsolete
  newer, newest, latest, most recent
  several, multiple, more than one
  overlap, intersect, intersection
  linearizable, linearizability, linearisable, linearisability, strong consistency, strongly consistent
  slow, slower, late, delay
  two, 2
  three, 3
  four, 4
  five, 5
  duel, duelling, compete, livelock, live lock, contention
  reject, nack, refuse, preempt, pre empt, deny, decline
  member, membership, reconfigure, reconfiguration, configuration
  concurrent, simultaneous, simultaneously, concurrently, same time, at once, in parallel
  lost, lose, loss, drop
  forget, forgot, forgotten
  lie, lies, lying, liar, malicious, byzantine
  network, internet, connection
  forever, for ever, endless, infinite, indefinitely, terminate
  progress, liveness
  safe, safety
  guarantee, ensure, make sure
  fast, quick, efficient, speed
  take part, participate
  up to date, catch up, in sync
  real world, real system, real life, in practice, in production, practical
  prevent, avoid, mitigate
  consecutive, contiguous, sequential
  same, identical
  enough, sufficient, suffice
  pick, select
  differ, difference, different, versus, vs, compare, comparison
  no op, noop, nop
  pre vote, prevote
  back off, backoff
  clock, timer, timeout, time out, timestamp`;
