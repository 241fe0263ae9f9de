/** Where a planned crash has happened, as the record of the exit stores it. A template is frozen once it is released. */
import { createTextTable } from './text-table.js';

export const recordedCrashPoints = createTextTable({
  /** The last words of a worker. They are stored if several crashes were planned for it. */
  'last-words': 'planned crash: {point:word} of {on:word} {nth:number}',
  'only-crash': '{point:word} of {on:word} number {nth:number}',
  simulated: '{point:word}',
});
