/**
 * The picture of a cluster, as data. A protocol makes it from the trace and a moment (in its `screen/cards.ts`). The
 * other files of this folder name no protocol: `arrange.ts` finds a place for each card and its wire, `routes.ts` puts
 * the messages on the wires, and `paint.ts` draws the result.
 */
import type { NodeId } from '../../paxos/ballot.js';
import type { Message } from '../../paxos/message.js';
import type { LookName } from '../terminal/look.js';

/** A piece of text in one look. The text may come from users and workers; painting makes it printable. */
export type Span = {
  readonly text: string;
  readonly look: LookName;
  /** A value that must be cut keeps what tells it from the other values in sight. */
  readonly isValue?: boolean;
  /** What the value is the decision of, such as "slot 3". Two values that decide the same are red. */
  readonly decides?: string;
  /** What else the text tells: a vote or proposal for "slot 3", a 'promise', a 'lag', or a client's 'answer'. */
  readonly about?: string;
  /** Whether it is part of a violation (`violation.ts`). It is red then. */
  readonly isWrong?: boolean;
  /** Words behind a value usually go before the value is cut. These stay, such as the ballot of a vote. */
  readonly isKept?: boolean;
  /** A value that was given up. It is cut before the values beside it. */
  readonly isGivenUp?: boolean;
};

export const span = (text: string, look: LookName = 'plain'): Span => ({ text, look });

export const valueSpan = (text: string, look: LookName = 'plain'): Span => ({ text, look, isValue: true });

export const decisionSpan = (text: string, decides: string): Span => ({ text, look: 'good', isValue: true, decides });

/**
 * What yields when room is short: the highest number first.
 * 1. What is decided, who is dead, who leads. 2. Ballots, values, promises and votes. 3. The answers that a node
 * is counting. 4. What clients want, and other background. 5. Timers.
 */
type Rank = 1 | 2 | 3 | 4 | 5;

/** A row of a card: a label, and a text, a quorum meter or a timer. */
export type CardRow = {
  readonly label: string;
  /** Takes the label's place before a value is cut. */
  readonly mark?: string;
  /** 2 if absent. */
  readonly rank?: Rank;
  /** Where the row stands if the card is too short for it. If a word has the upper edge, it takes the lower one. */
  readonly edge?: 'upper' | 'lower';
} & (
  | { readonly type: 'text'; readonly spans: readonly Span[] }
  | {
      readonly type: 'meter';
      /** One entry for each acceptor. */
      readonly answers: readonly boolean[];
      readonly needed: number;
      /** The ballot that is counted, if the card does not name it elsewhere. */
      readonly ballot?: string;
      readonly look: LookName;
    }
  | { readonly type: 'timer'; readonly leftRatio: number; readonly leftMs: number }
);

export type Card = {
  readonly node: NodeId;
  readonly name: string;
  /** 'absent' is a node that has not started, or does not report. */
  readonly presence: 'up' | 'paused' | 'dead' | 'absent';
  /** Whether the node has lost the disk with which it could vote or propose. */
  readonly hasLostVote?: boolean;
  /** What is wrong with the node, such as "killed" or "loss 20%". `short` says it where that has no room. */
  readonly trouble: (Span & { readonly short?: string }) | null;
  /** What the user has asked for, such as "killing…", until the trace shows it. It comes before every other word. */
  readonly pendingWord?: string;
  /** Whether the violation on the screen needs this node (`violation.ts`). Its frame is red then. */
  readonly isCulprit?: boolean;
  /** The node's part at the moment, such as "leader" or "phase 2". */
  readonly standing: Span | null;
  /** Whether `standing` is the node's role, such as "follower". A line keeps that before its ballot. */
  readonly isStandingRole?: boolean;
  /** Stands behind the name on the frame: a proposer's ballot. */
  readonly tag?: string;
  /** Whether the node leads, or did so when it died. */
  readonly isLeader: boolean;
  /** The node's group in a partition; null if it is in none. */
  readonly side: number | null;
  readonly rows: readonly CardRow[];
  /** Rows that depend on the room inside the frame. They come first, and `rows` get what they leave. */
  readonly fittedRows?: (width: number, rowsMax: number) => readonly CardRow[];
  /** The one row of a card that has room for no more. */
  readonly summary: CardRow;
  /**
   * A request and what became of it, for a `summary` that does not fit whole. A frame has them in its one row and its
   * lower edge. A card without a frame shows `brief`, rather than scraps of values.
   */
  readonly splitSummary?: readonly [request: CardRow, result: CardRow];
  /** A meter that stands at the right end of `summary`, if that leaves room. */
  readonly aside?: CardRow;
  /** The facts of ranks 1 and 2 for a card without a frame, in several lengths, the longest first. Else `summary`. */
  readonly lines?: readonly (readonly Span[])[];
  /** Stands in place of a line whose value would be cut, if the cells of a log show that value. */
  readonly lineWithoutValue?: readonly Span[];
  /** A word or two, for a card that has shrunk to a cell. */
  readonly brief: Span;
  /** The newest decision that the node knows. */
  readonly decided?: Span | null;
  /** Stands in the lower edge of a frame: a replica's store, say. */
  readonly footnote?: readonly Span[];
};

export type CardForm = 'framed' | 'line' | 'cell';

/** What the cards of a group need, so that the widest value of the run is whole. */
export type ValueRoom = {
  readonly valueWidth: number;
  /** The width of a card's text. It is at most what a value of `limit` columns needs without the words that may yield. */
  textWidth(form: CardForm, limit: number): number;
  /** The cards leave their wire the room for a verb of this width. */
  readonly verbWidth: number;
};

/** The cards of one role. Sizes depend only on the cluster and its widest values, so that nothing jumps. */
export type CardGroup = {
  /** Empty if the picture has only one kind of node, which needs no name. */
  readonly title: string;
  readonly cards: readonly Card[];
  /** The most rows that a card of this group has. At 0, its cards are single lines without a frame. */
  readonly bodyRows: number;
  /** How many of `bodyRows` say nothing new, or hold a timer. They go before any minor group shrinks. */
  readonly spareRows?: number;
  /** The least room for the text of a row, and for a `brief`. Cards grow with the terminal. */
  readonly textWidth: number;
  readonly briefWidth: number;
  /** Up to this width of their text, the cards also take the room that the wires do not need. */
  readonly wantedWidth?: number;
  readonly valueRoom?: ValueRoom;
  /** The side of the network on which the group stands. */
  readonly column: PictureColumn;
  /** Minor groups shrink first. */
  readonly isMinor: boolean;
};

export type PictureColumn = 'left' | 'right';

export type LogCell =
  /** A hole is an empty position before one that the same node has filled. */
  | { readonly state: 'empty' | 'hole' | 'snapshot' }
  | (CellValue & { readonly state: 'voted'; readonly ballot: string })
  | (CellValue & { readonly state: 'decided' });

type CellValue = {
  /** Empty if the trace does not say which value it is. */
  readonly text: string;
  /** The number of commands in the value. A batch of several is shown as its count. */
  readonly count?: number;
  readonly isWrong?: boolean;
};

/** A row of cells for each of some nodes, with aligned positions. */
export type CellLog = {
  readonly title: string;
  readonly nodes: readonly NodeId[];
  /** The nodes for which room is kept, so that the picture stays put as `nodes` grows. `nodes` if absent. */
  readonly expectedNodes?: readonly NodeId[];
  /** The number that is shown for position 0. */
  readonly firstNumber: number;
  /** One above the highest position that any node has filled. */
  readonly end: number;
  /** One above the highest position that any node knows to be decided. */
  readonly decidedEnd: number;
  /** A position that stays in sight, though newer ones then do not. */
  readonly keptInSight?: number;
  /** The width of the widest value so far. The cells stand beside the cards only if it is whole there. */
  readonly valueWidth?: number;
  /** Under load, cells are narrow and all of one width, and a command that does not fit is shown as a count. */
  readonly isUnderLoad?: boolean;
  /** Explains the cells. It stands behind the longest caption, if the cells are in sight. */
  readonly legend?: readonly Span[];
  cellAt(node: NodeId, position: number): LogCell;
};

/** How a message reads on a wire: `name` such as "accept", `detail` such as its value, and if there is room, `note`. */
export type MessageLabel = {
  readonly name: string;
  /** Stands for a `name` that would be cut. */
  readonly shortName?: string;
  readonly detail: string;
  readonly note?: string;
  /** Messages of rival ballots share a label only if the rows run out. */
  readonly ballot?: string;
  /** The slots that the message is about, or on a shared label those of each sender. They stand in for a `detail` that is empty. */
  readonly slots?: readonly number[];
  /** The number of commands or answers that the message carries, if there are several. */
  readonly count?: number;
  /** Whether the message is a promise that reports votes: for `detail`, or in `slots`. */
  readonly reportsVote?: boolean;
  readonly look: LookName;
};

/** The nodes that vote, and how many of them each phase needs. */
type Quorums = {
  readonly voters: readonly NodeId[];
  readonly phase1: number;
  readonly phase2: number;
  /** The nodes that can ask for votes. Absent if each voter can. */
  readonly proposers?: readonly NodeId[];
};

export type Picture = {
  /** From top to bottom in their columns. */
  readonly groups: readonly CardGroup[];
  readonly log: CellLog | null;
  /** Whether only the titles tell the roles apart. Then the log's cells are given up before them. */
  readonly keepsTitles?: boolean;
  /** The values of earlier decrees, the oldest first. */
  readonly earlierDecisions?: readonly Span[];
  /** Decisions that no card may show any more. A card's decision that differs from them is red. */
  readonly otherDecisions?: readonly Span[];
  /** The row under the cards, in several lengths, the longest first. */
  readonly captions: readonly (readonly Span[])[];
  /** Says which rule a violation has broken. It stands under the cards, before the caption. */
  readonly brokenRule?: string;
  /** A few words for the corner of the frame. */
  readonly cornerText: string;
  /** Absent if the protocol does not tell. */
  readonly quorums?: Quorums;
  /** The width of the longest message type so far, in a protocol whose types only the run tells. */
  readonly verbWidth?: number;
  labelOf(message: Message): MessageLabel;
};
