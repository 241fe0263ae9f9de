/** The authentication of datagrams between hosts. The tag covers all of the content, and no nonce is used twice. */
import { randomBytes } from 'node:crypto';
import { expect, test } from 'vitest';
import { createMessageAuthentication, headerBytes } from '../../../src/standalone/hosts/message-authentication.js';

const key = randomBytes(32);

test('a datagram verifies once with the right key, and fails if any bit is changed or cut off', () => {
  const [ours, theirs] = [createMessageAuthentication(key), createMessageAuthentication(key)];
  const payload = Buffer.from('accept');
  const datagram = Buffer.concat(
    ours.authenticate({ recipientIncarnationId: theirs.incarnationId, partIndex: 1, partCount: 3, payload }),
  );
  const opened = theirs.verify(datagram);
  expect(opened).toMatchObject({
    incarnationId: ours.incarnationId,
    recipientIncarnation: 'this',
    partIndex: 1,
    partCount: 3,
    payload,
  });
  expect(theirs.verify(datagram)).toBe('repeated');
  for (let bit = 0; bit < datagram.length * 8; bit++) {
    const changed = Buffer.from(datagram);
    changed[bit >> 3] = (changed[bit >> 3] ?? 0) ^ (1 << (bit & 7));
    expect(theirs.verify(changed)).toBe('other key');
  }
  for (let length = 0; length < datagram.length; length++) {
    expect(theirs.verify(datagram.subarray(0, length))).toBe('other key');
  }
  expect(createMessageAuthentication(randomBytes(32)).verify(datagram)).toBe('other key');
});

test('the same payload never gets the same tag, within one start or across starts', () => {
  const said = { recipientIncarnationId: randomBytes(16), partIndex: 0, partCount: 1, payload: Buffer.from('accept') };
  const [start, next] = [createMessageAuthentication(key), createMessageAuthentication(key)];
  const sealed = [start, start, next, next].map((messageAuthentication) =>
    Buffer.concat(messageAuthentication.authenticate(said)),
  );
  expect(new Set(sealed.map((bytes) => bytes.subarray(3, 19).toString('hex'))).size).toBe(4);
  const opened = sealed.map((bytes) => next.verify(bytes));
  expect(opened).toMatchObject([
    { sequenceNumber: 0 },
    { sequenceNumber: 1 },
    { sequenceNumber: 0 },
    { sequenceNumber: 1 },
  ]);
  expect(sealed.every((bytes) => bytes.length === headerBytes + said.payload.length)).toBe(true);
});

test('reordered datagrams are each accepted exactly once', { tags: 'slow' }, () => {
  const [ours, theirs] = [createMessageAuthentication(key), createMessageAuthentication(key)];
  const said = { recipientIncarnationId: theirs.incarnationId, partIndex: 0, partCount: 1, payload: Buffer.alloc(0) };
  const sealed = Array.from({ length: 2_000 }, () => Buffer.concat(ours.authenticate(said)));
  const late = sealed.filter((_, index) => index % 3 === 0 && index < 1_998);
  const isTaken = (bytes: Buffer | undefined): boolean => typeof theirs.verify(bytes ?? Buffer.alloc(0)) === 'object';
  for (const [index, bytes] of sealed.entries()) {
    if (index % 3 !== 0) expect(isTaken(bytes)).toBe(true);
    // Every third datagram arrives 300 sequence numbers late.
    if (index % 3 === 0 && index >= 300) expect(isTaken(late[(index - 300) / 3])).toBe(true);
  }
  expect(sealed.slice(0, 1_600).some(isTaken)).toBe(false);
});

test('a datagram from an earlier release still verifies', () => {
  const fixedKey = Uint8Array.from({ length: 32 }, (_, index) => index);
  const datagram = Buffer.from(
    '505303e4b001c65c2744daa3b0154c59606a74be7abc0a85601a9c14f3780675607774' +
      `${'00'.repeat(22)}0001${Buffer.from('accept').toString('hex')}`,
    'hex',
  );
  expect(createMessageAuthentication(fixedKey).verify(datagram)).toMatchObject({
    ...{ recipientIncarnation: 'nobody', sequenceNumber: 0, partIndex: 0, partCount: 1 },
    payload: Buffer.from('accept'),
  });
});
