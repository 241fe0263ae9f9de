/** `grade --nodes-needed` on real processes. outages.test.ts has the cases of its verdict. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { run } from '../cli/program.js';

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-grade-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** `server` is an expression for the node that answers. */
function submit(name: string, server: string): string {
  const text = `#!${process.execPath}
    require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
      const { src, dest, body } = JSON.parse(line);
      const reply = { type: body.type + '_ok', in_reply_to: body.msg_id, echo: body.echo };
      const answer = { src: dest, dest: src, body: reply };
      console.log(JSON.stringify(body.type === 'init' || dest === ${server} ? answer : { src, dest: ${server}, body }));
    });`;
  writeFileSync(join(folder, name), text, { mode: 0o755 });
  return join(folder, name);
}

const grade = (...words: string[]) => run('grade', '-w', 'echo', '--node-count', '2', '--recordings', folder, ...words);
const survive = ['--nodes-needed', '1', '--only', 'survive', '--seed', '1'];

test.concurrent('nodes that answer by themselves survive', async () => {
  const { code, stdout } = await grade(submit('each.cjs', 'dest'), ...survive);
  expect([code, stdout]).toEqual([0, expect.stringMatching(/each\.cjs +ok .*within 30 s\nseed 1 /s)]);
});

test.concurrent('nodes that forward to one server fail, and the recording shows it', async () => {
  const { code, stdout } = await grade(submit('one.cjs', "'n1'"), ...survive);
  expect([code, stdout]).toEqual([1, expect.stringMatching(/one\.cjs +FAILED .*with n1 down/s)]);
  expect((await run('replay', '--headless', join(folder, 'one.cjs-survive.ndjson'))).stdout).toContain('with n1 down');
});

test.concurrent('all submissions get the printed seed, and a line says what was not tested', async () => {
  const names = ['a.cjs', 'b.cjs'];
  const answersWrongly = (name: string): string => {
    const file = submit(name, 'dest');
    writeFileSync(file, readFileSync(file, 'utf8').replace('body.echo', '0'));
    return file;
  };
  const { stdout } = await grade(...names.map(answersWrongly), '--only', 'calm');
  const [, seed] = /^not tested: .*\nseed (\d+) /m.exec(stdout) ?? [];
  for (const name of names)
    expect(readFileSync(join(folder, `${name}-calm.ndjson`), 'utf8')).toContain(`"seed":${seed},`);
});

test.each([
  ['--nodes-needed 2', 'expected less than the number of nodes (2)'],
  ['--only survive', 'add --nodes-needed'],
])('%s is refused', async (words, text) => {
  expect(await grade('any.cjs', ...words.split(' '))).toMatchObject({ code: 2, stderr: expect.stringContaining(text) });
});
