// Runs the recipes of docs/log/log-pipes.md on files that the test creates. The machine's own logs are never read or written.
import { execFileSync } from 'node:child_process';
import { readFileSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { startChild, type Child } from '../support/child.js';
import { MINICHAIN, shellCommand } from '../support/launcher.js';
import { startRsyslogd } from '../support/log-senders.js';
import { fencesOf } from '../support/manual.js';
import { entriesOf, type NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { needOf } from '../support/programs.js';
import { waitFor } from '../support/wait.js';

const journald = needOf('journalctl', 'systemd-journal-remote');
const rsyslog = needOf('rsyslogd');
const nodes = useNodeProcesses({ BLOCKCHAIN_DIFFICULTY: '0' });
let node: NodeProcess;

const at = (name: string): string => join(nodes.path, name);
const recipe = (part: string): string =>
  fencesOf('docs/log/log-pipes.md').find(({ text }) => text.includes(part))!.text;
const environment = (): NodeJS.ProcessEnv => ({ PATH: `${nodes.path}:${process.env['PATH']}` });
const shell = (script: string): Child => startChild('sh', ['-c', script], { cwd: nodes.path, env: environment() });
const install = (name: string, script: string): void => writeFileSync(at(name), script, { mode: 0o755 });

async function succeed(script: string): Promise<string> {
  const child = shell(script);
  expect(await child.code, child.output).toBe(0);
  return child.output;
}

function postedLines(count: number): Promise<string[]> {
  return waitFor(`${count} entries`, async () => {
    const entries = entriesOf(await node.chain());
    return entries.length >= count && entries.map((data) => (JSON.parse(data) as { line: string }).line);
  });
}

beforeEach(async () => {
  node = await (await nodes.create('pipe')).spawn().ready();
  install('minichain', `#!/bin/sh\nexec ${MINICHAIN} "$@" --url ${node.url}\n`);
});

it('follows a file', async () => {
  writeFileSync(at('app.log'), 'AUDIT one\nnot ours\n');
  shell(recipe('tail -F'));
  await postedLines(1);
  writeFileSync(at('app.log'), 'AUDIT two\n', { flag: 'a' });
  expect(await postedLines(2)).toEqual(['AUDIT one', 'AUDIT two']);
});

describe.skipIf(journald.isMissing)(`journald${journald.note}`, () => {
  let records = 0;
  function log(identifier: string, message: string): void {
    const fields = [
      `__REALTIME_TIMESTAMP=${1_700_000_000_000_000 + ++records}`,
      `__MONOTONIC_TIMESTAMP=${records}`,
      `_BOOT_ID=${'ab'.repeat(16)}`,
      `SYSLOG_IDENTIFIER=${identifier}`,
      `MESSAGE=${message}`,
    ];
    writeFileSync(at('export'), `${fields.join('\n')}\n\n`);
    execFileSync('/lib/systemd/systemd-journal-remote', ['--output', at('test.journal'), at('export')], {
      stdio: 'pipe',
    });
  }

  it('posts each record once, and misses none after a failure or rotation', async () => {
    const script = `journalctl() { command journalctl ${shellCommand('--file', at('test.journal'))} "$@"; }\n${recipe('--cursor-file')}`;
    log('app', 'one');
    log('other', 'not ours');
    expect(await succeed(script)).toContain('1 line posted');
    expect(await succeed(script)).toContain('0 lines posted');
    log('app', 'two');
    expect(await shell(`minichain() { return 1; }\n${script}`).code).toBe(1);
    await succeed(script);
    rmSync(at('test.journal'));
    log('app', 'three');
    await succeed(script);
    const posted = (await postedLines(3)).map((line): unknown => JSON.parse(line));
    expect(posted).toMatchObject([{ MESSAGE: 'one' }, { MESSAGE: 'two' }, { MESSAGE: 'three' }]);
  });
});

describe.skipIf(rsyslog.isMissing)(`rsyslog${rsyslog.note}`, () => {
  it('posts the messages of one program, and loses none when it is stopped during an outage', async () => {
    const launch = `echo $$ > ${shellCommand(at('child.pid'))}\nexec ${shellCommand(at('minichain'))}`;
    install(
      'log-to-minichain',
      recipe('exec minichain submit').replace('exec minichain', () => launch),
    );
    writeFileSync(at('other.log'), 'not ours\n');
    writeFileSync(at('app.log'), 'same\nsame\n');
    const configuration = [
      `global(workDirectory="${nodes.path}" processInternalMessages="on")`,
      'module(load="imfile")',
      ...['other', 'app'].map((name) => `input(type="imfile" file="${at(`${name}.log`)}" tag="${name}:")`),
      recipe('omprog').replace('/usr/local/bin', nodes.path).replace('/var/log', nodes.path),
    ];
    writeFileSync(at('rsyslog.conf'), configuration.join('\n'));
    const start = (): Child => startRsyslogd(at('rsyslog.conf'), at('rsyslog.pid'));
    let daemon = start();
    // AppArmor selects a profile by this path. The check also fails on machines that have no such profile.
    expect(readlinkSync(`/proc/${daemon.process.pid}/exe`)).not.toBe('/usr/sbin/rsyslogd');
    const line: unknown = expect.stringMatching(/^\d{4}-\S+ \S+ app:same$/);
    expect(await postedLines(2)).toEqual([line, line]);
    const stop = async (): Promise<void> => {
      // systemd signals both processes.
      process.kill(Number(readFileSync(at('child.pid'), 'utf8')));
      daemon.process.kill();
      expect(await daemon.code).toBe(0);
    };
    await waitFor('the reply', () => readFileSync(at('minichain-pipe.unsent')).length === 0);
    await node.kill();
    writeFileSync(at('app.log'), 'a\nb\nc\n', { flag: 'a' });
    const log = at('minichain-pipe.log');
    await waitFor('a retry', () => readFileSync(log, 'utf8').includes('trying again'));
    await stop();
    daemon = start();
    await node.spawn().ready();
    expect((await postedLines(5)).slice(2).map((text) => text.split('app:')[1])).toEqual(['a', 'b', 'c']);
    await stop();
  });
});
