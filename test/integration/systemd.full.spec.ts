import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { SystemdMachine, needOfSystemd } from '../support/systemd-machine.js';
import { waitFor } from '../support/wait.js';

const { isMissing, note } = needOfSystemd();
const CONFIG = '/etc/minichain/node.toml';
const DATA = '/var/lib/minichain/data';
const OPEN_TO_OTHERS = '[node]\nhttp_host = "0.0.0.0"\np2p_host = "0.0.0.0"';

describe.skipIf(isMissing)(`the service of deploy/systemd, run by systemd${note}`, () => {
  let machine: SystemdMachine;

  beforeEach(async () => {
    machine = await SystemdMachine.boot();
    machine.write('/etc/systemd/system/minichain.service', readFileSync('deploy/systemd/minichain.service', 'utf8'));
    machine.write(CONFIG, readFileSync('deploy/systemd/node.toml', 'utf8').replace('[node]', OPEN_TO_OTHERS));
  });
  afterEach(() => machine.end());

  const ok = async (...command: string[]): Promise<string> => {
    const [program, ...args] = command;
    const { code, out, err } = await (program === 'minichain'
      ? machine.minichain(...args)
      : machine.run(program!, ...args));
    // On a busy machine, reindex takes long enough to report its progress.
    expect([command, code, err.replaceAll(/^.*reindex: \w+ \d.*\n/gm, '')]).toEqual([command, 0, '']);
    return out;
  };
  const property = async (name: string): Promise<string> =>
    (await ok('systemctl', 'show', '--value', '-p', name, 'minichain')).trim();
  const start = async (): Promise<void> => {
    await machine.run('systemctl', 'start', 'minichain');
    const isUp = waitFor('the node responds', async () => (await machine.minichain('status')).code === 0, 60_000);
    await isUp.catch(async () =>
      expect((await machine.run('journalctl', '-u', 'minichain', '-o', 'cat')).out).toBe(''),
    );
  };
  const search = async (text: string): Promise<string> => (await machine.minichain('search', text)).out;

  it.each([
    ['with the unchanged unit', ''],
    ['when even listing the network interfaces is forbidden', 'AF_INET AF_INET6 AF_UNIX'],
  ])('listens on all interfaces, mines and stops cleanly %s', async (_, families) => {
    // The empty assignment resets the unit's list of allowed families.
    const allowed = ['', families].map((list) => `RestrictAddressFamilies=${list}\n`).join('');
    if (families !== '') machine.write('/etc/systemd/system/minichain.service.d/sockets.conf', `[Service]\n${allowed}`);
    await ok('systemctl', 'daemon-reload');
    expect(await ok('systemd-analyze', 'verify', 'minichain.service')).toBe('');
    await start();
    await ok('minichain', 'submit', 'an entry');
    await waitFor('the entry is in a block', async () => /^entry +\d/m.test(await search('an entry')), 60_000);
    expect(await property('NRestarts')).toBe('0');
    await ok('systemctl', 'stop', 'minichain');
    expect([await property('Result'), await property('ExecMainStatus')]).toEqual(['success', '0']);
  });

  it("lets root back up, restore and reindex from any directory, and the node's user still owns the data", async () => {
    await start();
    await ok('minichain', 'submit', 'an entry');
    const backup = await ok('minichain', 'backup', 'node.backup', '--config', CONFIG);
    expect(backup).toContain(`Backed up ${DATA} to node.backup`);
    await ok('systemctl', 'stop', 'minichain');
    await ok('rm', '-r', DATA);
    const restored = await ok('minichain', 'restore', 'node.backup', '--config', CONFIG);
    expect(restored).toContain(`Restored ${DATA} from node.backup`);
    await start();
    expect(await search('an entry')).toMatch(/^entry /m);
    await ok('systemctl', 'stop', 'minichain');
    expect(await ok('minichain', 'reindex', '--config', CONFIG)).toContain(`Reindexed ${DATA}`);
    await start();
    expect(await search('an entry')).toMatch(/^entry /m);
    expect(await ok('find', DATA, '!', '-user', 'minichain')).toBe('');
    expect(await property('NRestarts')).toBe('0');
  });
});
