/** Tells the bundler what stands in for Node.js, and fails the build if nothing does. */
import { isBuiltin } from 'node:module';

/** For each module of Node.js, a file of ours or a package. */
const standIns = {
  buffer: 'buffer/',
  crypto: './crypto.ts',
  events: 'events/',
  fs: './fs.ts',
  'fs/promises': './fs-promises.ts',
  os: './os.ts',
  path: 'pathe',
  process: './process.ts',
  url: './url.ts',
  util: './node-util.ts',
  v8: './v8.ts',
  zlib: './zlib.ts',
};

/** What a package imports for features that the page does not use. Our own code cannot import these. */
const unusedByPackage = {
  'ansi-escapes': ['os'],
  commander: ['child_process', 'fs'],
  ink: ['stream', 'signal-exit', 'terminal-size', 'patch-console', 'stack-utils', './devtools.js'],
  'restore-cursor': ['signal-exit'],
};

/** @type {import('esbuild').Plugin} */
export const withoutNode = {
  name: 'without-node',
  setup({ onResolve, resolve }) {
    onResolve({ filter: /^[^.]|^\.\/devtools\.js$/ }, ({ path: imported, importer, kind }) => {
      const name = imported.replace(/^node:/, '');
      const [, importingPackage = ''] = /.*node_modules[\\/]([^\\/]+)/.exec(importer) ?? [];
      const isUnused = unusedByPackage[importingPackage]?.includes(name) === true;
      if (!isUnused && !isBuiltin(imported)) return null;
      const standIn = isUnused ? './unused.ts' : standIns[name];
      if (standIn !== undefined) return resolve(standIn, { resolveDir: import.meta.dirname, kind });
      return { errors: [{ text: `${imported} has no stand-in in the web page: see src/web/node/README.md` }] };
    });
  },
};
