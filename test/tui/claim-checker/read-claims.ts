/** Finds the claims in a text, and holds each against the recount. */
import { type Claim, type ClaimKind, claimKinds } from './claims.js';
import type { Recount, Subject } from './recount.js';

export type KindName = keyof typeof claimKinds;

const node = String.raw`(?<![\w.])(?:[palcrn]\d+|Amy|Ben|Cal)\b`;
/** In quotes, as a number of commands, or in one word. Only the second row shows a command of several words bare. */
const value = [
  String.raw`"[^"]*"(?:, "[^"]*")*(?: and \d+ more)?`,
  String.raw`\d+ (?:commands|values)\b`,
  'a no-op',
  '(?:put|get|append|delete|cas|members) [^·]*?(?=[:,] | [ ·]| in slot| as decided|$)',
  String.raw`(?<![\w-])(?!(?:it|them|this|that|the|a|no-ops)\b)[\w-]+(?![\w-])`,
].join('|');

const blanks: { readonly [name: string]: string } = {
  node,
  nodes: `${node}(?:(?:, | and )${node})*`,
  value,
  other: value,
  ballot: String.raw`\d+\.\w+(?:#\d+)?`,
  slot: String.raw`\d+`,
  count: String.raw`\d+|none|no`,
  needed: String.raw`\d+`,
};

const patterns = Object.entries<ClaimKind>(claimKinds).flatMap(([kind, { forms, holds }]) =>
  forms.map((form) => ({
    kind: kind as KindName,
    form,
    holds,
    pattern: new RegExp(
      form.replace(/<(\w+)>/g, (_, name) => `(?<${name}>${blanks[name]})`),
      'g',
    ),
  })),
);

export const allForms = patterns.map(({ form }) => form);

export function readClaims(text: string, subject: Subject, recount: Recount) {
  const [, notedSlot = subject.slot] = /\(decree (\d+)\)/.exec(text) ?? [];
  return patterns.flatMap(({ kind, form, holds, pattern }) =>
    [...text.matchAll(pattern)].map(({ 0: words, groups = {} }) => {
      const { slot = notedSlot } = groups;
      const claim: Claim = {
        node: groups.node,
        nodes: groups.nodes?.split(/, | and /) ?? [],
        slot: slot === undefined ? undefined : Number(slot),
        ballot: groups.ballot,
        value: groups.value ?? subject.value,
        other: groups.other,
        count: groups.count?.startsWith('no') ? 0 : Number(groups.count),
        needed: Number(groups.needed),
      };
      return { kind, form, words, isTrue: holds(claim, recount) };
    }),
  );
}
