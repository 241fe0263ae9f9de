/**
 * `paxos-tui sim --shrink` on a failing seed. The real protocol code never fails, so the test runs a broken version,
 * without a child process.
 */
// @module-tag slow
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { printShrunk } from '../../src/cli/prove/shrink.js';
import { createMachine } from '../../src/protocols/machines.js';
import { replayScenario } from '../../src/sim/scenario/replay.js';
import { presetNamed } from '../sim/judged.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

type Wishes = { readonly out?: string; readonly json?: true };

async function shrunk(wishes: Wishes): Promise<{ readonly code: number; readonly stdout: string }> {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const warn = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const preset = { ...(await presetNamed('duel')), quirks: ['promises-any-ballot'] as const };
  const code = printShrunk(preset, { seed: 1, mode: 'swarm', ...wishes });
  const stdout = write.mock.calls.map(([text]) => String(text)).join('');
  const stderr = warn.mock.calls.map(([text]) => String(text)).join('');
  write.mockRestore();
  warn.mockRestore();
  expect(stderr).toContain('broken on purpose: promises-any-ballot');
  return { code, stdout };
}

test('--shrink prints the size before and after, then a scenario with its verdict', async () => {
  const { code, stdout } = await shrunk({});
  expect(code).toBe(1);
  const [headline = '', blank, ...scenario] = stdout.split('\n');
  const sizes =
    /^seed 1: agreement violated; run shortened from (3,\d{3} events on 8 nodes) to (\d+ events on \d nodes)$/.exec(
      headline,
    );
  expect(blank).toBe('');
  expect(scenario[0]).toBe('# agreement is violated: two different values, y and x, are chosen in decree 0.');
  const [about = ''] = scenario.join('\n').split('\ncluster ');
  expect(about.replaceAll('\n# ', ' ')).toContain(
    ' This is a shortened run of the preset "duel" under random faults (seed 1). ' +
      'The nodes have the bug "promises-any-ballot". ' +
      `The original run had ${sizes?.[1]}. The shortened run has ${sizes?.[2]}.`,
  );
  const replay = replayScenario(scenario.join('\n'), createMachine);
  expect(replay).toMatchObject({ ok: true, text: scenario.join('\n') });
});

test('--out writes the scenario to a file, and --json includes it in one object', async () => {
  const out = path.join(folder, 'shrunk.txt');
  expect(await shrunk({ out })).toMatchObject({
    code: 1,
    stdout: expect.stringContaining(`saved in ${out}; to replay it`),
  });
  const { stdout } = await shrunk({ json: true });
  expect(JSON.parse(stdout)).toMatchObject({
    preset: 'duel',
    seed: 1,
    property: 'agreement',
    before: { nodes: 8 },
    scenario: readFileSync(out, 'utf8'),
  });
});
