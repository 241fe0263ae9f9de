/** The file with the secret key that all hosts of a cluster share. */
import { randomBytes } from 'node:crypto';
import { statSync, writeFileSync } from 'node:fs';
import { fileBytesMax, readUserFile } from '../../system/user-file.js';
import { ownCommand } from '../../system/own-command.js';
import { shellQuoted } from '../../views/words/words.js';

const keyBytes = 32;

/** Writes a new key that only its owner can read. Throws if the file exists or cannot be written. */
export function writeKeyFile(file: string): void {
  writeFileSync(file, `${randomBytes(keyBytes).toString('hex')}\n`, { flag: 'wx', mode: 0o600 });
}

type KeyResult = { readonly ok: true; readonly key: Buffer } | { readonly ok: false; readonly reason: string };

export function readKeyFile(file: string): KeyResult {
  const read = readUserFile(file, fileBytesMax.key);
  if (!read.ok) {
    const advice = read.isAbsent ? `; create it with "${ownCommand} key FILE"` : '';
    return { ok: false, reason: `--key ${file}: ${read.reason}${advice}` };
  }
  const text = read.text.trim();
  if (!new RegExp(`^[0-9a-f]{${2 * keyBytes}}$`, 'i').test(text)) {
    const expected = `expected the ${2 * keyBytes} hexadecimal digits that "paxos-tui key FILE" writes`;
    const isCut = /^[0-9a-f]+$/i.test(text) && text.length < 2 * keyBytes;
    const found =
      text === ''
        ? 'an empty file'
        : isCut
          ? `only ${text.length} ${text.length === 1 ? 'digit' : 'digits'}. Copy the original key file again`
          : 'other text';
    return { ok: false, reason: `--key ${file}: ${expected}, found ${found}` };
  }
  const { mode } = statSync(file);
  if ((mode & 0o077) !== 0) {
    return {
      ok: false,
      reason:
        `--key ${file}: other users can read this secret key; ` + `to fix this, run: chmod 600 ${shellQuoted([file])}`,
    };
  }
  return { ok: true, key: Buffer.from(text, 'hex') };
}
