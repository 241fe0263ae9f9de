/** Computes the digest of the protocol code, which recordings store: see src/schema/core-name.ts. */
import { createHash } from 'node:crypto';
import { build } from 'esbuild';

/** @returns {Promise<string>} */
export async function digestOfCore() {
  const { outputFiles } = await build({
    entryPoints: ['src/protocols/machines.ts'],
    bundle: true,
    platform: 'node',
    target: 'node26',
    format: 'esm',
    minify: true,
    legalComments: 'none',
    write: false,
  });
  return createHash('sha256').update(outputFiles[0].text).digest('hex').slice(0, 16);
}
