import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { filesBelow } from '../../src/cli/kit/files/files.js';
import { readPrivateLine } from '../../src/log/common/records/private-record.js';
import { MemberNetwork } from '../bench/contenders/member-network.js';
import { startChild } from '../support/child.js';
import { run } from '../support/cli-rig.js';
import { MINICHAIN } from '../support/launcher.js';
import { fencesOf } from '../support/manual.js';
import { privateSender } from '../support/private-sender.js';
import { needOf } from '../support/programs.js';
import { storedLine, storedName } from '../support/stored-lines.js';
import { temporaryDirectory } from '../support/temp-dir.js';

const curl = needOf('curl');
const [ADA, BOB] = ['MARKER-ada', 'MARKER-bob'];

it('keeps private records on one of three members through a kill, discloses them, and erases every trace', async () => {
  const [directory, auditor] = [temporaryDirectory(), temporaryDirectory()];
  const settings = { BLOCKCHAIN_DIFFICULTY: '0', BLOCKCHAIN_FAST_BLOCKS: 'true', NODE_LOG_LEVEL: 'debug' };
  const network = await MemberNetwork.start(directory, { settings });
  onTestFinished(() => network.stop());
  const [owner, partner] = [network.nodes[0]!, network.nodes[1]!];
  const folder = join(directory, 'private');
  const post = await privateSender(network, directory);
  const send = async (text: string) => expect((await post('/ingest/app', text)).status).toBe(200);

  const texts = [`login of ${ADA}`, JSON.stringify({ key: ADA }), `login of ${BOB}`];
  for (const text of texts) await send(text);
  const resource = { attributes: [{ key: 'service.name', value: { stringValue: ADA } }] };
  const logs = JSON.stringify({
    resourceLogs: [{ resource, scopeLogs: [{ logRecords: [{ body: { stringValue: ADA } }] }] }],
  });
  const refused = await post('/v1/logs/app', logs.slice(0, -1), 'application/json');
  expect(refused).toEqual({ status: 400, text: expect.not.stringContaining(ADA) });
  expect(await post('/v1/logs/app', logs, 'application/json')).toMatchObject({ status: 200 });
  await owner.kill('SIGKILL');
  await network.restart(owner, {});
  await send(`logout of ${ADA}`);
  await network.idle();

  const proof = join(auditor, 'proof.zip');
  expect(await run(['history', 'app', '--prove', proof, '--url', partner.url])).toMatchObject({ code: 0 });
  const verify = (...args: string[]) => run(['verify', proof, '--members', join(directory, 'members.txt'), ...args]);
  const audit = async () => {
    const { out } = await run(['disclose', proof, '--private', folder]);
    writeFileSync(join(auditor, 'lines'), out);
    const records = out
      .trimEnd()
      .split('\n')
      .map((line) => readPrivateLine(line)!);
    return { records, ...(await verify('--private', join(auditor, 'lines'))) };
  };
  const full = await audit();
  expect(full).toMatchObject({ code: 0, records: { length: 5 } });
  expect(full.records.slice(0, 3).map(({ text }) => text)).toEqual(texts);
  const backup = ['backup', join(directory, 'backup'), '--data-dir', owner.dataDir, '--without-private'];
  expect(await run(backup)).toMatchObject({ code: 0 });

  const erased = await run(['erase', '--private', folder, '--containing', ADA, '--yes']);
  expect(erased).toMatchObject({ code: 0, err: 'Erased 4 of 5 records.\n' });
  expect(await audit()).toMatchObject({ code: 6, out: expect.stringContaining('4 not disclosed') });
  expect(await verify()).toMatchObject({ code: 0 });

  // The node still appends to the file in which a line was erased.
  await send(`logout of ${BOB}`);
  await network.idle();
  const { out } = await run(['history', 'app', '--join', '--private', folder, '--url', owner.url]);
  expect(out.match(/MARKER-\w+/g)).toEqual([BOB, BOB]);
  await network.stop();

  const contents = [
    ...filesBelow(directory).map((file) => ({ place: dirname(file), bytes: readFileSync(file) })),
    ...network.nodes.map(({ nodeId, output }) => ({ place: `log of ${nodeId}`, bytes: Buffer.from(output) })),
  ];
  const placesOf = (trace: string | Buffer) => [
    ...new Set(contents.filter(({ bytes }) => bytes.includes(trace)).map(({ place }) => place)),
  ];
  expect([placesOf(ADA), placesOf(BOB)]).toEqual([[], [folder]]);
  for (const { text, salt, hash } of full.records.filter((record) => record.text.includes(ADA))) {
    expect(placesOf(hash)).toEqual(expect.arrayContaining(network.nodes.map(({ dataDir }) => dataDir)));
    const unsalted = createHash('sha256').update(text).digest('hex');
    expect([salt, unsalted].flatMap((hex) => [hex, Buffer.from(hex, 'hex')]).flatMap(placesOf)).toEqual([]);
  }
});

it.skipIf(curl.isMissing)(
  `the commands in the manual write, disclose, erase and expire records${curl.note}`,
  async () => {
    const directory = join(temporaryDirectory(), 'Meine Projekte');
    const network = await MemberNetwork.start(directory);
    onTestFinished(() => network.stop());
    const owner = network.nodes[0]!;
    const at = (name: string): string => join(directory, name);
    const shell = async (...lines: string[]): Promise<string> => {
      const script = [`minichain() { ${MINICHAIN} "$@"; }`, ...lines].join('\n').replace('localhost:8091', owner.url);
      const child = startChild('sh', ['-ec', script], {
        cwd: directory,
        env: { PATH: process.env['PATH'], MINICHAIN_URL: owner.url },
      });
      expect(await child.code, child.output).toBe(0);
      return child.output;
    };
    const [setUp, write, ...rest] = fencesOf('docs/log/private-records.md').map(({ text }) => text);
    await shell(setUp!, 'echo "$token" > sender', 'minichain token add officer --scope write > officer');
    await network.restart(owner, { NODE_PRIVATE_DIR: at('private'), HTTP_WRITE_TOKENS_FILE: at('tokens.txt') });
    await shell('token=$(cat sender)', write!);
    await network.idle();
    const [expired, retained] = [92, 89].map((days) => {
      const file = at(`private/${storedName(new Date(Date.now() - days * 86_400_000).toISOString().slice(0, 10))}`);
      writeFileSync(file, `${storedLine('old')}\n`);
      return file;
    });
    const output = await shell('export MINICHAIN_TOKEN=$(cat officer)', ...rest);
    expect(output).toMatch(/1 disclosed and unchanged[^]*Erased 1 of 3 records[^]*Erased 1 of 2 records/);
    expect([existsSync(expired!), readFileSync(retained!, 'utf8')]).toEqual([false, expect.stringContaining('"old"')]);
    expect(output).toContain(`${readFileSync(at('erased.txt'), 'utf8').trim()}  -`);
  },
);
