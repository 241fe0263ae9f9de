/** The discovery file, by which nodes find their dashboard. It belongs to the dashboard that wrote it last. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { removeStaleDiscoveryFiles, writeDiscoveryFile } from '../../src/standalone/standalone-session.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { findRunningHub, discoveryFilesOf, prepareDiscoveryFolder } from '../../src/schema/discovery-file.js';

const cluster = '0123456789abcdef';
const meeting = { url: 'ws://127.0.0.1:1/?view=x', controlToken: 'x', pid: process.pid, startedAtMs: 0 };
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  vi.stubEnv('XDG_RUNTIME_DIR', folder);
  prepareDiscoveryFolder();
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

test('a second dashboard gets no discovery file, and the first file keeps the highest incarnation of a node', () => {
  const file = writeDiscoveryFile(cluster, meeting);
  expect(writeDiscoveryFile(cluster, { ...meeting, startedAtMs: 1 })).toBeNull();
  file?.recordNodeStart(nodeId(0), 3);
  file?.recordNodeStart(nodeId(0), 2);
  expect(findRunningHub(cluster)).toEqual({ ...meeting, starts: { 0: 3 } });
  file?.remove();
  expect(findRunningHub(cluster)).toBeNull();
});

test('a dashboard does not change or remove a file that another one overwrote, unless it is stale', () => {
  const file = writeDiscoveryFile(cluster, meeting);
  const [{ path }] = discoveryFilesOf(cluster);
  const others = JSON.stringify({ ...meeting, startedAtMs: 2 });
  writeFileSync(path, others);
  file?.recordNodeStart(nodeId(0), 1);
  file?.remove();
  expect(readFileSync(path, 'utf8')).toBe(others);
  removeStaleDiscoveryFiles(cluster, () => false);
  expect(readFileSync(path, 'utf8')).toBe(others);
  removeStaleDiscoveryFiles(cluster, () => true);
  expect(findRunningHub(cluster)).toBeNull();
});
