/**
 * Lets Node.js load a user's files that it would not load by itself, or not as they are meant: TypeScript's imports,
 * other encodings, and files that their package.json mislabels. The hooks keep the URLs, and so leave Node.js to decide
 * what is loaded when, and that it is loaded once. They pass on all that is not imported by a user's file.
 */
import type { LoadHookSync, ResolveFnOutput, ResolveHookSync } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { isLeftToNode, isUsersImport, namesMeantBy, nodeModule, runnableOf, type SourceFile } from './source.js';

/** Changes the source of a file before it runs. */
export type Instrument = (source: string) => string;

/** The load that has reached a file. It also serves the imports that the file makes later. */
export type Reader = { sourceOf(path: string): SourceFile; readonly instrument: Instrument | undefined };

const readersByUrl = new Map<string, Reader>();

/** From now on, the hooks serve these files, and the user's files that they load. */
export function hookFiles(paths: readonly string[], reader: Reader): void {
  if (readersByUrl.size === 0) nodeModule.registerHooks({ resolve, load });
  for (const path of paths) readersByUrl.set(pathToFileURL(path).href, reader);
}

const resolve: ResolveHookSync = (specifier, context, next) => {
  const { parentURL = '' } = context;
  const reader = readersByUrl.get(parentURL);
  if (reader === undefined) return next(specifier, context);
  const found = firstResolved(namesMeantBy(specifier, fileURLToPath(parentURL)), (name) => next(name, context));
  if (found.url.startsWith('file:') && isUsersImport(specifier, fileURLToPath(found.url))) {
    readersByUrl.set(found.url, reader);
    reader.sourceOf(fileURLToPath(found.url));
  }
  return found;
};

/** If no name resolves, throws the error of the last. */
function firstResolved(
  [name = '', ...others]: readonly string[],
  next: (name: string) => ResolveFnOutput,
): ResolveFnOutput {
  try {
    return next(name);
  } catch (error) {
    if (others.length === 0) throw error;
    return firstResolved(others, next);
  }
}

const load: LoadHookSync = (url, context, next) => {
  const reader = readersByUrl.get(url);
  if (reader === undefined) return next(url, context);
  const file = reader.sourceOf(fileURLToPath(url));
  const { instrument } = reader;
  // TypeScript lets an import of JSON leave out its attribute, and Node.js does not.
  const attribute = file.path.endsWith('.json') && { importAttributes: { type: 'json' } };
  if (instrument === undefined && isLeftToNode(file)) return next(url, { ...context, ...attribute });
  const { format, source } = runnableOf(file);
  return { format, source: format === 'json' ? source : (instrument?.(source) ?? source), shortCircuit: true };
};
