/**
 * Makes Node.js load a user's files anew, and from our reading of them. Node.js loads each URL once. So each load has a
 * number, which the URL of the file carries, and which these hooks pass on to the user's files that it imports.
 */
import type { ResolveFnOutput, ResolveHookSync } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { nodeModule, type Runnable } from './source.js';

export type ReadModule = (path: string) => Runnable;

let loadCount = 0;
/** One load runs at a time. Code that a load has left behind may still import, through the latest reader. */
let latestRead: ReadModule;

/** Imports the file anew. */
export const importAnew = (path: string, read: ReadModule): Promise<object> => import(beginLoad(path, read));

/** Like `importAnew`, for a file without top-level await. */
export function requireThroughHooks(path: string, read: ReadModule): object {
  const url = beginLoad(path, read);
  // `require` takes no URL, so a module in between imports it.
  const between = `${path}.load-${loadCount}.mjs`;
  const betweenUrl = pathToFileURL(between).href;
  const source = `export * as loaded from ${JSON.stringify(url)};`;
  const hooks = nodeModule.registerHooks({
    resolve: (name, context, next) =>
      name === between ? { url: betweenUrl, shortCircuit: true } : next(name, context),
    load: (name, context, next) =>
      name === betweenUrl ? { format: 'module', source, shortCircuit: true } : next(name, context),
  });
  try {
    return nodeModule.createRequire(path)(between).loaded;
  } finally {
    hooks.deregister();
  }
}

type Compiler = { _compile(source: string, ...others: unknown[]): unknown };

/** Changes the source of a file before it runs. */
export type Instrument = (source: string) => string;

/** The hooks do not see what `require` loads. Until the result is called, those files are instrumented too. */
export function instrumentRequired(instrument: Instrument): () => void {
  const compiler = nodeModule.prototype as unknown as Compiler;
  const { _compile: compile } = compiler;
  compiler._compile = function (source, ...others) {
    return compile.apply(this, [instrument(source), ...others]);
  };
  return () => {
    compiler._compile = compile;
  };
}

function beginLoad(path: string, read: ReadModule): string {
  latestRead = read;
  if (loadCount === 0) {
    nodeModule.registerHooks({
      resolve: resolveNumbered,
      load: (url, context, next) =>
        loadNumberOf(url) === undefined
          ? next(url, context)
          : { ...latestRead(fileURLToPath(url)), shortCircuit: true },
    });
  }
  return `${pathToFileURL(path).href}?load=${++loadCount}`;
}

const loadNumberOf = (url: string): string | undefined => /^file:.*\?load=(\d+)$/.exec(url)?.[1];

const resolveNumbered: ResolveHookSync = (specifier, context, next) => {
  const { parentURL = '' } = context;
  const number = loadNumberOf(parentURL);
  if (number === undefined) return next(specifier, context);
  const isRelative = specifier.startsWith('.');
  // TypeScript lets `./a` and `./a.js` stand for `./a.ts`.
  const others =
    isRelative && /\.[cm]?ts\?/i.test(parentURL)
      ? [specifier.replace(/\.([cm]?)js$/, '.$1ts'), `${specifier}.ts`, `${specifier}.js`, `${specifier}/index.ts`]
      : [];
  const found = firstResolved([specifier, ...others], (name) => next(name, context));
  const isUsers = /^file:[^?]*$/.test(found.url) && (isRelative || !found.url.includes('/node_modules/'));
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
