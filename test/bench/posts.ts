import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { freePort } from '../support/free-port.js';
import { NodeProcess } from '../support/node-process.js';
import { removableDirectory } from '../support/removable-directory.js';
import { postRate } from './post-rate.js';
import { median, type Report } from './report.js';

const CONNECTIONS = 32;
const POSTS = 6_000;
/** Number of list requests per round, and number of entries in each list. */
const LISTS = 200;
const LIST_ENTRIES = 100;
const ROUNDS = 5;

let posted = 0;

/** Measures durable POST /blocks requests per second over 32 keep-alive connections, compared with two bare servers. */
export async function run(): Promise<Report> {
  const directory = removableDirectory();
  const settings = {
    BLOCKCHAIN_AUTO_MINE: 'false',
    MEMPOOL_MAX_TRANSACTIONS: '1000000',
    MEMPOOL_MAX_BYTES: '1000000000',
    NODE_LOG_LEVEL: 'warn',
  };
  const node = await (await NodeProcess.create('node-1', `${directory.path}/node-1`, settings)).spawn().ready();
  const parse = await bareServer('parse', directory.path);
  const commit = await bareServer('commit', directory.path);
  const rates: Record<'node' | 'lists' | 'parse' | 'commit', number[]> = { node: [], lists: [], parse: [], commit: [] };
  const rateOf = (port: number, requests = bodies(POSTS)): Promise<number> =>
    postRate({ port, path: '/blocks', status: 202 }, requests, CONNECTIONS);
  try {
    for (let round = 0; round <= ROUNDS; round++) {
      const measured = {
        node: await rateOf(node.httpPort),
        lists: LIST_ENTRIES * (await rateOf(node.httpPort, bodies(LISTS, LIST_ENTRIES))),
        parse: await rateOf(parse.port),
        commit: await rateOf(commit.port),
      };
      // The first round is a warm-up.
      if (round > 0) for (const key of ['node', 'lists', 'parse', 'commit'] as const) rates[key].push(measured[key]);
    }
  } finally {
    await node.kill('SIGKILL');
    for (const { child } of [parse, commit]) child.kill('SIGKILL');
    directory.remove();
  }
  const [ours, bare, durable] = [median(rates.node), median(rates.parse), median(rates.commit)];
  return {
    name: `POST /blocks, ${CONNECTIONS} keep-alive connections, medians of ${ROUNDS} rounds of ${POSTS}`,
    rows: [
      { label: 'minichain: validated, durable (grouped commits)', value: ours, unit: 'posts/s', ratio: ours / durable },
      {
        label: `the same in lists of ${LIST_ENTRIES} entries a request`,
        value: median(rates.lists),
        unit: 'entries/s',
        ratio: median(rates.lists) / durable,
      },
      { label: 'bare node:http, durable SQLite commits shared by a turn (baseline)', value: durable, unit: 'posts/s' },
      {
        label: 'bare node:http, parses and answers, stores nothing',
        value: bare,
        unit: 'posts/s',
        ratio: bare / durable,
      },
    ],
  };
}

async function bareServer(mode: string, directory: string): Promise<{ port: number; child: ChildProcess }> {
  const port = await freePort();
  const script = fileURLToPath(new URL('bare-server.js', import.meta.url));
  const child = spawn(process.execPath, [script, String(port), mode, directory], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(child.stdout, 'data');
  return { port, child };
}

/** Returns `count` request bodies. Each contains one entry, or a list of `listed` entries if that is given. */
function bodies(count: number, listed?: number): string[] {
  const text = (): string => `entry ${posted++}: ${'x'.repeat(150)}`;
  return Array.from({ length: count }, () =>
    JSON.stringify({ data: listed === undefined ? text() : Array.from({ length: listed }, text) }),
  );
}
