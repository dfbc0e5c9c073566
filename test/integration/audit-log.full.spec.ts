import { execFile, type ChildProcess } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { promisify } from 'node:util';
import { afterEach, expect, it } from 'vitest';
import { MinichainClient, type FollowedEntry } from '../../src/client/client.js';
import { freePort } from '../support/free-port.js';
import type { NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { waitFor } from '../support/wait.js';

const PROGRAM = 'examples/typescript/audit-log.mts';
/** Each node mines about one block per second, so entries settle and forks are common. */
const MINING = {
  BLOCKCHAIN_DIFFICULTY: '3',
  BLOCKCHAIN_MINE_EMPTY_BLOCKS: 'always',
  BLOCKCHAIN_MAX_HASH_RATE: '4000',
};
/** Indexes of the nodes to kill, in order. */
const KILLS = [0, 1, 2];
const EVENTS_PER_KILL = 10;

const processes = useNodeProcesses(MINING);
let program: ChildProcess | undefined;
afterEach(() => program?.kill('SIGKILL'));

it('the audit log has exactly one receipt per event, although the nodes and the program itself are killed', async () => {
  const nodes = [await processes.create('node-1'), await processes.create('node-2'), await processes.create('node-3')];
  const start = (node: NodeProcess): Promise<unknown> => node.spawn(nodes.filter((other) => other !== node)).ready();
  await Promise.all(nodes.map(start));
  const port = await freePort();
  const folder = `${processes.path}/audit-log`;
  const env = {
    PATH: process.env['PATH'],
    MINICHAIN_URL: nodes.map(({ url }) => url).join(','),
    AUDIT_DIR: folder,
    PORT: String(port),
  };
  let output = '';
  const open = async (): Promise<void> => {
    output = '';
    program = execFile(process.execPath, [PROGRAM], { env });
    for (const stream of [program.stdout!, program.stderr!]) stream.on('data', (text: string) => (output += text));
    await waitFor('the audit log is open', () => output.includes('is open'));
  };

  await open();
  /** The entries seen by a reader that follows the chain and discards those undone by a reorganisation. */
  let read: FollowedEntry[] = [];
  const stop = new AbortController();
  const reader = (async () => {
    for await (const item of new MinichainClient(nodes.map(({ url }) => url)).follow({ signal: stop.signal })) {
      if (item.type === 'entry') read.push(item);
      else read = read.filter(({ block }) => block.height <= item.height);
    }
  })();
  const events: string[] = [];
  for (const victim of KILLS) {
    const killed = nodes[victim]!.kill('SIGKILL');
    for (let n = 0; n < EVENTS_PER_KILL; n++) {
      const what = `event ${events.length}`;
      const answer = await fetch(`http://127.0.0.1:${port}/`, { method: 'POST', body: JSON.stringify({ what }) });
      expect([answer.status, await answer.text()]).toEqual([200, expect.stringMatching(/^[0-9a-f]{64}\n$/)]);
      events.push(what);
    }
    if (victim === 1) {
      program!.kill('SIGKILL');
      await open();
    }
    await killed;
    await waitFor('events settle without the node', () => output.includes('is in block'));
    await start(nodes[victim]!);
  }
  const receipts = (): string[] => readdirSync(`${folder}/receipts`).filter((name) => name.endsWith('.json'));
  await waitFor('each event has a receipt', () => receipts().length >= events.length).catch((error: unknown) => {
    throw new Error(output, { cause: error });
  });

  const eventsIn = (text: string): string[] => Array.from(text.matchAll(/event \d+/g), ([event]) => event);
  const check = async (): Promise<string[]> => {
    const { stdout } = await promisify(execFile)(process.execPath, [PROGRAM, 'check'], { env });
    return eventsIn(stdout);
  };
  const byNumber = new Intl.Collator('en', { numeric: true }).compare;
  expect((await check()).sort(byNumber)).toEqual(events);
  await waitFor('the reader has all events', () => read.length >= events.length);
  stop.abort();
  await reader;
  expect(eventsIn(read.map(({ entry }) => entry.data).join('\n')).sort(byNumber)).toEqual(events);
  await Promise.all(nodes.map((node) => node.kill('SIGKILL')));
  // The check must also work when no node is running.
  expect((await check()).sort(byNumber)).toEqual(events);
});
