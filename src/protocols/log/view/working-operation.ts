/** Offers an operation that works, in place of one that the app did not understand. */
import { results } from '../../../paxos/recorded/results.js';
import type { AppName } from '../../../paxos/settings/app.js';
import { nearestName } from '../../../views/words/nearest.js';
import { isNotUnderstood } from '../../../views/words/recorded-words.js';
import { quoteWord } from '../core/apps/words.js';
import { startApp } from '../core/state-machine.js';
import { appVerbs } from './app-usage.js';

type BuiltInApp = Exclude<AppName, 'custom'>;

const examples: { readonly [Name in BuiltInApp]: { readonly verb: string; readonly rest: string } } = {
  kv: { verb: 'put', rest: 'x 7' },
  chat: { verb: 'say', rest: 'hello' },
  bank: { verb: 'open', rest: 'zoe' },
  register: { verb: 'write', rest: '7' },
};

/** An offer is never cut, so the example stands in for a longer one. */
const offerLengthMax = 60;

/** Keeps the user's arguments if the app understands them after the nearest verb, or after that of its example. */
export function workingOperation(operation: string, app: BuiltInApp): string {
  const example = examples[app];
  const [, verb = '', rest = ''] = /^(\S*)\s*(.*)$/.exec(operation.trim()) ?? [];
  const [, key, value] = /^(?:\S+ +)?([^\s=]+) *= *"?([^"]+)"?$/.exec(operation.trim()) ?? [];
  const offers = [
    ...(app === 'kv' && value !== undefined ? [`put ${key} ${quoteWord(value)}`] : []),
    `${nearestName(verb, appVerbs(app)) ?? verb} ${rest}`,
    `${example.verb} ${rest}`,
  ];
  const works = (offer: string): boolean => {
    if (offer.length > offerLengthMax) return false;
    const result = startApp(app, null).execute(offer);
    return !isNotUnderstood(result) && results.read(result)?.kind !== 'invalid-amount';
  };
  return offers.map((offer) => offer.trim()).find(works) ?? `${example.verb} ${example.rest}`;
}
