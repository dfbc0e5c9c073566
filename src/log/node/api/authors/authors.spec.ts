import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { writeMembers } from '../../../../../test/support/members.js';
import { quickPolls } from '../../../../../test/support/quick-polls.js';
import { startRestApp } from '../../../../../test/support/rest-app.js';
import { testKey } from '../../../../../test/support/signing.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { waitFor } from '../../../../../test/support/wait.js';
import { fingerprintOf, publicKeyLine } from '../../../../consensus/ssh-signature.js';
import { parseConfig } from '../../../../node/base/config/load-config.js';

const keyOf = (name: string): string => publicKeyLine(testKey(name).publicKey);
const item = (name: string, fields: object = {}): object => ({
  key: fingerprintOf(testKey(name).publicKey),
  name,
  validAfter: null,
  validBefore: null,
  isStolen: false,
  ...fields,
});

it('names authors and members, keeps the names while the file is broken, and reloads it', async () => {
  const directory = temporaryDirectory();
  const path = join(directory, 'allowed_signers');
  const lines = [`zoë valid-before="20300101Z" ${keyOf('zoë')}`, `git namespaces="git" ${keyOf('git')}`];
  writeFileSync(path, `\ufeff${lines.join('\r\n')}`, 'utf16le');
  const members = writeMembers(directory, ['acme']);
  const env = { MINICHAIN_NETWORK_NAME: 'members', MINICHAIN_MEMBERS_LIST: members, MINICHAIN_HTTP_NAMES_FILE: path };
  const rest = await startRestApp(env, { clock: quickPolls });
  onTestFinished(() => rest.close());
  const warning = (): string | undefined => rest.health.problems().find((text) => text.startsWith('names:'));
  const authors = [item('zoë', { validBefore: 1_893_456_000 }), item('acme')];
  expect((await rest.get('/authors')).json).toEqual({ authors });

  writeFileSync(path, 'no key');
  expect(await waitFor('a warning', warning)).toContain('line 1');
  expect((await rest.get('/authors')).json).toEqual({ authors });

  writeFileSync(path, `# stolen zoë ${keyOf('zoë')}\n"Acme Ltd" ${keyOf('acme')}\n`);
  await waitFor('the file is reloaded', () => warning() === undefined);
  expect((await rest.get('/authors')).json.authors).toEqual([
    item('acme', { name: 'Acme Ltd' }),
    item('zoë', { isStolen: true }),
  ]);

  for (const file of [path, members]) appendFileSync(file, `\n# Stolen acme ${keyOf('acme')}\n`);
  await waitFor(
    'a warning about each file',
    () => rest.health.problems().filter((text) => text.includes('does not declare a key stolen')).length === 2,
  );
});

it.each(['missing', '.'])('refuses to start with the names file "%s"', (name) => {
  const env = { MINICHAIN_HTTP_NAMES_FILE: join(temporaryDirectory(), name) };
  expect(() => parseConfig({ env })).toThrow(/MINICHAIN_HTTP_NAMES_FILE.*(does not exist|a directory)/);
});
