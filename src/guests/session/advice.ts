/**
 * Finds likely reasons why the user's programs do not answer: injected faults, or a program that floods its peers with
 * messages.
 */
import type { FaultSettings } from '../../faults/settings.js';
import { truncateText } from '../../views/words/printable.js';
import { formatList, formatQuantity, formatThousands } from '../../views/words/words.js';

/**
 * Whether the injected faults may have cut off a node, which would explain an unanswered request. Network-wide delay or
 * partial loss is no excuse: a program must cope with those.
 */
export function mayFaultsBlockRequests(
  { rules, groups }: Pick<FaultSettings, 'rules' | 'groups'>,
  programs: readonly { readonly isUp: boolean; readonly isPaused: boolean }[],
): boolean {
  return (
    groups.length > 0 ||
    rules.some(({ from, to, isHeld, lossRatio }) => from !== null || to !== null || isHeld || lossRatio === 1) ||
    programs.some(({ isUp, isPaused }) => !isUp || isPaused)
  );
}

type SentMessageCounts = { count: number; bytes: number; readonly countByType: Map<string, number> };

/**
 * Each second, a program may send 500 messages per peer, plus 10 per peer for each client request. More counts as a
 * flood. The limit is generous, to allow for frequent heartbeats and for several messages per request.
 */
const heartbeatsPerSecondMax = 500;
const messagesPerRequestMax = 10;
/** A few large messages can be a flood too. */
const bytesPerSecondMax = 5e6;
/** We count at most this many message types per program, since some programs use a new type for every message. */
const messageTypesMax = 50;
const messageTypeLengthMax = 40;
const listedSendersMax = 5;

/** Counts the messages that the user's programs send, to detect a program that sends in a tight loop. */
export class TrafficMonitor {
  readonly #others: number;
  #sent = new Map<string, SentMessageCounts>();
  #requests = 0;
  readonly #reported = new Set<string>();
  #latestText = '';

  constructor(nodes: number) {
    this.#others = Math.max(1, nodes - 1);
  }

  /** Counts a message of the program `name`. */
  count(name: string, type: unknown, bytes: number): void {
    let sent = this.#sent.get(name);
    if (sent === undefined) {
      sent = { count: 0, bytes: 0, countByType: new Map() };
      this.#sent.set(name, sent);
    }
    sent.count++;
    sent.bytes += bytes;
    if (typeof type !== 'string') return;
    const known = sent.countByType.get(type);
    if (known !== undefined || sent.countByType.size < messageTypesMax) sent.countByType.set(type, (known ?? 0) + 1);
  }

  countRequest(): void {
    this.#requests++;
  }

  /** Returns a warning if a program has begun to flood the others, else null. Call it about once a second. */
  trafficWarning(passedMs: number): string | null {
    const perSecond = (count: number): number => Math.round((count * 1_000) / passedMs);
    const requests = perSecond(this.#requests);
    const limit = this.#others * (heartbeatsPerSecondMax + messagesPerRequestMax * requests);
    const isFlood = ({ count, bytes }: SentMessageCounts): boolean =>
      perSecond(count) > limit || perSecond(bytes) > bytesPerSecondMax;
    const floods = [...this.#sent].filter(([name, sent]) => isFlood(sent) && !this.#reported.has(name));
    const words = (senders: readonly (readonly [string, SentMessageCounts])[]): string => {
      const all = perSecond(senders.reduce((sum, [, { count }]) => sum + count, 0));
      const bytes = perSecond(senders.reduce((sum, [, sent]) => sum + sent.bytes, 0));
      const size = bytes > bytesPerSecondMax ? ` (${formatThousands(Math.round(bytes / 1e6))} MB)` : '';
      const asked = requests === 0 ? '' : `, while clients send ${formatQuantity(requests, 'request')} a second`;
      return `${formatThousands(all)} messages${size} a second${mainMessageTypeText(senders)}${asked}`;
    };
    this.#latestText = words([...this.#sent]);
    const text =
      floods.length === 0
        ? null
        : `${sendersText(floods)} ${words(floods)}. That is a lot: check for a loop that sends without pausing`;
    for (const [name] of floods) this.#reported.add(name);
    this.#sent = new Map();
    this.#requests = 0;
    return text;
  }

  /**
   * Describes the traffic of the last second, such as: 9,400 messages a second, mostly "gossip", while clients send 100
   * requests a second.
   */
  trafficText(): string {
    return this.#latestText;
  }
}

function sendersText(senders: readonly (readonly [string, SentMessageCounts])[]): string {
  if (senders.length > listedSendersMax) return `${senders.length} nodes send`;
  return `${formatList(senders.map(([name]) => name))} ${senders.length === 1 ? 'sends' : 'send'}`;
}

/** Returns a text such as `, mostly "gossip"` if more than half of the messages have the same type, otherwise ''. */
function mainMessageTypeText(senders: readonly (readonly [string, SentMessageCounts])[]): string {
  const types = new Map<string, number>();
  let all = 0;
  for (const [, sent] of senders) {
    all += sent.count;
    for (const [type, count] of sent.countByType) types.set(type, (types.get(type) ?? 0) + count);
  }
  const [type, count] = [...types].sort(([, one], [, other]) => other - one)[0] ?? ['', 0];
  if (count <= all / 2) return '';
  return `, ${count > all * 0.9 ? 'nearly all' : 'mostly'} "${truncateText(type, messageTypeLengthMax)}"`;
}
