/**
 * The results of operations that are sentences, not data. A result is replicated state: it is part of every snapshot,
 * and replicas of two versions must compute the same bytes. So a template is frozen once it is released. What users
 * read is made from the kind and its fields, in views/words/recorded-words.ts.
 */
import { createTextTable, type EntryOf } from './text-table.js';

export const results = createTextTable({
  'members-changed': 'members {nodes:numbers} from slot {from:number} on',
  /** `problem` is a text of `membershipProblems`. */
  'members-unchanged': 'not done: {problem}',
  'value-appended': 'ok, {length:number} characters',
  'message-posted': 'message {number:number}',

  'malformed-operation': 'not understood: an operation is one line; words with spaces go in "double quotes"',
  'kv-usage': 'not understood: put KEY VALUE, get KEY, delete KEY, cas KEY OLD NEW or append KEY TEXT',
  'register-usage': 'not understood: read, write VALUE or cas OLD NEW',
  'bank-usage':
    'not understood: open ACCOUNT, balance ACCOUNT, deposit ACCOUNT AMOUNT, withdraw ACCOUNT AMOUNT, transfer FROM TO AMOUNT or total',

  'invalid-amount': 'no: an amount is a whole number from 1 on, of at most ten digits',
  'value-too-long': 'no: a value has at most {lengthMax:number} characters',
  'account-name-too-long': "no: an account's name has at most {lengthMax:number} characters",
  'empty-message': 'no: nothing was said',
  'no-such-key': 'no: it has no value',
  'other-value': 'no: the value is {value:word}',
  'account-not-open': 'no: {account:word} is not open',
  'account-open-already': 'no: {account:word} is open already',
  'balance-too-low': 'no: {account:word} has only {balance:number}',

  // A user's state machine may begin its failures in the same ways.
  'other-refusal': 'no: {why}',
  'other-usage': 'not understood{rest}',
});

export type OperationResult = EntryOf<typeof results>;

/** Why a `members` command is invalid. */
export const membershipProblems = createTextTable({
  usage: 'expected "members add NODE remove NODE quorums 2+2", or some of these parts',
  'no-node-to-add':
    '"{found}" is no node to add: expected a number below {limit:number}, or with its disk, as 3:0123456789abcdef',
  'no-node-to-remove': '"{found}" is no node to remove: expected a number below {limit:number}',
  'no-quorums': '"{found}" are no quorums: expected phase 1 and phase 2, as 2+2',
  'named-twice': 'a node is named twice',
  'not-a-member': 'node {node:number} is not a member, so it cannot be removed',
  'has-not-asked': 'node {node:number} has not asked to join; start it, then ask again',
  'member-already': 'node {node:number} is a member already',
  'member-with-other-disk': 'node {node:number} is a member with another disk; remove it in the same command',
  'nobody-left': 'nobody would be left',
  'quorums-too-large': 'quorums {phase1:number}+{phase2:number} are more than {size:number} members can form',
  'quorums-disjoint': 'quorums {phase1:number}+{phase2:number} need not meet among {size:number} members',
});

export type MembershipProblem = EntryOf<typeof membershipProblems>;
