/**
 * Patches that the build applies to the packages that draw the dashboard, as options for esbuild. Some are needed to
 * run the packages as a script, the others save time or memory. The source code and most tests use the packages
 * unchanged; test/tui/changed-packages.test.ts checks that both draw the same.
 *
 * Each time below is CPU time, in a terminal of 120x36 on two cores: the difference between the medians of builds with
 * and without that one patch. A patch must save at least 5 ms.
 */
import { readFile } from 'node:fs/promises';

const forgetTexts = 'if (cache.size >= 4_096) cache.clear();\n';

/**
 * Saves 20 ms of the first screen. Three packages create an `Intl.Segmenter` when they load, and the first of them
 * loads the Unicode tables. Our segmenter loads these tables only if a text needs them.
 */
const useOurSegmenter = [
  /^(const \w+ = )new Intl\.Segmenter\(.*\);$/m,
  `import { graphemes } from ${JSON.stringify(`${import.meta.dirname}/src/tui/terminal/graphemes.ts`)};\n$1graphemes;`,
];

/** By file: the text to replace, and its replacement. */
const changes = {
  // A script cannot use `await` at the top level. Ink uses it to load its development tools.
  'ink/build/reconciler.js': [
    ['if (isDev())', 'if (false)'],
    ['= isDev()', '= false'],
  ],
  // Yoga uses a top-level `await` to load its compiled code. These two patches load the code synchronously.
  'yoga-layout/dist/src/index.js': [['await loadYoga()', '((library) => (loadYoga(library), library))({})']],
  'yoga-layout/dist/binaries/yoga-wasm-base64-esm.js': [
    [
      /H="data:application\/octet-stream;base64,([\w+/=]+)"/,
      `H = "data:";
      h.instantiateWasm = (imports, receive) => {
        const code = new WebAssembly.Module(Buffer.from("$1", "base64"));
        const instance = new WebAssembly.Instance(code, imports);
        receive(instance);
        return instance.exports;
      }`,
    ],
  ],
  // Saves 60 ms of the first screen: neighbouring characters with the same list of styles, or with no styles, need no
  // comparison.
  '@alcalzone/ansi-tokenize/build/styledChars.js': [
    ['styles: [...codes]', 'styles: codes'],
    ['export function styledCharsToString', 'const isPlain = ({ styles }) => styles.length === 0;\n$&'],
    ['else {\n', 'else if (chars[i - 1].styles !== char.styles && !(isPlain(chars[i - 1]) && isPlain(char))) {\n'],
  ],
  // Ink 6 caches every text that it has measured or cut: 90 MB after 600,000 different numbers. We keep only the latest
  // 4,096, as Ink 8 does (which needs Node 22). In the key of a cut text the width comes first, since at the end it
  // could be mistaken for a digit of the text.
  'ink/build/measure-text.js': [['cache.set(', `${forgetTexts}$&`]],
  'ink/build/wrap-text.js': [
    ['const cache = {}', 'const cache = new Map()'],
    ['text + String(maxWidth) + String(wrapType)', "[maxWidth, wrapType, text].join(' ')"],
    ['cache[cacheKey]', 'cache.get(cacheKey)'],
    ['cache[cacheKey] = wrappedText', `${forgetTexts}cache.set(cacheKey, wrappedText)`],
  ],
  // Saves 9 of 54 ms for each frame of a running cluster. Ink parses every text of the screen again for each frame.
  // Most texts are unchanged, so the caches of a frame are kept for the next one. A cached text takes some kilobytes,
  // so the caches are emptied after 1,024 texts.
  'ink/build/output.js': [
    ['export default class Output', `let caches = new OutputCaches();\n$&`],
    [
      'caches = new OutputCaches();\n    constructor',
      'caches = caches.styledChars.size < 1_024 ? caches : (caches = new OutputCaches());\n    constructor',
    ],
  ],
  '@alcalzone/ansi-tokenize/build/tokenize.js': [useOurSegmenter],
  'slice-ansi/tokenize-ansi.js': [useOurSegmenter],
  'string-width/index.js': [
    useOurSegmenter,
    // Saves 20 ms of the first screen: the table of emoji is loaded at its first use.
    ['= /^\\p{RGI_Emoji}$/v', '= { test: (text) => /^\\p{RGI_Emoji}$/v.test(text) }'],
    // Saves 70 ms of the first screen: our lines, arrows and marks take one column, so they join the ASCII fast path.
    [
      '/^[\\u0020-\\u007E]*$/',
      '/^[\\u0020-\\u007E\\u00B7\\u2013\\u2026\\u203A\\u2190-\\u21FF\\u2500-\\u25FC\\u2715\\uE000]*$/',
    ],
  ],
};

const plugin = {
  name: 'changed-packages',
  setup(build) {
    for (const [file, replacements] of Object.entries(changes)) {
      build.onLoad({ filter: new RegExp(`/node_modules/${file.replaceAll('.', '\\.')}$`) }, async ({ path }) => {
        let contents = await readFile(path, 'utf8');
        for (const [from, to] of replacements) {
          const changed = contents.replace(from, to);
          if (changed === contents) throw new Error(`${file} has no ${from} to be replaced`);
          contents = changed;
        }
        return { contents };
      });
    }
  },
};

export const changedPackages = {
  plugins: [plugin],
  // Saves 13 ms of the first screen: Ink's dependency wrap-ansi brings an older, slower version of this package.
  alias: { 'string-width': `${import.meta.dirname}/node_modules/string-width/index.js` },
  // Ink must not look for its development tools, even if the user's environment has DEV=true.
  define: { 'process.env.DEV': '"false"' },
};
