#!/usr/bin/env node
/** Becomes dist/main.js. Node's compile cache, where it exists, covers only the modules that are imported after it. */
import module from 'node:module';

module.enableCompileCache?.();
await import('./program.js');
