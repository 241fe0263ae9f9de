/** Shapes that all trace records use: numbers, texts, lists, ballots. */
import * as v from 'valibot';

/**
 * Maximum length of an ordinary string in a trace record, such as a value or an excerpt of stderr. Any string from a
 * datagram fits.
 */
const textLengthMax = 70_000;
const listLengthMax = 100_000;

const integerUpTo = (max: number) => v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(max));
export const uint32 = integerUpTo(0xffff_ffff);
export const count = integerUpTo(Number.MAX_SAFE_INTEGER);
/** Node ids may be large, since a client that a user starts by hand chooses a random 32-bit id. */
export const node = integerUpTo(0xffff_ffff);
export const incarnation = v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(0xffff_ffff));
export const text = v.pipe(v.string(), v.maxLength(textLengthMax));
/** A message or result from an external program that runs as a node. It may be longer than any datagram. */
export const longText = v.pipe(v.string(), v.maxLength(2 ** 24));
/** A snapshot, which contains the whole state of a replicated app. */
export const snapshotText = v.pipe(v.string(), v.maxLength(2 ** 28));
export const hex64 = v.pipe(v.string(), v.regex(/^[0-9a-f]{16}$/));
export const nodes = v.pipe(v.array(node), v.maxLength(0x1_0000));
export const listOf = <Item extends v.GenericSchema>(item: Item) => v.pipe(v.array(item), v.maxLength(listLengthMax));

export const ballot = v.object({ round: uint32, node });
export const proposal = v.object({ ballot, value: text });
export const decree = integerUpTo(0xffff_ffff);
export const attempt = integerUpTo(0xffff_ffff);
