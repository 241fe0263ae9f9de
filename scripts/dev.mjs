/**
 * `npm run dev`: builds the program whenever a source changes. It polls the list of files that tells `npm start`
 * whether to build, so the two agree, however an editor saves its files.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { execaNode } from 'execa';
import { isBuilt, listSources, root } from './clone-state.mjs';

const pollMs = 300;
/** @param {string} sentence */
const say = (sentence) => process.stderr.write(`paxos-tui: ${sentence}\n`);

say('watching the sources until ctrl-c; run "npm start" in another terminal');
let tried = isBuilt() ? listSources() : null;
for (;;) {
  const sources = listSources();
  if (sources !== tried) {
    tried = sources;
    const { failed, durationMs } = await execaNode('build.mjs', { cwd: root, stdio: 'inherit', reject: false });
    say(failed ? 'the build failed; dist keeps the last good one' : `built in ${(durationMs / 1000).toFixed(1)} s`);
  }
  await sleep(pollMs);
}
