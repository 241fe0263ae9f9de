/** `npm start`: makes the clone ready, and runs the program in this process. */
import { exitIfNodeIsUnsupported } from '../src/system/node-version.js';

exitIfNodeIsUnsupported();
void import('./make-ready.mjs').then(async ({ makeReady }) => {
  await makeReady({ tools: false });
  // npm runs a script in the package's folder, and tells it where the user was.
  if (process.env.npm_lifecycle_event === 'start') process.chdir(process.env.INIT_CWD || '.');
  await import('../dist/main.js');
});
