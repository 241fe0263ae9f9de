/**
 * Makes Node.js load a user's files anew, and from our reading of them, whether `import` or `require` reaches them.
 * Node.js loads each URL once. So each load has a number, which the URL of the file carries, and which these hooks pass
 * on to the user's files that it loads. `require` ignores that number twice: see `setRequiredAside` and `bridges`.
 */
import type { LoadHookSync, ResolveFnOutput, ResolveHookSync } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { isTypeScript, nodeModule, type Runnable } from './source.js';

export type ReadModule = (path: string) => Runnable;

/** Changes the source of a file before it runs. */
export type Instrument = (source: string) => string;

let loadCount = 0;
/** One load runs at a time. Code that a load has left behind may still import, through the latest reader. */
let latestRead: ReadModule;
/** The files of the latest load. Node.js drops the number of a parent that uses `createRequire`, and of some CommonJS. */
const latestUrls = new Set<string>();

/** Imports an ES module anew. */
export function importAnew(path: string, read: ReadModule): Promise<object> {
  beginLoad(path, read);
  return import(numberedUrl(path, String(loadCount)));
}

/** Like `importAnew`, for any file without top-level await that is not in the cache of `require`. */
export function requireThroughHooks(path: string, read: ReadModule): object {
  beginLoad(path, read);
  return nodeModule.createRequire(path)(path);
}

/**
 * The cache of `require` goes by paths. This takes `paths` out of it, and all files that belong to no package. The
 * result puts them back, in place of the copies that were loaded meanwhile.
 */
export function setRequiredAside(paths: readonly string[]): () => void {
  const { cache } = nodeModule.createRequire(process.execPath);
  const takeOut = (): NodeJS.Dict<NodeJS.Module> => {
    const taken = Object.entries(cache).filter(([path]) => paths.includes(path) || isUsersFile(path));
    for (const [path] of taken) delete cache[path];
    return Object.fromEntries(taken);
  };
  const kept = takeOut();
  return () => {
    takeOut();
    Object.assign(cache, kept);
    latestUrls.clear();
  };
}

export const isUsersFile = (path: string): boolean => !path.includes('node_modules') && !path.endsWith('.node');

function beginLoad(path: string, read: ReadModule): void {
  latestRead = read;
  latestUrls.clear();
  latestUrls.add(pathToFileURL(path).href);
  if (loadCount++ === 0) nodeModule.registerHooks({ resolve: resolveNumbered, load: loadNumbered });
}

const numberedUrl = (path: string, number: string): string => `${pathToFileURL(path).href}?load=${number}`;
const loadNumberOf = (url: string): string | undefined => /^file:.*\?load=(\d+)$/.exec(url)?.[1];

/** `require` finds an ES module by its path alone. So it gets one of these, which imports the numbered URL. */
const bridges = {
  namespace: (url: string) => `export * as loaded from ${url};`,
  named: (url: string) => `export * from ${url};`,
  all: (url: string) => `export * from ${url}; export { default } from ${url};`,
};
type Bridge = keyof typeof bridges;

const bridgeEnding = /\.load-(\d+)\.(namespace|named|all)\.mjs$/;

/** CommonJS that exports what `require` would give for the ES module, with its `__esModule` and "module.exports". */
function standInFor(path: string, number: string): Runnable {
  const required = (bridge: Bridge): string => `require(${JSON.stringify(`${path}.load-${number}.${bridge}.mjs`)})`;
  const exported = `'default' in ${required('namespace')}.loaded ? ${required('all')} : ${required('named')}`;
  return { format: 'commonjs', source: `module.exports = ${exported};` };
}

const resolveNumbered: ResolveHookSync = (specifier, context, next) => {
  if (bridgeEnding.test(specifier)) return { url: pathToFileURL(specifier).href, shortCircuit: true };
  const { parentURL = '' } = context;
  const number = latestUrls.has(parentURL) ? String(loadCount) : loadNumberOf(parentURL);
  if (number === undefined) return next(specifier, context);
  const isRelative = specifier.startsWith('.');
  // TypeScript lets `./a` and `./a.js` stand for `./a.ts`.
  const names =
    isRelative && isTypeScript(fileURLToPath(parentURL))
      ? [
          specifier.replace(/\.([cm]?)js$/, '.$1ts'),
          specifier,
          `${specifier}.ts`,
          `${specifier}.js`,
          `${specifier}/index.ts`,
        ]
      : [specifier];
  const found = firstResolved(names, (name) => next(name, context));
  const isUsers =
    /^file:[^?]*$/.test(found.url) &&
    (isRelative || latestUrls.has(found.url) || !found.url.includes('/node_modules/'));
  return isUsers && specifier !== 'paxos-tui' ? { ...found, url: `${found.url}?load=${number}` } : found;
};

/** If no name resolves, throws the error of the first. */
function firstResolved(names: readonly string[], resolve: (name: string) => ResolveFnOutput): ResolveFnOutput {
  let failure: unknown;
  for (const name of names) {
    try {
      return resolve(name);
    } catch (error) {
      failure ??= error;
    }
  }
  throw failure;
}

const loadNumbered: LoadHookSync = (url, context, next) => {
  const [, bridgedNumber, bridge] = bridgeEnding.exec(url) ?? [];
  if (bridgedNumber !== undefined) {
    const target = numberedUrl(fileURLToPath(url.replace(bridgeEnding, '')), bridgedNumber);
    return { format: 'module', source: bridges[bridge as Bridge](JSON.stringify(target)), shortCircuit: true };
  }
  const number = loadNumberOf(url);
  if (number === undefined) return next(url, context);
  const path = fileURLToPath(url);
  latestUrls.add(pathToFileURL(path).href);
  const runnable = latestRead(path);
  const needsBridge = runnable.format === 'module' && context.conditions.includes('require');
  return { ...(needsBridge ? standInFor(path, number) : runnable), shortCircuit: true };
};
