/** The widest request and the widest answer of a run so far. They only grow, so the room that they get stays put. */
import type { ClientPlan } from '../../schema/preset.js';
import type { StepRecord } from '../../schema/trace.js';
import { wholeOperation } from '../words/log-words.js';
import { printable } from '../words/printable.js';
import { plainResult } from '../words/recorded-words.js';
import { forkInto } from './fork.js';

/** A wider value gets the room of one that is this wide. */
const valueWidthMax = 28;

export class ValueWidths {
  /** In columns: the values and commands that a preset plans or a client sends, and the results that it gets. */
  request = 0;
  answer = 0;

  fork(): ValueWidths {
    return forkInto(new ValueWidths(), this);
  }

  /** What is planned has its room from the start. */
  foldPlans(clients: readonly ClientPlan[]): void {
    for (const { value, workload } of clients) {
      const operations = workload?.type === 'lanes' ? workload.lanes.flat() : [];
      for (const text of [value ?? '', ...operations]) this.request = widened(this.request, text);
    }
  }

  /** Takes a client's step. What a load generates is shown as counts, and needs no room. */
  foldStep({ input, effects }: StepRecord, isOfLoad: boolean): void {
    if (input.type === 'propose') this.request = widened(this.request, input.value);
    if (isOfLoad || input.type === 'load') return;
    for (const effect of effects) {
      if (effect.type === 'submit') this.request = widened(this.request, effect.value);
      else if (effect.type === 'invoke') this.request = widened(this.request, effect.operation);
      else if (effect.type === 'respond') this.answer = widened(this.answer, plainResult(effect.result));
    }
  }
}

/** Letters from here on may take two columns. A pair of surrogates has the length 2 anyway. */
const wideLetters = /[\u1100-\ud7ff\ue000-\uffff]/g;

/** At least the columns that the text takes. Views cannot ask how a terminal draws it. */
function widened(width: number, text: string): number {
  if (width === valueWidthMax) return width;
  const shown = printable(wholeOperation(text));
  return Math.min(valueWidthMax, Math.max(width, shown.length + (shown.match(wideLetters)?.length ?? 0)));
}
