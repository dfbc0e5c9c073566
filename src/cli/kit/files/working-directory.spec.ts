import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { run } from '../../../../test/support/cli-rig.js';
import { signedHistory, writeHistoryFolder } from '../../../../test/support/history-proof.js';
import { versionsOf } from '../../../../test/support/member-versions.js';
import { linux } from '../../../../test/support/programs.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { proofSignedAt } from '../../../../test/support/tlog.js';
import { writeExport } from '../../../log/consensus/membership/export.js';
import { writeNewFolder } from '../../../log/cli/files/new-folder.js';
import { makeOutDirectory, writeOut } from './out-file.js';

describe.skipIf(linux.isMissing)(`in a working directory whose name is not UTF-8${linux.note}`, () => {
  beforeEach(() => {
    const parent = temporaryDirectory();
    const latin1 = Buffer.concat([Buffer.from(`${parent}/`), Buffer.from('März', 'latin1')]);
    mkdirSync(latin1);
    // chdir takes only strings.
    symlinkSync(latin1, join(parent, 'link'));
    const before = process.cwd();
    process.chdir(join(parent, 'link'));
    onTestFinished(() => process.chdir(before));
  });

  it('files and folders can be written', async () => {
    makeOutDirectory('a/b');
    writeOut('a/b/file', 'one');
    await writeNewFolder('a/new', (add) => add('file', 'two'));
    expect(['a/b/file', 'a/new/file'].map((path) => readFileSync(path, 'utf8'))).toEqual(['one', 'two']);
  });

  it('verify checks documents and histories', async () => {
    writeFileSync('members.txt', writeExport(versionsOf([['acme', 'bolt', 'corp']])));
    writeFileSync('a.txt', 'balance');
    writeFileSync('a.txt.tlog-proof', proofSignedAt({ acme: 3_000, bolt: 3_000 }, 'balance'));
    expect((await run(['verify', '.', '--members', 'members.txt'])).code).toBe(0);
    writeHistoryFolder('proof', signedHistory(['acme', 'bolt']));
    for (const path of ['proof', 'proof/statement.json']) {
      expect((await run(['verify', path, '--members', 'members.txt'])).code).toBe(0);
    }
  });
});
