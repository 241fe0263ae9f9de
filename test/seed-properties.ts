/** Seeds the property tests and, under the fuzzer, the programs that tests start. */
import * as fc from 'fast-check';
import { isFuzzing, testSeed } from './seeds.js';

fc.configureGlobal({
  get seed() {
    return testSeed();
  },
});

if (isFuzzing) process.env.PAXOS_SEED = String(testSeed());
