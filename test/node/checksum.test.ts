/** The CRC-32 checksum of disk files. */
import { crc32 as crc32ByNode } from 'node:zlib';
import { expect, test } from 'vitest';
import { crc32 } from '../../src/node/storage/disk-file.js';

test('crc32() equals that of Node for short and long inputs, so existing disks stay readable', () => {
  const bytes = Uint8Array.from({ length: 600 }, (_, index) => (index * 167 + 13) % 256);
  for (let length = 0; length <= bytes.length; length++) {
    expect(crc32(bytes.subarray(0, length))).toBe(crc32ByNode(bytes.subarray(0, length)));
  }
});
