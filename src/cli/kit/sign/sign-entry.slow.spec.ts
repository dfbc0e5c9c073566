import { execSync } from 'node:child_process';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { needOf } from '../../../../test/support/programs.js';
import { makeKey } from '../../../../test/support/ssh.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { signEntry } from './sign-entry.js';

const need = needOf('ssh-keygen');

describe.skipIf(need.isMissing)(`a key with a passphrase${need.note}`, () => {
  it.each([
    ['CRLF', '', (text: string) => text.replaceAll('\n', '\r\n')],
    ['CRLF', '.pub', (text: string) => text.replaceAll('\n', '\r\n')],
    ['last line break', '', (text: string) => text.trimEnd()],
    ['stray spaces', '', (text: string) => `\n${text.replaceAll('\n', ' \n')}`],
  ])('signs, at the latest after the advice about %s%s is followed', async (fault, suffix, damage) => {
    const directory = temporaryDirectory();
    const made = makeKey(directory, 'ed25519', 'some words');
    const key = join(directory, "pat's key");
    for (const ending of ['', '.pub']) renameSync(made + ending, key + ending);
    writeFileSync(key, damage(readFileSync(key, 'utf8')));
    const askpass = join(directory, 'askpass');
    writeFileSync(askpass, '#!/bin/sh\necho some words\n', { mode: 0o700 });
    const env = { PATH: process.env['PATH'] ?? '', SSH_ASKPASS: askpass, SSH_ASKPASS_REQUIRE: 'force' };
    const sign = (): Promise<string> => signEntry('hello', key + suffix, 'ab'.repeat(32), env);

    const signature = await sign().catch(({ message }: Error) => {
      expect(message).toContain(fault);
      execSync(message.split('\n').at(-1)!);
      return sign();
    });
    expect(signature).toContain('BEGIN SSH SIGNATURE');
  });
});
