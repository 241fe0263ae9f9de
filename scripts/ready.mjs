/** The first step of `npm test` and the other scripts of package.json: `ready.mjs [--no-tools] [--no-build]`. */
import { makeReady } from './make-ready.mjs';

await makeReady({ tools: !process.argv.includes('--no-tools'), build: !process.argv.includes('--no-build') });
