import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  closeSync,
  constants,
  existsSync,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readdirSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { CliError } from '../exit.js';
import { checkOut, regularTarget, unwritable, writeOut } from './out-file.js';

let directory: string;
const at = (name: string): string => join(directory, name);

beforeEach(() => {
  directory = temporaryDirectory();
});

const NOBODY = 65_534;

/** Runs `run` without root privileges, because root bypasses file permissions. */
function asUnprivilegedUser(run: () => void): void {
  if (process.getuid!() !== 0) return run();
  for (const name of ['.', ...readdirSync(directory)]) chownSync(at(name), NOBODY, NOBODY);
  process.seteuid!(NOBODY);
  try {
    run();
  } finally {
    process.seteuid!(0);
  }
}

describe('writeOut', () => {
  it('replaces a file and keeps its permissions and its owner', () => {
    writeFileSync(at('proof'), 'old');
    chmodSync(at('proof'), 0o640);
    const { uid, gid } = statSync(at('proof'));
    writeOut(at('proof'), 'new');
    expect(readFileSync(at('proof'), 'utf8')).toBe('new');
    expect(statSync(at('proof'))).toMatchObject({ uid, gid, mode: 0o100640 });
    expect(readdirSync(directory)).toEqual(['proof']);
  });

  it('follows symbolic links, even if the target does not exist yet', () => {
    mkdirSync(at('folder'));
    symlinkSync('folder/target', at('link'));
    symlinkSync('link', at('second'));
    for (const content of ['first', 'second']) {
      writeOut(at('second'), content);
      expect(readFileSync(at('folder/target'), 'utf8')).toBe(content);
    }
    expect([lstatSync(at('link')).isSymbolicLink(), lstatSync(at('second')).isSymbolicLink()]).toEqual([true, true]);
  });

  it('writes into a pipe', () => {
    execFileSync('mkfifo', [at('pipe')]);
    // A blocking open would wait for the writer, which runs in this same thread.
    const reader = openSync(at('pipe'), constants.O_RDONLY | constants.O_NONBLOCK);
    writeOut(at('pipe'), 'through');
    const received = readFileSync(reader, 'utf8');
    closeSync(reader);
    expect(received).toBe('through');
    expect(lstatSync(at('pipe')).isFIFO()).toBe(true);
  });

  it('does not replace a device', () => {
    writeOut('/dev/null', 'gone');
    expect(statSync('/dev/null').isCharacterDevice()).toBe(true);
  });

  it('appends to an open file descriptor', async () => {
    writeFileSync(at('log'), 'before ');
    const file = openSync(at('log'), 'a');
    writeOut(`/dev/fd/${file}`, 'after');
    closeSync(file);
    expect(await readFile(at('log'), 'utf8')).toBe('before after');
  });

  it('accepts a name of the maximum length', () => {
    writeOut(at('x'.repeat(255)), 'content');
    expect(readdirSync(directory)).toEqual(['x'.repeat(255)]);
  });
});

describe.each([
  ['writeOut', (path: string) => writeOut(path, 'new')],
  ['checkOut', checkOut],
])('%s with an unwritable path', (_, write) => {
  const refusal = (path: string): string => {
    const before = readdirSync(directory);
    try {
      write(path);
    } catch (error) {
      expect(error).toBeInstanceOf(CliError);
      expect(readdirSync(directory)).toEqual(before);
      return (error as CliError).message;
    }
    return 'written';
  };

  it.each([
    ['a name that is too long', () => at('x'.repeat(256)), 'its name is too long: choose a shorter one'],
    ['a directory', () => directory, 'it is a directory: give the name of a file in it'],
    ['a missing directory', () => at('none/proof'), 'there is no such directory'],
    ['a path through a file', () => join(process.execPath, 'proof'), 'a part of its path is not a directory'],
  ])('rejects %s and changes nothing', (_case, path, reason) => {
    expect(refusal(path())).toBe(`cannot write ${path()}: ${reason}`);
  });

  it('rejects a symbolic link loop', () => {
    symlinkSync('b', at('a'));
    symlinkSync('a', at('b'));
    expect(refusal(at('a'))).toContain('its symbolic links form a loop');
  });

  it('rejects a read-only directory and a read-only file', () => {
    mkdirSync(at('closed'), { mode: 0o500 });
    writeFileSync(at('kept'), 'old', { mode: 0o400 });
    asUnprivilegedUser(() => {
      expect(refusal(at('closed/proof'))).toContain('this user may not write there');
      // access(2) checks the real user id, and this test changes only the effective one. Skip the assertion if the real
      // user is root.
      if (process.getuid!() !== 0) expect(refusal(at('kept'))).toContain('this user may not write there');
    });
    expect(readFileSync(at('kept'), 'utf8')).toBe('old');
  });
});

it('checkOut leaves nothing behind', () => {
  writeFileSync(at('old'), 'old');
  for (const name of ['old', 'new']) checkOut(at(name));
  expect(readdirSync(directory)).toEqual(['old']);
  expect(existsSync(at('new'))).toBe(false);
});

it('regularTarget follows links, and rejects pipes and devices', () => {
  symlinkSync('target', at('link'));
  expect(regularTarget(at('link'))).toBe(join(directory, 'target'));
  for (const path of ['/dev/null', '-']) {
    expect(() => regularTarget(path)).toThrow(`${path} is a pipe or a device: name a file`);
  }
});

it.each(['ENOSPC', 'SQLITE_FULL'])('unwritable explains %s as a full disk', (code) => {
  expect(unwritable('data', { code }).message).toBe('cannot write data: no space is left there');
});
