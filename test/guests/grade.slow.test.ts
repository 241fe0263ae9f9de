/** Grading of the course's submissions. Each has a mistake, and the report must describe it. */
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { run } from '../cli/program.js';
import { lacks } from '../needs.js';
import { isLong } from '../seeds.js';

const student = fileURLToPath(new URL('fixtures/course', import.meta.url));
const ours = fileURLToPath(new URL('../../course', import.meta.url));
let folder: string;

beforeAll(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-grade-'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Creates one submission folder for each mistake. */
function submissions(...ways: string[]): string[] {
  return ways.map((way) => {
    const own = path.join(folder, way);
    cpSync(student, own, { recursive: true });
    writeFileSync(path.join(own, 'way'), way);
    return own;
  });
}

const isShared = lacks('a private network');

test
  .skipIf(isShared)
  .concurrent('mistakes are reported in a table, in CSV and in JUnit, with a recording', async () => {
    const [csv, junit, recordings] = ['grades.csv', 'grades.xml', 'kept'].map((name) => path.join(folder, name));
    const words = [
      '--only',
      'run,1-acceptor',
      '--csv',
      `${csv}`,
      '--junit',
      `${junit}`,
      '--recordings',
      `${recordings}`,
    ];
    const { code, stdout } = await run('grade', ...submissions('bytes', 'ends', 'leaves'), 'package.json', ...words);
    expect(code).toBe(1);
    expect(stdout).toMatch(/^submission +run +1-acceptor +passed$/m);
    expect(stdout).toMatch(/^bytes +WRONG +WRONG +0 of 2$/m);
    expect(stdout).toMatch(/^ends +no start +- +0 of 2$/m);
    expect(stdout).toMatch(/^leaves +ok +WRONG +1 of 2$/m);
    expect(stdout).toContain('which is a Python bytes object. Make your learner print value.decode() instead');
    expect(stdout).toMatch(/a\d failed to start: acceptor.sh ended with code 1 .*No module named 'paxos'/);
    expect(stdout).toMatch(/also: \w\d was stopped, but left processes running: "sleep 600.* the config file's path/);
    expect(stdout).toContain('package.json: expected a folder with scripts such as acceptor.sh, found a file');
    expect(readFileSync(`${csv}`, 'utf8')).toMatch(/^leaves,1,2,passed,wrong,/m);
    expect(readFileSync(`${junit}`, 'utf8')).toMatch(/<testsuite name="leaves" tests="2" failures="1" errors="0">/);
    const kept = path.join(`${recordings}`, 'leaves-1-acceptor.ndjson');
    expect(stdout).toContain(`paxos-tui replay ${kept}`);
    expect(existsSync(path.join(`${recordings}`, 'leaves-run.ndjson'))).toBe(false);
    const checked = await run('check', kept);
    expect(checked.stdout).toMatch(/VIOLATED +needs-quorum/);
  });

describe.skipIf(isShared).concurrent('our own programs pass', () => {
  test(isLong ? 'every test' : 'the test in which the leader dies', async () => {
    const { code, stdout } = await run('grade', ours, ...(isLong ? [] : ['--only', 'leader-dies']));
    expect(stdout).toContain('1 of 1 submission passed every test');
    expect(code).toBe(0);
  });
});

test
  .skipIf(isShared)
  .concurrent('a submission that is a link, or has links, runs as a copy: nothing in it changes', async () => {
    const [real] = submissions('linked') as [string];
    mkdirSync(path.join(real, 'bin'));
    renameSync(path.join(real, 'acceptor.sh'), path.join(real, 'bin', 'acceptor.sh'));
    symlinkSync('bin/acceptor.sh', path.join(real, 'acceptor.sh'));
    writeFileSync(
      path.join(real, 'learner.sh'),
      `#!/bin/sh\ncd "\${0%/*}"\ntouch left\nexec node student.mjs learners "$@"\n`,
    );
    for (const name of ['client.sh', 'bin/acceptor.sh']) chmodSync(path.join(real, name), 0o644);
    const link = path.join(folder, 'Zoë Müller (2)');
    symlinkSync('linked', link);
    const { stdout } = await run('grade', link, '--only', 'run');
    expect(stdout).toMatch(/^Zoë Müller \(2\) +ok +1 of 1$/m);
    expect(stdout).toContain('client.sh and acceptor.sh are not executable, but paxos-tui can still run them');
    expect(existsSync(path.join(real, 'left'))).toBe(false);
    for (const name of ['client.sh', 'bin/acceptor.sh']) expect(statSync(path.join(real, name)).mode & 0o111).toBe(0);
  });
