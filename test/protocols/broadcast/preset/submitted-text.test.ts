/** What a preset makes a client submit is the text in the file, even if YAML would read a number or a flag there. */
import { expect, test } from 'vitest';
import { applyOverrides } from '../../../../src/preset/overrides.js';
import { readYaml } from '../../../../src/preset/yaml-file.js';

const written = ['007', '1.10', '1e3', '0x1F', '12345678901234567890', '-0', '+1', '.inf', 'true'];
const list = `[${written.join(', ')}]`;

function dataOf(text: string, ...overrides: readonly string[]): unknown {
  const read = readYaml(text, 'preset.yaml');
  const changed = read.ok ? applyOverrides(read.uncheckedPreset, overrides) : read;
  if (!changed.ok) throw new Error(changed.reason);
  return changed.uncheckedPreset.data;
}

test.each([
  ['values', list, written],
  ['keys', list, written],
  ['lanes', `[${list}]`, [written]],
])('the items of %s stay as written, in a file and after --set', (key, text, items) => {
  const expected = { clients: [{ [key]: items }] };
  expect(dataOf(`clients: [{ ${key}: ${text} }]`)).toEqual(expected);
  expect(dataOf('clients: [{}]', `clients.0.${key}=${text}`)).toEqual(expected);
  expect(dataOf('clients: []', `clients=[{ ${key}: ${text} }]`)).toEqual(expected);
});

test('--set keeps a single item, and a value inside a list of clients, as written', () => {
  expect(dataOf('clients: [{ values: [a] }]', 'clients.0.values.0=007')).toEqual({ clients: [{ values: ['007'] }] });
  expect(dataOf('clients: []', 'clients=[{ value: 007 }]')).toEqual({ clients: [{ value: '007' }] });
});

test('a count of values and the other lists stay numbers', () => {
  expect(dataOf('{ values: 100, clients: [{ values: 7 }], ports: [4000] }', 'values=20')).toEqual({
    values: 20,
    clients: [{ values: 7 }],
    ports: [4000],
  });
});
