/**
 * A digest that identifies the version of the protocol code. The code is minified first, so comments and local names do
 * not matter. Each recording stores this digest. When a replay differs from its recording, the digest shows whether the
 * protocol code has changed in between.
 */

/** The digest of the protocol code. build.mjs substitutes the value at build time. */
declare const builtCoreName: string | undefined;

/** The digest of the protocol code. Null if the program runs from its sources, since only the build computes it. */
export const protocolCodeDigest: string | null = typeof builtCoreName === 'undefined' ? null : builtCoreName;
