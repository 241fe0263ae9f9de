/**
 * Bank. All money starts in the account `vault`, and operations only move money between accounts. So the balances of
 * all accounts, including the vault, always add up to `bankTotal`, and none is negative.
 *
 * Operations: `open ACCOUNT`, `balance ACCOUNT`, `deposit ACCOUNT AMOUNT` (from the vault), `withdraw ACCOUNT AMOUNT`
 * (to the vault), `transfer FROM TO AMOUNT`, and `total` (the sum of all balances).
 */
import { formatField, parseInteger, parsePairs } from '../../../../paxos/encoding/base-36.js';
import type { App } from '../../../../paxos/settings/app.js';
import { detachedCopy, parseWords, quoteWord, type Word } from './words.js';
import { snapshotError } from '../../../../paxos/recorded/ignored-reasons.js';
import { results } from '../../../../paxos/recorded/results.js';

export type Bank = Map<string, number>;

export const bankTotal = 1_000_000_000;
const vault = 'vault';
const accountLengthMax = 100;

const usage = results.textOf({ kind: 'bank-usage' });

export const bank: App<Bank> = {
  create: () => new Map([[vault, bankTotal]]),
  execute(accounts, operation) {
    const words = parseWords(operation);
    if (typeof words === 'string') return words;
    const [verb, first, second, third] = words;
    if (verb === 'total' && words.length === 1) return String(totalBalance(accounts));
    if (typeof first !== 'string') return usage;
    if (verb === 'open' && words.length === 2) return openAccount(accounts, first);
    if (verb === 'balance' && words.length === 2) return String(accounts.get(first) ?? accountNotOpen(first));
    if (verb === 'deposit' && words.length === 3) return transfer(accounts, vault, first, second);
    if (verb === 'withdraw' && words.length === 3) return transfer(accounts, first, vault, second);
    if (verb === 'transfer' && words.length === 4 && typeof second === 'string') {
      return transfer(accounts, first, second, third);
    }
    return usage;
  },
  isRead: (operation) => operation.startsWith('balance ') || operation.trimEnd() === 'total',
  read: (accounts, operation) => (bank.isRead(operation) ? bank.execute(accounts, operation) : usage),
  save: (accounts) =>
    [...accounts.keys()]
      .sort()
      .map((account) => formatField(account) + formatField(String(accounts.get(account) ?? 0)))
      .join(''),
  load(text) {
    const accounts: Bank = new Map();
    for (const [account, balance] of parsePairs(text)) accounts.set(account, parseInteger(balance));
    const total = totalBalance(accounts);
    if (total !== bankTotal) throw snapshotError({ kind: 'wrong-bank-total', found: String(total), total: bankTotal });
    return accounts;
  },
};

/** Returns the sum of all balances. It is `bankTotal` unless the app is broken. */
export function totalBalance(accounts: Bank): number {
  let total = 0;
  for (const balance of accounts.values()) total += balance;
  return total;
}

const accountNotOpen = (account: string): string =>
  results.textOf({ kind: 'account-not-open', account: quoteWord(account) });

function openAccount(accounts: Bank, account: string): string {
  if (account.length > accountLengthMax)
    return results.textOf({ kind: 'account-name-too-long', lengthMax: accountLengthMax });
  if (accounts.has(account)) return results.textOf({ kind: 'account-open-already', account: quoteWord(account) });
  accounts.set(detachedCopy(account), 0);
  return 'ok';
}

function transfer(accounts: Bank, from: string, to: string, amountText: Word | undefined): string {
  if (typeof amountText !== 'string' || !/^[1-9][0-9]{0,9}$/.test(amountText)) {
    return results.textOf({ kind: 'invalid-amount' });
  }
  const amount = Number(amountText);
  const [has, toHas] = [accounts.get(from), accounts.get(to)];
  if (has === undefined) return accountNotOpen(from);
  if (toHas === undefined) return accountNotOpen(to);
  if (has < amount) return results.textOf({ kind: 'balance-too-low', account: quoteWord(from), balance: has });
  if (from === to) return `ok, ${quoteWord(from)} has ${has}`;
  accounts.set(from, has - amount);
  accounts.set(to, toHas + amount);
  return `ok, ${quoteWord(from)} has ${has - amount}, ${quoteWord(to)} has ${toHas + amount}`;
}
