#!/usr/bin/env node
/** Becomes dist/main.js. It does what must happen before the program is loaded, and even an old Node.js can read it. */
import { existsSync } from 'node:fs';
import module from 'node:module';
import { fileURLToPath } from 'node:url';
import { exitIfNodeIsUnsupported } from './system/node-version.js';
import { exitCodes } from './cli/basics/exit-codes.js';
import { findOwnCommand } from './cli/basics/find-own-command.js';
import { internalErrorText } from './system/internal-error.js';

async function launch() {
  const { env, argv } = process;
  const mainPath = fileURLToPath(import.meta.url);
  const makeReadyUrl = new URL('../scripts/make-ready.mjs', import.meta.url);
  const isClone = existsSync(makeReadyUrl);
  // npx starts a clone through a link that it may have made long ago, and then skips the script `prepare`.
  if (isClone && env.npm_command === 'exec' && argv[1] !== mainPath)
    await (await import(makeReadyUrl.href)).makeReady({ tools: false });
  env.PAXOS_TUI_COMMAND ||= findOwnCommand({ mainPath, isClone, env });
  // Source maps slow every start, so they are read only on request. Workers inherit the option.
  if (env.PAXOS_TUI_STACK !== undefined) {
    process.setSourceMapsEnabled(true);
    env.NODE_OPTIONS = `${env.NODE_OPTIONS ?? ''} --enable-source-maps`;
  }
  module.enableCompileCache();
  await import('./program.js');
}

exitIfNodeIsUnsupported();
launch().catch((error) => {
  process.stderr.write(`paxos-tui: internal error: ${internalErrorText(error)}\n`);
  process.exit(exitCodes.fatalError);
});
