/** Reads what a preset file tells its audience, and checks the captions against the cluster. */
import * as v from 'valibot';
import { allNodes, labelOf } from '../paxos/configuration.js';
import { protocolOf } from '../protocols/layouts.js';
import type { Caption, Preset } from '../schema/preset.js';
import { detailKindOf, type FactVerb, factVerbs, isBallotText, parseFactPattern } from '../views/trace/named-facts.js';
import { messageNamesIn } from '../views/words/message-words.js';
import { didYouMean, nearestName } from '../views/words/nearest.js';
import { invalidPreset, type PresetResult } from './check.js';
import { captionsShape, captionWidthMax } from './shapes/common-shape.js';
import { type Problem, quote, type UncheckedPreset, valueAtPath } from './shapes/problem.js';

/** A change of these keys leaves a preset's words true. */
const harmlessKeys: readonly string[] = ['pace', 'seed', 'title', 'teaches', 'captions'];

const processVerbs: readonly FactVerb[] = ['crashes', 'pauses', 'resumes'];

/** What people write for a verb: the command that causes it, or the words of the log. */
const synonyms: { readonly [verb in FactVerb]?: readonly string[] } = {
  crashes: ['kill', 'killed', 'stop', 'stops', 'stopped', 'crash', 'dies', 'dead', 'down', 'fails', 'exits'],
  restarts: ['restarted', 'recovers'],
  leads: ['elected', 'wins'],
  accepts: ['votes', 'accepted'],
  rejects: ['refuses', 'rejected'],
  chosen: ['decided'],
  learns: ['decides', 'learned'],
  executes: ['applies', 'applied'],
  'gets-answer': ['answer', 'answered'],
};

/** `written` is the data of the file, and `source` the same after `--set`, from which `preset` was made. */
export async function withNarration(preset: Preset, source: UncheckedPreset, written: unknown): Promise<PresetResult> {
  const isChanged = (key: string): boolean =>
    JSON.stringify(valueAtPath(source.data, [key])) !== JSON.stringify(valueAtPath(written, [key]));
  const changedKeys = Object.keys(source.data as object).filter((key) => !harmlessKeys.includes(key) && isChanged(key));
  const mayBeUntrue = changedKeys.length > 0 && !isChanged('captions');
  const captions = mayBeUntrue ? [] : v.parse(captionsShape, valueAtPath(source.data, ['captions']) ?? []);
  const problems: Problem[] = [];
  for (const [index, caption] of captions.entries()) {
    const texts = { when: problemOfMoment(caption, preset), say: await problemOfWidth(caption) };
    for (const [key, text] of Object.entries(texts))
      if (text !== null) problems.push({ path: ['captions', index, key], text });
  }
  if (problems.length > 0) return invalidPreset(source, problems);
  return { ok: true, preset: { ...preset, narration: { captions, changedKeys } } };
}

function problemOfMoment({ when }: Caption, preset: Preset): string | null {
  const { configuration, trace = 'steps' } = preset;
  const labels = allNodes(configuration).map((node) => labelOf(configuration, node));
  const pattern = parseFactPattern(when);
  if (pattern?.verb == null) {
    const words = when.split(' ');
    const meant = meantVerb(words);
    const expected = `expected [NODE] VERB [DETAIL], such as "${labels[0]} crashes", found ${quote(when)}`;
    if (meant === null) return `${expected}; use one of these verbs: ${factVerbs.join(', ')}`;
    const node = words.find((word) => labels.includes(word));
    return `${expected}; did you mean ${quote(node === undefined ? meant : `${node} ${meant}`)}?`;
  }
  const { node, verb, detail } = pattern;
  if (node !== null && !labels.includes(node))
    return `expected a node (${labels.join(', ')}) before "${verb}", found ${quote(node)}; for any node, leave it out`;
  if (trace !== 'steps' && !processVerbs.includes(verb))
    return `"${verb}" needs the steps of the nodes, which "trace: ${trace}" leaves out; remove that setting`;
  return detail === null ? null : problemOfDetail(verb, detail, preset);
}

function meantVerb(words: readonly string[]): string | null {
  const verbs = words.flatMap(
    (word) => factVerbs.find((verb) => synonyms[verb]?.includes(word)) ?? nearestName(word, factVerbs, 1) ?? [],
  );
  return verbs[0] ?? null;
}

function problemOfDetail(verb: FactVerb, detail: string, { configuration }: Preset): string | null {
  const expected = (what: string): string => `expected ${what} after "${verb}", found ${quote(detail)}`;
  switch (detailKindOf(verb)) {
    case 'nothing':
      return `${expected('nothing')}; a node stands before the verb`;
    case 'ballot':
      return isBallotText(detail) ? null : expected('nothing, or a ballot such as 1.p0 or 2.r1,');
    case 'slot':
      return /^slot \d+$/.test(detail) ? null : expected('nothing, or a slot such as "slot 3",');
    case 'message': {
      const names = messageNamesIn(protocolOf(configuration));
      if (names.includes(detail)) return null;
      return expected('a type of message') + (didYouMean(detail, names) || `; use one of: ${names.join(', ')}`);
    }
    case 'text':
      return null;
  }
}

async function problemOfWidth({ say }: Caption): Promise<string | null> {
  // The tables of Unicode would slow down every start.
  const width = /^[ -~]*$/.test(say) ? say.length : (await import('string-width')).default(say);
  if (width <= captionWidthMax) return null;
  return `expected at most ${captionWidthMax} columns of text, found ${width}; shorten it, or say the rest later`;
}
