import { generateKeyPairSync } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { Tokens, digestOf, type Holder } from './tokens.js';

const TOKEN = 'a1'.repeat(16);
const TYPO = `other ${'b2'.repeat(16)} scope=wirte`;
const LINE = `app ${TOKEN} scope=write`;

/** Returns a function that replaces or deletes the file, and returns what TOKEN may do then. */
function start(text: string, writeToken?: string): (next: string | undefined) => Holder | undefined {
  const directory = temporaryDirectory();
  const path = join(directory, 'tokens.txt');
  const key = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' });
  writeFileSync(join(directory, 'key'), key, { mode: 0o600 });
  writeFileSync(path, text);
  const tokens = new Tokens({ writeToken, writeTokensFile: path }, () => false);
  return (next) => {
    if (next === undefined) rmSync(path);
    else writeFileSync(path, next);
    expect([tokens.poll(), tokens.poll()]).toEqual([false, next !== undefined]);
    return tokens.find(digestOf(TOKEN));
  };
}

it.each([
  ['is unchanged', `${TYPO}\n${LINE}`, 'write'],
  ['was deleted', TYPO, undefined],
  ['became a comment', `${TYPO}\n# ${LINE}`, undefined],
  ['was disabled in another way', `// ${LINE}`, undefined],
  ['was narrowed', `${TYPO}\napp ${TOKEN} scope=read`, 'read'],
  ['was narrowed with a typo', `app ${TOKEN} scope=raed`, undefined],
  ['was repeated with a narrower scope', `${LINE}\napp "${TOKEN}" scope=read`, undefined],
  ['became private', `${TYPO}\napp ${TOKEN} scope=private key=key`, undefined],
  ['was broken before its scope', `app ${TOKEN}\nscope=write`, 'write'],
])('in a file with an error, grants no more than before to a token whose line %s', (_, text, scope) => {
  expect(start(LINE)(text)?.scope).toBe(scope);
});

it('accepts a new token only once the file is correct', () => {
  const edit = start('');
  expect([edit(`${LINE}\n${TYPO}`), edit(LINE)?.scope]).toEqual([undefined, 'write']);
});

it('takes away a signing key while another line has an error', () => {
  expect(start(`${LINE} key=key`)(`${TYPO}\n${LINE}`)).toMatchObject({ scope: 'write', key: undefined });
});

it('does not let an error give http.write_token the scope admin back', () => {
  expect(start(LINE, TOKEN)(`app,${TOKEN},scope=write`)?.scope).toBe('write');
});

it('keeps only http.write_token, with its scope, while the file is missing', () => {
  expect([start(LINE)(undefined), start(LINE, TOKEN)(undefined)?.scope]).toEqual([undefined, 'write']);
});
