/** `npm start`: makes the clone ready, and runs the program in this process. */
import { exitIfNodeIsUnsupported } from './node-version.mjs';

exitIfNodeIsUnsupported();
void import('./make-ready.mjs').then(async ({ makeReady }) => {
  await makeReady({ tools: false });
  // npm runs a script in the package's folder, and tells it where the user was.
  if (process.env.npm_lifecycle_event === 'start') process.chdir(process.env.INIT_CWD || '.');
  // Under npx, this file was imported by a stand-in of that name (see prepare.mjs). The query makes Node read it anew.
  await import('../dist/main.js?built');
});
