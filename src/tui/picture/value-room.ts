/**
 * Widens the cards for their values. The room comes from the margins, and then from the wires, which keep their verbs.
 * Each card keeps its form and its row.
 */
import type { PictureColumn } from './model.js';
import type { Stack, Stacking } from './stacks.js';

export type Widths = { readonly [Part in PictureColumn | `${PictureColumn}Wire` | 'margin']: number };

type Widened = { readonly widths: Widths; readonly areValuesWhole: boolean };

/** No card wants more than it gets for values of this width. */
const limitMax = 60;

/** A frame with its padding, or a line's name with the marks around it. */
const cardEdgesWidth = 4;

/** Beside its verb, a wire has an arrowhead and a sender's dot. */
export const wireEndsWidth = 2;

/** Both columns get the room for values of the same width: the largest that fits. */
export function withValueRoom(widths: Widths, { bands, free }: Stacking): Widened {
  const stacks = (column: PictureColumn): readonly Stack[] =>
    free?.column === column ? free.stacks : bands.flatMap((band) => band[column]);
  const left = stacks('left');
  const right = stacks('right');
  const leftSpare = spareOf(widths.leftWire, left);
  const rightSpare = spareOf(widths.rightWire, right);
  for (let limit = limitMax; limit > 0; limit--) {
    const leftLack = lackOf(widths.left, left, limit);
    const rightLack = lackOf(widths.right, right, limit);
    const fromMargin = Math.min(widths.margin, (leftLack + rightLack) >> 1);
    const fromWires = leftLack + rightLack - 2 * fromMargin;
    if (fromWires > leftSpare + rightSpare) continue;
    const fromLeftWire = Math.ceil((fromWires * leftSpare) / Math.max(1, leftSpare + rightSpare));
    return {
      widths: {
        margin: widths.margin - fromMargin,
        left: widths.left + leftLack,
        leftWire: widths.leftWire - fromLeftWire,
        rightWire: widths.rightWire - (fromWires - fromLeftWire),
        right: widths.right + rightLack,
      },
      areValuesWhole: holdsValues(widths.left + leftLack, left) && holdsValues(widths.right + rightLack, right),
    };
  }
  return { widths, areValuesWhole: false };
}

/** What a wire can give. It gives nothing if the verbs on it are unknown. */
function spareOf(wireWidth: number, stacks: readonly Stack[]): number {
  const verbWidth = Math.max(0, ...stacks.map(({ group }) => group.valueRoom?.verbWidth ?? wireWidth));
  return Math.max(0, wireWidth - verbWidth - wireEndsWidth);
}

const lackOf = (width: number, stacks: readonly Stack[], limit: number): number =>
  Math.max(
    0,
    ...stacks.map(({ group, form }) => (group.valueRoom?.textWidth(form, limit) ?? 0) + cardEdgesWidth - width),
  );

const holdsValues = (width: number, stacks: readonly Stack[]): boolean =>
  stacks.every(({ group }) => (group.valueRoom?.valueWidth ?? 0) + cardEdgesWidth <= width);
