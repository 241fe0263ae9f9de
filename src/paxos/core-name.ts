/**
 * A digest that identifies the version of the protocol code. The code is minified first, so comments and local names do
 * not matter. Each recording stores the digest of the code that wrote it. If the replaying code has a different digest,
 * a diverging replay need not be a bug.
 */

/** The digest of the protocol code. build.mjs substitutes the value at build time. */
declare const builtCoreName: string | undefined;

/** The digest, or null if the program runs from its sources. */
export const protocolCodeDigest: string | null = typeof builtCoreName === 'undefined' ? null : builtCoreName;
