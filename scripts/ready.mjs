/** The first step of `npm test` and the other scripts that need the built program. */
import { makeReady } from './make-ready.mjs';

await makeReady();
