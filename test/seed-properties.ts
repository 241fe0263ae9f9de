/** Fixes the seed of property tests, so that `npm test` always tries the same inputs. `test:long` tries new ones. */
import fc from 'fast-check';

if (process.env.PAXOS_TUI_LONG === undefined) fc.configureGlobal({ seed: 1 });
