import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { SimNetwork } from '../../../../../test/support/sim-network.js';
import { DATABASE } from '../../../../node/base/common/injection-keys.js';
import { openStoredText } from '../../../../node/base/storage/stored-text.js';
import { VERSIONS_FILE } from './version-keeper.js';

it('a lost or stale copy of the list versions is written again, also after a failed attempt', async () => {
  const net = new SimNetwork({ settings: { NETWORK_NAME: 'members' } });
  onTestFinished(() => net.close());
  await net.addMembers(['acme']);
  await net.inVersion(1);
  const file = join(net.memberFolderOf('acme'), VERSIONS_FILE);
  const current = readFileSync(file, 'utf8');
  const stale = JSON.stringify({ versions: [], commits: {} });
  const stored = () => openStoredText(net.node('acme').app.get(DATABASE), 'member_history');

  for (const spoil of [() => rmSync(file), () => writeFileSync(file, stale), () => stored().save(stale, 'now')]) {
    spoil();
    await net.stop('acme');
    await net.restart('acme');
    expect([readFileSync(file, 'utf8'), stored().load()]).toEqual([current, current]);
  }

  mkdirSync(`${file}.new`);
  rmSync(file);
  await net.post('acme', 'an entry');
  await net.final();
  await net.pass(5_000);
  expect(existsSync(file)).toBe(false);
  rmSync(`${file}.new`, { recursive: true });
  await net.until('the file is back', () => existsSync(file));
});
