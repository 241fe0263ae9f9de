/**
 * Builds the page into which `export --as html` puts a recording. The page contains a compressed script, and a short
 * script that unpacks the first one. The page's security policy names the hashes of both scripts, so the browser runs
 * no other script.
 */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';
import { build, transform } from 'esbuild';

/** Returns the HTML, and which files it was made of. `options` are those of all bundles. */
export async function buildPage(options) {
  const { outputFiles, metafile } = await build({
    ...options,
    entryPoints: ['src/page/main.ts'],
    platform: 'browser',
    target: 'es2022',
    format: 'esm',
    write: false,
    define: { ...options.define, setImmediate: 'setTimeout', 'process.stdout.isTTY': 'false', 'process.env': '{}' },
  });
  const packed = gzipSync(outputFiles[0].text, { level: 9 }).toString('base64');
  const start = (await readFile('src/page/start.js', 'utf8')).replace('PACKED', packed);
  const { code: style } = await transform(await readFile('src/page/page.css', 'utf8'), { loader: 'css', minify: true });
  const hash = (text) => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
  const parts = {
    'SCRIPT-HASHES': `${hash(outputFiles[0].text)} ${hash(start)}`,
    'STYLE-HASH': hash(style),
    STYLE: style,
    SCRIPT: start,
  };
  const page = await readFile('src/page/page.html', 'utf8');
  return { html: page.replace(/\/\*([A-Z-]+)\*\//g, (whole, name) => parts[name] ?? whole), metafile };
}
