/**
 * The installation for tests that run the program's source. A fresh copy of a protocol file needs the built program, so
 * here each opening counts as the first, and gets what this process has loaded.
 */
import type { Computer, Installation } from '../src/cli/basics/installation.js';
import { installationAt } from '../src/cli/on-computer.js';

const create = (): Installation => installationAt(new URL('../src/main.tsx', import.meta.url).href);
const first = create();

export const installation: Installation = {
  ...first,
  computer: {
    ...(first.computer as Computer),
    openProtocolFile: (file) => (create().computer as Computer).openProtocolFile(file),
  },
};
