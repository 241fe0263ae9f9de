/**
 * Digest of the protocol code after minification, which removes comments and local names. A recording contains the
 * digest of the code that wrote it. If the replaying code has another digest, its steps may differ from the recording
 * without any bug.
 */

/** The digest of the protocol code. build.mjs substitutes the value at build time. */
declare const builtCoreName: string | undefined;

/** The digest, or null if the program runs from its sources. */
export const protocolCodeDigest: string | null = typeof builtCoreName === 'undefined' ? null : builtCoreName;
