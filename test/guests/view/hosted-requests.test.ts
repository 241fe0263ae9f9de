/** Parses the requests that a user types for hosted programs, and refuses invalid ones. */
import { expect, test } from 'vitest';
import type { HostedWorkloadName } from '../../../src/schema/hosted-settings.js';
import { parseRequest } from '../../../src/guests/view/hosted-requests.js';

test.each<[HostedWorkloadName, string, object]>([
  ['lin-kv', 'write 3 hello big world', { type: 'write', key: 3, value: 'hello big world' }],
  ['lin-kv', 'cas "a b" 1 [2]', { type: 'cas', key: '"a', from: 'b"', to: '1 [2]' }],
  ['lin-kv', 'read film', { type: 'read', key: 'film' }],
  ['lin-kv', '{"type": "txn", "txn": []}', { type: 'txn', txn: [] }],
  ['lin-kv', '{"type": "cas", "create_if_not_exists": false}', { type: 'cas', create_if_not_exists: false }],
  ['txn-list-append', 'txn [["r", 1, null]]', { type: 'txn', txn: [['r', 1, null]] }],
  ['unique-ids', ' generate ', { type: 'generate' }],
  ['pn-counter', 'add -3', { type: 'add', delta: -3 }],
])('%s: %s', (workload, text, body) => {
  expect(parseRequest(workload, text)).toEqual({ ok: true, body });
});

test.each<[HostedWorkloadName, string, string]>([
  ['lin-kv', 'write 3', 'Write the request like this: write KEY VALUE.'],
  ['lin-kv', 'reed 3', '"reed" is not a request of the lin-kv workload; did you mean read?'],
  [
    'lin-kv',
    '{"type": "cas", "key": 1, "from": 0, "to": 4, "create_if_not_exists": true}',
    'The request was not sent: only a service takes "create_if_not_exists"; a client creates a key with "write".',
  ],
  [
    'txn-list-append',
    'txn ["r",1,null]',
    'The request was not sent: "txn" must be a list of operations, each of them a list, as in [["r",1,null]].',
  ],
  ['echo', '', 'The request is empty. Write "echo ECHO".'],
  ['unique-ids', 'generate 5', 'Write the request like this: generate.'],
  ['echo', '{"echo": 5}', 'A request in JSON needs a "type" field, as in {"type": "read"}.'],
])('%s: "%s" is refused', (workload, text, reason) => {
  expect(parseRequest(workload, text)).toEqual({ ok: false, reason });
});
