/** Golden files for each diagram format, from a small simulated run. `vitest -u` rewrites them. */
import { nodeId } from '../../../src/paxos/ballot.js';
import { describe, expect, test } from 'vitest';
import { textDiagramOf } from '../../../src/cli/output/export-text.js';
import { type Diagram, diagramOf, type DiagramSelection } from '../../../src/recording/diagram/diagram.js';
import { escapeMermaid, mermaidOf } from '../../../src/recording/diagram/mermaid.js';
import { shivizOf } from '../../../src/recording/diagram/shiviz.js';
import { svgOf } from '../../../src/recording/diagram/svg.js';
import { escapeXml } from '../../../src/recording/diagram/svg-element.js';
import { createMessagesView } from '../../../src/views/trace/messages.js';
import { simulated } from './small-run.js';

const all: DiagramSelection = { fromMs: 0, toMs: 10_000, nodes: null };
const small = await simulated('run', 3, 200);
const duel = await simulated('duel', 2, 1_500);
/** An eighth of all messages is lost, an acceptor dies and comes back. */
const troubled = await simulated('duel', 7, 1_800, {
  lossRatio: 0.125,
  events: [
    { atMs: 830, action: { type: 'kill', node: nodeId(3) } },
    { atMs: 1120, action: { type: 'restart', node: nodeId(3), wipe: false } },
  ],
});

const golden = (name: string): string => `../golden/${name}`;

describe('golden pictures', () => {
  test('of one decision', async () => {
    const diagram = diagramOf(small.run, small.records, all);
    await expect(mermaidOf(diagram)).toMatchFileSnapshot(golden('run.mmd'));
    await expect(svgOf(diagram)).toMatchFileSnapshot(golden('run.svg'));
    await expect(shivizOf(small.run, small.records, all).text).toMatchFileSnapshot(golden('run.shiviz.log'));
  });

  test('of a window of a troubled duel, with losses, a crash and a restart', async () => {
    const window = { ...all, fromMs: 800, toMs: 1_500 };
    const diagram = diagramOf(troubled.run, troubled.records, window);
    await expect(mermaidOf(diagram)).toMatchFileSnapshot(golden('troubled.mmd'));
    await expect(svgOf(diagram)).toMatchFileSnapshot(golden('troubled.svg'));
  });
});

describe('a diagram shows', () => {
  test('every decision, promise and acceptance of the run', () => {
    const { moments } = diagramOf(duel.run, duel.records, all);
    const shown = moments.flatMap(({ marks }) => marks.map(({ type }) => type));
    const told = duel.records.flatMap((record) => (record.kind === 'step' ? record.effects : []));
    const persisted = (type: string) => told.filter((each) => each.type === 'persist' && each.record.type === type);
    expect(shown.filter((type) => type === 'promise')).toHaveLength(persisted('promised').length);
    expect(shown.filter((type) => type === 'accept')).toHaveLength(persisted('accepted').length);
    expect(shown.filter((type) => type === 'decide')).toHaveLength(
      told.filter(({ type }) => type === 'decide' || type === 'chosen').length,
    );
  });

  test('every loss as a lost arrow, the kill as a crash and the restart as a restart', () => {
    const { arrows, moments } = diagramOf(troubled.run, troubled.records, all);
    const losses = troubled.records.filter((record) => record.kind === 'fate' && record.fate === 'lost');
    expect(losses.length).toBeGreaterThan(5);
    expect(arrows.filter(({ deliveryOutcome }) => deliveryOutcome === 'lost')).toHaveLength(losses.length);
    const marks = moments.flatMap(({ node, marks }) => marks.map(({ text }) => `${node} ${text}`));
    expect(marks).toEqual(expect.arrayContaining(['3 killed', '3 restarted']));
  });

  test('the fate that the list of messages gives to those for a dead node', () => {
    const list = createMessagesView(Number.POSITIVE_INFINITY);
    for (const record of troubled.records) list.fold(record);
    const listed = list.messages.filter(({ state }) => state === 'no receiver').map(({ message }) => message);
    const { arrows } = diagramOf(troubled.run, troubled.records, all);
    const drawn = arrows.filter(({ deliveryOutcome }) => deliveryOutcome === 'no receiver');
    expect(listed).not.toEqual([]);
    expect(drawn.map(({ message }) => message)).toEqual(listed);
  });

  test('the lifeline of a node that has died before the window, if a message goes to it', () => {
    const mermaid = mermaidOf(diagramOf(troubled.run, troubled.records, { ...all, fromMs: 831, toMs: 1_100 }));
    expect(mermaid).toContain('participant a3');
    expect(mermaid).toMatch(/-xa3: .* \(no receiver\)/);
  });

  test('the same cluster-wide notes as the text diagram, such as a chosen value, across all lifelines', () => {
    const { run, records } = small;
    const diagram = diagramOf(run, records, all);
    const text = textDiagramOf(run, records, all, { width: 200, level: 'info' });
    const rules = [...text.matchAll(/═══ (.*?) ═+$/gm)].map(([, rule = '']) => rule);
    expect(rules.join()).toMatch(/ is CHOSEN: /);
    expect(diagram.moments.flatMap((moment) => moment.clusterNotes)).toEqual(rules);
    const { lifelines } = diagram;
    const across = `${lifelines[0]?.label},${lifelines.at(-1)?.label}`;
    for (const rule of rules) {
      expect(mermaidOf(diagram)).toContain(`  Note over ${across}: ${escapeMermaid(rule)}\n`);
      expect(svgOf(diagram)).toContain(`>${rule}</text>`);
    }
  });

  test('no arrow that points upward, even where clocks disagree', () => {
    const early = duel.records.map((record) => (record.node === 0 ? { ...record, atMs: record.atMs / 2 } : record));
    for (const records of [duel.records, early]) {
      const { arrows, moments } = diagramOf(duel.run, records, all);
      const delivered = arrows.filter(
        ({ sentMomentIndex, endMomentIndex }) => sentMomentIndex !== null && endMomentIndex !== null,
      );
      expect(delivered.length).toBeGreaterThan(50);
      for (const { sentMomentIndex, endMomentIndex } of delivered)
        expect(sentMomentIndex ?? 0).toBeLessThan(endMomentIndex ?? 0);
      for (let at = 1; at < moments.length; at++) {
        expect(moments[at]?.atMs ?? 0).toBeGreaterThanOrEqual(moments[at - 1]?.atMs ?? 0);
      }
    }
  });
});

describe('a log and a broadcast', () => {
  test.each([
    ['replicas', 'c3,r0,r1,r2', /^ {2}Note over r0: proposes slot 0#58; put A 9 in 1\.r0$/m],
    ['multicast', 'c1,c2,p1,p2,a1,a2,a3,l1,l2', /^ {2}Note over l1: learns slot 0#58; \d+, \d+/m],
  ])(
    '%s: every node has a lifeline, and batches are shown as readable operations',
    { tags: 'slow' },
    async (name, nodes, line) => {
      const { run, records } = await simulated(name, 1, 10_000);
      const diagram = diagramOf(run, records, all);
      expect(diagram.lifelines.map(({ label }) => label).join(',')).toBe(nodes);
      const text = mermaidOf(diagram);
      expect(text).toMatch(line);
      expect(text).not.toMatch(/\bn\d+\b|[0-9a-z]+\.[0-9a-z]+\.[0-9a-z]+#58;/);
      // These status messages cause nothing, so they are not drawn. Still, no moment of the diagram may be empty.
      expect(diagram.arrows.filter(({ message }) => message.type === 'replica-status')).toEqual([]);
      const touched = new Set(
        diagram.arrows.flatMap(({ sentMomentIndex, endMomentIndex }) => [sentMomentIndex, endMomentIndex]),
      );
      expect(diagram.moments.every(({ marks }, index) => marks.length > 0 || touched.has(index))).toBe(true);
    },
  );
});

describe('a diagram with a time window or a selection of nodes', () => {
  const window: DiagramSelection = { fromMs: 100, toMs: 500, nodes: null };

  test('keeps the moments in the window; an arrow that crosses its edge loses one end', () => {
    const { moments, arrows } = diagramOf(duel.run, duel.records, window);
    expect(moments.length).toBeGreaterThan(10);
    expect(moments.every(({ atMs }) => atMs >= 100 && atMs <= 500)).toBe(true);
    // In the `duel` preset an accept takes 300 ms, so some are in flight at both ends of the time window.
    expect(
      arrows.some(({ sentMomentIndex, endMomentIndex }) => sentMomentIndex === null && endMomentIndex !== null),
    ).toBe(true);
    expect(
      arrows.some(
        ({ sentMomentIndex, endMomentIndex, deliveryOutcome }) =>
          sentMomentIndex !== null && endMomentIndex === null && deliveryOutcome === 'unseen',
      ),
    ).toBe(true);
    expect(
      arrows.every(({ sentMomentIndex, endMomentIndex }) => sentMomentIndex !== null || endMomentIndex !== null),
    ).toBe(true);
  });

  test('keeps only the selected nodes, in the order of the message flow, and the messages between them', () => {
    const nodes = new Set([nodeId(3), nodeId(0)]);
    const { lifelines, arrows, moments } = diagramOf(duel.run, duel.records, { ...all, nodes });
    expect(lifelines.map(({ label }) => label)).toEqual(['p0', 'a3']);
    expect(arrows.length).toBeGreaterThan(3);
    expect(arrows.every(({ from, to }) => nodes.has(from) && nodes.has(to))).toBe(true);
    expect(moments.every(({ node }) => nodes.has(node))).toBe(true);
  });

  test('omits nodes that do nothing in the window', () => {
    const { lifelines } = diagramOf(duel.run, duel.records, { fromMs: 0, toMs: 0, nodes: null });
    expect(lifelines.length).toBeLessThan(8);
  });
});

describe('vector clocks', () => {
  const parse = (text: string) =>
    [...text.matchAll(/(?<event>.*)\n(?<host>\S*) (?<clock>{.*})/g)].map(({ groups }) => ({
      host: groups?.host ?? '',
      clock: JSON.parse(groups?.clock ?? '{}') as Record<string, number>,
    }));

  test.each([
    ['the whole run', all],
    ['a window', { ...all, fromMs: 100, toMs: 500 }],
    ['three nodes', { ...all, nodes: new Set([nodeId(0), nodeId(2), nodeId(5)]) }],
  ])('of %s: each host counts its own events from 1, and no clock includes a later event', (_, selection) => {
    const { text, events } = shivizOf(duel.run, duel.records, selection);
    expect(text.split('\n').slice(0, 2)).toEqual(['(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})', '']);
    const read = parse(text.split('\n').slice(2).join('\n'));
    expect(read).toHaveLength(events);
    expect(events).toBeGreaterThan(10);
    const seen = new Map<string, number>();
    for (const { host, clock } of read) {
      seen.set(host, (seen.get(host) ?? 0) + 1);
      expect(clock[host]).toBe(seen.get(host));
      for (const [other, count] of Object.entries(clock)) expect(count).toBeLessThanOrEqual(seen.get(other) ?? 0);
    }
  });

  test('carry a cause through a node that is not shown', () => {
    const { text } = shivizOf(small.run, small.records, { ...all, nodes: new Set([nodeId(0), nodeId(2)]) });
    const learned = parse(text.split('\n').slice(2).join('\n')).findLast(({ host }) => host === 'l2');
    expect(learned?.clock.p0).toBeGreaterThan(1); // The acceptor's vote carries p0's clock to l2.
  });
});

describe('special characters in values are escaped', () => {
  const nasty = 'a;b#c%%{init: {}}%%<script>&"\n}end\u0007\u202e';

  test('in Mermaid, SVG and ShiViz', () => {
    const text = JSON.stringify(small.records).replaceAll('"210"', JSON.stringify(nasty));
    const records = JSON.parse(text) as typeof small.records;
    const diagram: Diagram = diagramOf({ ...small.run, preset: { ...small.run.preset, title: nasty } }, records, all);
    const mermaid = mermaidOf(diagram);
    expect(mermaid).not.toMatch(/(?<!#\d+);|[%{\u0007\u202e]|<(?!br\/>)/);
    expect(mermaid.split('\n')).toHaveLength(mermaidOf(diagramOf(small.run, small.records, all)).split('\n').length);
    const svg = svgOf(diagram);
    expect(svg).not.toMatch(/<script|\u0007|\u202e/);
    expect(svg).toContain('&lt;script&gt;&amp;');
    const { text: log, events } = shivizOf(small.run, records, all);
    expect(log.trimEnd().split('\n')).toHaveLength(2 + 2 * events);
  });

  test.each([
    ['x = 1.0', 'x = 1.0'],
    ['a;b', 'a#59;b'],
    ['#35;', '#35;35#59;'],
    ['你好 é', '你好 é'],
  ])('%s is %s in Mermaid', (text, escaped) => {
    expect(escapeMermaid(text)).toBe(escaped);
  });

  test('characters that XML forbids are left out', () => {
    expect(escapeXml('a\ud800b\uffffc\ufffe<"&>')).toBe('abc&lt;&quot;&amp;&gt;');
  });
});
