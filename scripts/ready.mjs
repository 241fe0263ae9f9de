/** The first step of `npm test` and the other scripts of package.json: `ready.mjs [--no-tools] [--no-build]`. */
import { exitIfNodeIsUnsupported } from '../src/system/node-version.js';

exitIfNodeIsUnsupported();
const needs = { tools: !process.argv.includes('--no-tools'), build: !process.argv.includes('--no-build') };
void import('./make-ready.mjs').then(({ makeReady }) => makeReady(needs));
