/** The state and the answers of a user's protocol, as the screen gets them. */
import { expect, test } from 'vitest';
import { answerBody, readClientMessage } from '../../../src/protocols/own/core/protocol-client.js';
import { standingField, stateFields } from '../../../src/protocols/own/view/state-fields.js';

test('a role and the items of a list may be words of any script', () => {
  const fields = stateFields(JSON.stringify({ role: 'Líder', log: ['東京', 'a b'], text: '[not a list]' }));
  expect(standingField(fields)?.text).toBe('Líder');
  expect(fields.slice(1)).toEqual([
    { name: 'log', text: '[東京 "a b"]', collection: { kind: 'list', items: ['東京', '"a b"'] } },
    { name: 'text', text: '"[not a list]"' },
  ]);
});

test('an empty answer is an answer, and a message between nodes is none', () => {
  expect(readClientMessage(answerBody(3, '""'))).toEqual({ type: 'answer', id: 3, json: '""' });
  for (const body of ['null', '{"type":"request","id":1,"term":2}']) expect(readClientMessage(body)).toBeNull();
});
