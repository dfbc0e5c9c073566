import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { run } from '../support/cli-rig.js';
import { needOf } from '../support/programs.js';
import { removableDirectory } from '../support/removable-directory.js';
import { startRestApp, type RestApp } from '../support/rest-app.js';
import { TimeServers } from '../support/time-servers.js';

const library = needOf('python3-opentimestamps');
const execute = promisify(execFile);

/** Runs the OpenTimestamps helper with the system's Python, the only one that sees Debian's packages. */
async function ots(...args: string[]): Promise<string> {
  return (await execute('/usr/bin/python3', ['test/support/anchored-ots.py', ...args])).stdout.trim();
}

describe.skipIf(library.isMissing)(`anchored files, checked by python3-opentimestamps${library.note}`, () => {
  const directory = removableDirectory();
  const contract = `${directory.path}/contract.pdf`;
  let time: TimeServers;
  let rest: RestApp;
  let url: string;

  beforeAll(async () => {
    time = await TimeServers.start();
    rest = await startRestApp({
      MINICHAIN_ANCHOR_CALENDARS: time.calendars.join(),
      MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'true',
    });
    url = `http://127.0.0.1:${rest.port}`;
    writeFileSync(contract, 'I owe you 4 coins.');
  });

  afterAll(async () => {
    time.close();
    await rest.close();
    directory.remove();
  });

  it('`ots upgrade` completes the proof from `minichain stamp --anchor`, which then verifies against Bitcoin', async () => {
    const stamp = ['stamp', contract, '--anchor', '--url', url];
    const proof = `${contract}.ots`;
    expect(await run(stamp)).toMatchObject({
      code: 0,
      out: expect.stringMatching(/It waits for Bitcoin at .*ots upgrade/),
    });
    const pending = readFileSync(proof);
    expect(await run(['verify', proof])).toMatchObject({
      code: 2,
      err: expect.stringContaining('`ots verify` checks it against Bitcoin alone'),
    });
    await expect(ots('upgrade', proof)).rejects.toThrow('Pending confirmation');
    await expect(ots('verify', time.rpc, contract, proof)).rejects.toThrow('no block is named');

    const height = time.confirm();
    await ots('upgrade', proof);
    const upgraded = readFileSync(proof);
    expect(upgraded.length).toBeGreaterThan(pending.length);
    expect(await run(['verify', proof, '--headers', url])).toMatchObject({
      code: 0,
      out: expect.stringContaining(
        `It is in Bitcoin block ${height.toLocaleString('en-US')}, according to the calendar: check it with \`ots verify\``,
      ),
    });
    // The node does not know about the Bitcoin confirmation yet.
    expect(await run(stamp)).toMatchObject({ code: 0, out: expect.stringContaining('check it with `ots verify') });
    expect(readFileSync(proof)).toEqual(upgraded);

    expect(await run(['anchor', '--url', url])).toMatchObject({
      code: 0,
      out: expect.stringContaining('in Bitcoin block'),
    });
    expect(await run(stamp)).toMatchObject({ code: 0 });
    expect(await ots('verify', time.rpc, contract, proof)).toBe(`${height} 0`);
  });

  it('the proof of an entry verifies in a chain of over a thousand blocks', async () => {
    const { id } = (await rest.post('/blocks', { data: 'Hello' })).json as { id: string };
    await rest.post('/mine', { blocks: 1_000 });
    await rest.post('/mine', { blocks: 300 });
    const entry = `${directory.path}/entry.bin`;
    writeFileSync(entry, Buffer.from(await (await fetch(`${url}/transactions/${id}?format=raw`)).arrayBuffer()));
    expect(await run(['anchor', '--url', url])).toMatchObject({ code: 0, out: expect.stringContaining('waits for') });
    const height = time.confirm();
    expect(await run(['anchor', '--url', url])).toMatchObject({ code: 0 });
    const get = ['proof', id, '--format', 'ots', '--anchor', '--out', `${entry}.ots`, '--url', url];
    expect(await run(get)).toMatchObject({ code: 0 });
    expect(await ots('verify', time.rpc, entry, `${entry}.ots`)).toBe(`${height} 0`);
  });

  it('stamping fails and posts nothing if the node has no calendars', async () => {
    const other = await startRestApp();
    try {
      const { code, err } = await run(['stamp', contract, '--anchor', '--url', `http://127.0.0.1:${other.port}`]);
      expect([code, err]).toEqual([1, expect.stringContaining('set anchor.calendars')]);
      expect((await other.get('/mempool')).json.transactions).toBe(0);
    } finally {
      await other.close();
    }
  });
});
