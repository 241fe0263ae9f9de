/**
 * A command of a scenario as data. `parseMove` (parse-move.ts) is the only code that reads the text of a command,
 * `formatMove` writes it, and `applyMove` (commands.ts) carries it out. Nodes are given by their labels.
 */
import { hasLabelForm } from '../../faults/grammar/fault-grammar.js';
import type { Preset } from '../../schema/preset.js';

export type Move = {
  /** Stands for the word `quietly`: the command prints only the main events. */
  readonly isQuiet?: boolean;
  /** Words without effect. They get a warning and no error, since saved scenarios may have them. */
  readonly ignoredWords?: readonly string[];
  /** What a file has after the command's name, if that is translated. Output that quotes `words` repeats these. */
  readonly savedWords?: readonly string[];
  /** Whether a file has a comma between an amount and a node, where it looks like a decimal comma. */
  readonly isSplitAtComma?: true;
} & Readonly<
  | ({ type: 'cluster'; options: readonly string[] } & ParsedCluster)
  | { type: 'election' | 'heal' | 'hold-nothing' | QueryType }
  | { type: 'hold-disk' | 'release-disk' | 'sync'; node: string }
  | { type: 'state' | 'start' | 'start-again' | 'collide'; node: string }
  | { type: 'ballot'; node: string; round?: string }
  /** `filled` is the length to which the value is padded with dots. For `round`, see `withRoundOption`. */
  | {
      type: 'propose' | 'submit';
      client: string;
      value: string;
      filled: number | null;
      to: string | null;
      round?: string;
    }
  | { type: 'deliver' | 'drop' | 'duplicate'; messages: MessageSelector }
  | { type: 'release' | 'discard' | 'copy'; messages: LinkSelector }
  | { type: 'deliver-everything'; among: readonly string[] | null }
  /** The cluster's protocol parses `message`. */
  | { type: 'inject'; from: string; to: string; message: string }
  /** Fires the `nth` timer whose notation begins with `begin`, `times` times in a row. */
  | { type: 'timer'; node: string; begin: string; nth: number; times: number }
  | { type: 'wait'; seconds: number }
  | { type: 'process'; action: ProcessAction; node: string }
  | { type: 'open-decree'; decree: number }
  /** `voters` is null if all running nodes take part. */
  | { type: 'found' | 'campaign' | 'lead'; node: string; voters: readonly string[] | null }
  | { type: 'partition'; groups: readonly (readonly string[])[] }
  // `words` are in the grammar of faults, which scenarios share with the dashboard and which needs the cluster.
  | { type: 'node-fault'; verb: string; words: readonly string[] }
  | { type: 'hold' | 'delay'; words: readonly string[] }
  /** `link` is null unless the words name one sender and one receiver. */
  | { type: 'cut' | 'mend'; words: readonly string[]; link: { readonly from: string; readonly to: string } | null }
>;

export type MoveOf<Type extends Move['type']> = Move & { readonly type: Type };

export type ProcessAction = 'kill' | 'kill-written' | 'restart' | 'wipe' | 'pause' | 'resume';

export const queryTypes = ['in-flight', 'held', 'timers', 'applied', 'verdict', 'obstacle'] as const;
type QueryType = (typeof queryTypes)[number];

/** Whether the move only prints something. */
export const isQuery = ({ type }: Move): boolean => type === 'state' || queryTypes.some((query) => query === type);

/**
 * Reads "round=5" at the end of a value as the option. The parser leaves it in the value, because only single decrees
 * have this option: "put k round=5" is a command of a log.
 */
export function withRoundOption<Request extends MoveOf<'propose' | 'submit'>>(move: Request): Request {
  const [, value, round] = /^(.+) round=(\S*)$/.exec(move.value) ?? [];
  return value === undefined || move.round !== undefined ? move : { ...move, value, round };
}

/** Turns "a1 a2 wiped" into "a1,a2 wiped". */
export function withJoinedNodes(words: readonly string[]): readonly string[] {
  const end = [...words, ''].findIndex((word, index) => index > 0 && !hasLabelForm(word.replace(/,$/, '')));
  return end < 2 ? words : [words.slice(0, end).join(',').replaceAll(',,', ','), ...words.slice(end)];
}

/** Selects messages whose notation begins with `begin`. */
export type MessageSelector = LinkSelector | AllSelector;

/** The `nth` match from the sender to each receiver. In a broadcast, `to` may be one group, such as "acceptors". */
export type LinkSelector = Readonly<{ kind: 'link'; from: string; to: readonly string[]; begin: string; nth: number }>;

/** All matches that have the senders and receivers in `ends`. */
export type AllSelector = Readonly<{
  kind: 'all';
  begin: string;
  ends: readonly { readonly side: 'from' | 'to'; readonly node: string }[];
}>;

export const formatMove = (move: Move): string => joined([move.isQuiet === true ? 'quietly' : '', ...wordsOf(move)]);

export const formatSelector = (selector: MessageSelector): string =>
  selector.kind === 'link'
    ? joined([`${selector.from}->${selector.to.join(',')}`, selector.begin, nthWord(selector.nth)])
    : joined(['all', selector.begin, ...selector.ends.map(({ side, node }) => `${side}=${node}`)]);

export const nthWord = (nth: number): string => (nth === 1 ? '' : `[${nth}]`);

const joined = (words: readonly string[]): string => words.filter((word) => word !== '').join(' ');

const processForms: { readonly [Action in ProcessAction]: readonly [verb: string, option: string] } = {
  kill: ['crash', ''],
  'kill-written': ['crash', 'written'],
  restart: ['restart', ''],
  wipe: ['restart', 'wiped'],
  pause: ['pause', ''],
  resume: ['resume', ''],
};

function wordsOf(move: Move): readonly string[] {
  const option = (name: string, value: string | number | null): string => (value === null ? '' : `${name}=${value}`);
  switch (move.type) {
    case 'cluster':
      return [move.type, ...move.options];
    case 'hold-nothing':
      return ['hold', 'nothing'];
    case 'start-again':
      return ['start', move.node, 'again'];
    case 'propose':
    case 'submit':
      return [
        move.type,
        move.client,
        `value=${move.value}`,
        option('filled', move.filled),
        option('to', move.to),
        option('round', move.round ?? null),
      ];
    case 'ballot':
      return [move.type, move.node, option('round', move.round ?? null)];
    case 'deliver-everything':
      return ['deliver', 'everything', move.among === null ? '' : `among ${move.among.join(',')}`];
    case 'inject':
      return [move.type, `${move.from}->${move.to}`, move.message];
    case 'timer':
      return [
        move.type,
        move.node,
        move.begin,
        nthWord(move.nth),
        option('times', move.times === 1 ? null : move.times),
      ];
    case 'wait':
      return [move.type, `${move.seconds}s`];
    case 'process':
      return [processForms[move.action][0], move.node, processForms[move.action][1]];
    case 'open-decree':
      return [move.type, String(move.decree)];
    case 'found':
    case 'campaign':
    case 'lead':
      return [move.type, move.node, move.voters === null ? '' : `with ${move.voters.join(',')}`];
    case 'partition':
      return [move.type, move.groups.map((group) => group.join(' ')).join(' | ')];
    case 'node-fault':
      return [move.verb, ...move.words];
    default:
      if ('messages' in move) return [move.type, formatSelector(move.messages)];
      return 'words' in move ? [move.type, ...move.words] : [move.type, 'node' in move ? move.node : ''];
  }
}

export type ParsedCluster = {
  readonly preset: Preset;
  /** Whether to simulate replicas that users start by hand, each in its own terminal (see `WorldOptions`). */
  readonly isStandalone: boolean;
};

export const proposeUsage = 'expected "propose CLIENT value=VALUE" or "propose CLIENT value=VALUE to=PROPOSER"';

export const deliverEverythingUsage =
  'expected "deliver everything" or "deliver everything among NODE,NODE". ' +
  'The second form delivers only the messages between the listed nodes';
