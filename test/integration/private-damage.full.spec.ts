import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { PRIVATE_FILE_NAME } from '../../src/log/common/records/private-record.js';
import { MemberNetwork } from '../bench/contenders/member-network.js';
import { run } from '../support/cli-rig.js';
import { privateSender } from '../support/private-sender.js';
import { removableDirectory } from '../support/removable-directory.js';

const directory = removableDirectory();
const [original, folder, proof] = ['private', 'copy', 'proof.zip'].map((name) => join(directory.path, name)) as [
  string,
  string,
  string,
];
let network: MemberNetwork;
let file: string;

const edit = (change: (text: string) => string): void => writeFileSync(file, change(readFileSync(file, 'utf8')));
const history = (...more: string[]) =>
  run(['history', 'app', '--join', '--private', folder, '--url', network.nodes[0]!.url, ...more]);
const disclose = () => run(['disclose', proof, '--private', folder]);
const checkData = (...more: string[]) =>
  run(['check-data', ...more], {
    env: {
      MINICHAIN_NODE_NODE_ID: 'a',
      MINICHAIN_NODE_DATA_DIR: network.nodes[0]!.dataDir,
      MINICHAIN_NODE_PRIVATE_DIR: folder,
    },
  });

/** Everything that the three commands print. */
async function reports(): Promise<string[]> {
  return [await history(), await disclose(), await checkData()].map(({ out, err }) => `${out}${err}`);
}

beforeAll(async () => {
  const settings = { BLOCKCHAIN_DIFFICULTY: '0', BLOCKCHAIN_FAST_BLOCKS: 'true' };
  network = await MemberNetwork.start(directory.path, { settings });
  const post = await privateSender(network, directory.path);
  for (const text of ['login', 'refund 9000', 'logout']) await post('/ingest/app', text);
  await network.idle();
  await run(['history', 'app', '--prove', proof, '--url', network.nodes[1]!.url]);
}, 120_000);

beforeEach(() => {
  rmSync(folder, { recursive: true, force: true });
  cpSync(original, folder, { recursive: true });
  const files = readdirSync(folder)
    .filter((name) => PRIVATE_FILE_NAME.test(name))
    .map((name) => join(folder, name));
  file = files.find((path) => readFileSync(path, 'utf8').includes('refund'))!;
});

afterAll(async () => {
  await network.stop();
  directory.remove();
});

it.each([
  ['a changed text', 'refund 1000"}', 'fits no entry'],
  ['a cut line', 'ref', 'is unreadable'],
])('%s is named by history, disclose and check-data, and is not called erased', async (_name, replacement, problem) => {
  edit((text) => text.replace('refund 9000"}', replacement));
  for (const report of await reports()) {
    expect(report).toContain(`line 2 of ${file} ${problem}`);
    expect(report).not.toContain('erased');
  }
  const { code, out } = await checkData('--json');
  expect([code, JSON.parse(out).privateRecords.changed]).toMatchObject([1, { count: 1, first: [{ file, line: 2 }] }]);
});

it('an erasure is no damage, even in a listing that leaves other records out', async () => {
  await run(['erase', '--private', folder, '--containing', 'login', '--yes']);
  for (const report of await reports()) expect(report).not.toContain('line 2');
  expect((await history('--limit', '1')).err).toContain('erased, or stored elsewhere');
  expect((await checkData()).code).toBe(0);
});

it("a crash's line without an entry is no damage while every record has its text", async () => {
  edit((text) => text + text.split('\n')[0]!.replace(/"salt":"\w+"/, `"salt":"${'0'.repeat(32)}"`) + '\n');
  for (const report of await reports()) expect(report).not.toContain('fits no entry');
  expect((await checkData()).code).toBe(0);
});

it('a compressed day is named', async () => {
  writeFileSync(`${file}.gz`, 'compressed');
  edit((text) => text.replace(/^.*\n/, ''));
  for (const report of await reports()) {
    expect(report).toContain(`skipped ${file}.gz`);
    expect(report).not.toContain('erased');
  }
});
