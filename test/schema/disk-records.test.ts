/** Encoding and decoding of disk records: round trips and malformed input. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { decreeNumber, nodeId } from '../../src/paxos/ballot.js';
import { decodeDiskRecord, encodeDiskRecord } from '../../src/schema/wire/disk-records.js';
import { anyPersist } from './arbitraries.js';

describe('persist records', () => {
  test('a record is read as it was written', async () => {
    await fc.assert(
      fc.property(anyPersist, (record) => {
        expect(decodeDiskRecord(encodeDiskRecord(record))).toEqual({ ok: true, record });
      }),
    );
  });

  test('a truncated record is refused, and so is a record with a trailing byte', async () => {
    await fc.assert(
      fc.property(anyPersist, (record) => {
        const bytes = encodeDiskRecord(record);
        for (let length = 0; length < bytes.length; length++) {
          expect(decodeDiskRecord(bytes.slice(0, length)).ok).toBe(false);
        }
        const longer = new Uint8Array(bytes.length + 1);
        longer.set(bytes);
        expect(decodeDiskRecord(longer)).toEqual({
          ok: false,
          reason: `over-long, in a record of ${longer.length} bytes`,
        });
      }),
      { numRuns: 30 },
    );
  });

  test('random bytes never throw', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 100 }), (bytes) => {
        decodeDiskRecord(bytes);
      }),
    );
  });

  test('the error for an unknown record type names its code', () => {
    expect(decodeDiskRecord(Uint8Array.of(99, 0, 0, 0, 0))).toEqual({ ok: false, reason: 'unknown record type 99' });
  });

  test('a value that could not be read back is refused', () => {
    const proposal = { ballot: { round: 1, node: nodeId(0) }, value: 'x'.repeat(70_000) };
    expect(() => encodeDiskRecord({ type: 'accepted', decree: decreeNumber(0), proposal })).toThrow('70000 bytes');
  });

  test('a snapshot may be longer than a datagram', () => {
    const text = 'x\u20ac'.repeat(100_000);
    const record = { type: 'log-snapshot', slot: decreeNumber(9), digest: 1, text } as const;
    expect(decodeDiskRecord(encodeDiskRecord(record))).toEqual({ ok: true, record });
  });

  test('a checkpoint inside a checkpoint is refused', () => {
    const checkpoint = { type: 'checkpoint', records: [] } as const;
    const [code = 0] = encodeDiskRecord(checkpoint);
    const bytes = Uint8Array.of(code, 0, 0, 0, 1, code - 4, 0, 0, 0, 0);
    expect(decodeDiskRecord(bytes)).toEqual({ ok: false, reason: 'garbage, in a record of 10 bytes' });
  });
});
