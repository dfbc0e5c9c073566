import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { sha256d } from '../../src/consensus/hash.js';
import { ASSIGNMENTS, handoutOf } from '../../src/playground/assignments/catalogue.js';
import { writeLine } from '../../src/playground/own-node/lines.js';
import type { Event } from '../../src/playground/own-node/messages.js';
import { need, needOf } from '../support/programs.js';
import { removableDirectory } from '../support/removable-directory.js';

/** Its bytes are above 7f, which is negative in Java. */
const RAW = '0080fffe9c01';
const tip = { length: 1, hash: '00'.repeat(32), chain_work: '0100' };
const settings = { name: 'ada', now: 1, genesis: RAW, retarget_interval: 0, target_spacing: 10 };
const EVENTS: Event[] = [
  { kind: 'start', body: { ...settings, addresses: [] } },
  { kind: 'tick', body: { now: 4_000_000_000, mine: true } },
  { kind: 'get_blocks', peer: 'bob', id: 3, body: { hashes: ['aa', 'bb'] } },
  { kind: 'peers', peer: 'bob', inReplyTo: 1, body: { peers: [{ address: 'a:1' }, { address: 'b:2' }] } },
  { kind: 'new_block', peer: 'alice', id: 7, body: { block: { raw: RAW }, tip } },
];

/** Code for `handle` that uses the starter's functions, and the same answers in each language. */
const STARTERS = {
  'my_node.py': {
    tools: needOf('python3'),
    code: `
    if kind == "start": send(body["addresses"])
    if kind == "tick" and body["mine"]: send(body["now"])
    if kind == "get_blocks": send(body["hashes"])
    if kind == "peers": send(body["peers"])
    if kind == "new_block":
        raw = bytes.fromhex(body["block"]["raw"])
        send([peer, request_id, hash256(raw).hex()])
        send(number_bytes(read_number(raw, 1, 4) + 1, 8).hex())
        note("done")`,
  },
  'my_node.mjs': {
    tools: need(true, ''),
    code: `
    if (kind === 'start') send(body.addresses);
    if (kind === 'tick' && body.mine) send(body.now);
    if (kind === 'get_blocks') send(body.hashes);
    if (kind === 'peers') send(body.peers);
    if (kind !== 'new_block') return;
    const raw = Buffer.from(body.block.raw, 'hex');
    send([peer, requestId, hash256(raw).toString('hex')]);
    send(numberBytes(readNumber(raw, 1, 4) + 1, 8).toString('hex'));
    note('done');`,
  },
  'MyNode.java': {
    tools: needOf('java'),
    code: `
    if (kind.equals("start")) send("%s", listOf("'%s'", list(line, "addresses")));
    if (isTrue(line, "mine")) send("%d", number(line, "now"));
    if (kind.equals("get_blocks")) send("%s", listOf("'%s'", list(line, "hashes")));
    if (kind.equals("peers")) send("%s", listOf("{'address':'%s'}", texts(line, "address")));
    if (!kind.equals("new_block")) return;
    byte[] raw = fromHex(text(line, "raw"));
    send("['%s',%d,'%s']", peer, requestId, toHex(hash256(join(slice(raw, 0, 2), slice(raw, 2, 4)))));
    send("'%s'", toHex(numberBytes(readNumber(reversed(reversed(raw)), 1, 4) + 1, 8)));
    note("done");`,
  },
};

for (const { file, command } of ASSIGNMENTS['own-node'].starters) {
  const { tools, code } = STARTERS[file as keyof typeof STARTERS];
  const starter = handoutOf('own-node', file).toString();

  function run(source: string): { answers: unknown[]; stderr: string } {
    const directory = removableDirectory();
    onTestFinished(() => directory.remove());
    writeFileSync(join(directory.path, file), source);
    const input = EVENTS.map((event) => `${writeLine(event)}\n`).join('');
    const { status, stdout, stderr } = spawnSync('sh', ['-c', command], {
      cwd: directory.path,
      input,
      encoding: 'utf8',
    });
    expect(status, stderr).toBe(0);
    const lines = stdout.trimEnd().split('\n');
    return { answers: lines.map((line) => JSON.parse(line) as unknown), stderr };
  }

  describe.skipIf(tools.isMissing)(`the starter ${file}${tools.note}`, () => {
    it('answers each event with an empty list, and prints nothing else', () => {
      expect(run(starter)).toEqual({ answers: EVENTS.map(() => []), stderr: '' });
    });

    it('has working functions for fields, bytes and messages', () => {
      expect(run(starter.replace(/(#|\/\/) Write your code here\./, code))).toEqual({
        answers: [
          [[]],
          [4_000_000_000],
          [['aa', 'bb']],
          [[{ address: 'a:1' }, { address: 'b:2' }]],
          [['alice', 7, sha256d(Buffer.from(RAW, 'hex')).toString('hex')], '81fffe9c00000000'],
        ],
        stderr: 'done\n',
      });
    });
  });
}
