/** What `paxos-tui node` does with the bytes on its standard input. */
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { mainPath } from '../cli/program.js';

const init = (src: string): string =>
  `${JSON.stringify({ src, dest: 'n1', body: { type: 'init', msg_id: 1, node_id: 'n1', node_ids: ['n1'] } })}\r\n`;

test('a message in another encoding is skipped with its cause, and the next one is read', async () => {
  const input = Buffer.concat([Buffer.from(init('thé'), 'latin1'), Buffer.from(init('café'))]);
  const { stdout, stderr } = await execa(process.execPath, [mainPath, 'node'], { input });
  expect(stderr).toContain('skipped a line of standard input: expected UTF-8');
  expect(JSON.parse(stdout)).toMatchObject({ dest: 'café', body: { type: 'init_ok' } });
});
