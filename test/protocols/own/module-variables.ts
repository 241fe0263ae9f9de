/** Protocols with variables in their modules. Most are the Paxos example after a few edits. */
import { readFileSync } from 'node:fs';

type Edit = readonly [from: string | RegExp, to: string];

const example = readFileSync(new URL('../../../examples/paxos.mjs', import.meta.url), 'utf8');

function paxosWith(variables: string, ...edits: readonly Edit[]): string {
  const edited = edits.reduce((text, [from, to]) => {
    if (text.replaceAll(from, to) === text) throw new Error(`the example has no ${from}`);
    return text.replaceAll(from, to);
  }, example);
  return `${variables}\n${edited}`;
}

const ballotOf = (code: string): Edit => ['round * this.nodes.length + this.id', code];
const atStart = (code: string): Edit => ['  start() {', `  start() { ${code};`];
const noDescription: Edit = [/ {2}describe\(\) \{.*?\n {2}\}/gs, 'describe() { return {}; }'];

/** A file beside the protocols. */
export const importedCounter = 'let last = 0; export const nextBallot = () => ++last;';

/** Each passed in some simulations, and would be another program on real processes. */
export const sharing = {
  'ballot-counter': paxosWith('let lastBallot = 0;', ballotOf('++lastBallot')),
  'imported-counter': paxosWith("import { nextBallot } from './counter.mjs';", ballotOf('nextBallot()')),
  'map-of-votes': paxosWith(
    'const votes = new Map();',
    ['this.votes', 'votes'],
    ['this.id = id;', 'this.id = id; votes.clear();'],
    ['value }, to: from }];\n  }\n\n  /** A value', 'value }, to: this.nodes }];\n  }\n\n  /** A value'],
  ),
  'promise-that-create-resets': paxosWith(
    'let promised;',
    noDescription,
    ['this.promised', 'promised'],
    ['accepted.ballot <= promised', 'true'],
  ),
  'first-wins': `let chosen;
    export const nodes = 3;
    export const create = (id) => ({ start: () => [{ decide: (chosen ??= id) }] });`,
  'survives-crash': `const picked = new Map();
    export const nodes = 3;
    export function create(id, nodes, disk, host) {
      if (disk === undefined || !picked.has(id)) picked.set(id, Math.floor(1000 * host.random()));
      const announce = [{ save: true }, { send: picked.get(id), to: nodes }];
      return { start: () => (id === 0 ? announce : []), message: (_from, number) => [{ decide: number }] };
    }`,
};

/** Each passes, unless `explore` refuses a clock or real randomness, as `isExplorable` says. */
export const harmless = {
  'constants-and-host-random': { text: example, isExplorable: true },
  table: {
    text: paxosWith('const offsets = new Map([[0, 0], [1, 1], [2, 2]]);', ballotOf('3 * round + offsets.get(this.id)')),
    isExplorable: true,
  },
  cache: {
    text: paxosWith('const cache = new Map();', ballotOf('cache.getOrInsertComputed(round, (r) => 3 * r) + this.id')),
    isExplorable: true,
  },
  'printed-counter': {
    text: paxosWith('let count = 0;', atStart('console.log(++count)'), [
      '{ decide: value }',
      '{ decide: value }, { log: ++count }',
    ]),
    isExplorable: true,
  },
  'key-made-while-loading': {
    text: paxosWith(
      "import { generateKeyPairSync, sign } from 'node:crypto'; const { privateKey } = generateKeyPairSync('ed25519');",
      [
        "{ type: 'prepare', ballot: this.ballot }",
        "{ type: 'prepare', ballot: this.ballot, by: sign(null, Buffer.of(this.id), privateKey).toString('hex') }",
      ],
    ),
    isExplorable: true,
  },
  'unseen-randomness': {
    text: paxosWith("import { threadId } from 'node:worker_threads';", ['{ save: { ', '{ save: { threadId, ']),
    isExplorable: true,
  },
  'host-now': { text: paxosWith('', ['{ save: { ', '{ save: { at: this.host.now(), ']), isExplorable: false },
  'math-random': { text: paxosWith('', ['this.host.random()', 'Math.random()']), isExplorable: false },
};
