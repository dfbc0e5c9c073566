// Runs copy-to-sqlite.sh, and `history --cursor` with output that fails.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { wrapRecord } from '../../src/log/common/records/envelope.js';
import { startChild } from '../support/child.js';
import { STATUS, serve, type Route } from '../support/cli-rig.js';
import { historyPage, historyRow, pageRoute, undoneAbove } from '../support/history-rows.js';
import { MINICHAIN } from '../support/launcher.js';
import { entriesOf } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { linux, needOf } from '../support/programs.js';
import { waitFor } from '../support/wait.js';

const sqlite = needOf('sqlite3');
const nodes = useNodeProcesses({ BLOCKCHAIN_DIFFICULTY: '0' });
const recipe = readFileSync('examples/shell/copy-to-sqlite.sh', 'utf8');
const status: Record<string, Route> = { 'GET /status': () => ({ body: STATUS }) };

async function shell(url: string, script: string): Promise<string> {
  const options = { cwd: nodes.path, env: { PATH: process.env['PATH'], MINICHAIN_URL: url } };
  const child = startChild('sh', ['-c', `minichain() { ${MINICHAIN} "$@"; }\n${script}`], options);
  await child.code;
  return child.output;
}

async function copy(url: string): Promise<unknown> {
  const query = `sqlite3 log.db "SELECT json_group_array(json->>'data') FROM entries"`;
  return JSON.parse((await shell(url, recipe + query)).replace(/^Parts that wait.*\n/m, ''));
}

describe.skipIf(sqlite.isMissing)(`the SQLite recipe${sqlite.note}`, () => {
  it('copies each record once, although a run dies before its commit', async () => {
    const node = await (await nodes.create('copy')).spawn().ready();
    const post = async (text: string): Promise<void> => {
      await node.submit(text);
      await waitFor('the entry', async () => entriesOf(await node.chain()).includes(text));
    };
    const long = '東'.repeat(8_000);
    const odd = `"it's"\t|\\\n.quit`;
    const [first, second] = wrapRecord({ keys: ['k'], run: 'r', seq: 1 }, long);
    expect(await copy(node.url)).toEqual([]);
    await post(first!);
    await post(odd);
    expect(await copy(node.url)).toEqual([odd]);
    await post(second!);
    await shell(node.url, recipe.replace('COMMIT;', ''));
    expect(await copy(node.url)).toEqual([odd, long]);
    expect(await copy(node.url)).toEqual([odd, long]);
  });

  it('deletes undone rows of this run and of earlier runs', async () => {
    const url = await serve({
      ...status,
      [pageRoute()]: historyPage([historyRow(1, 'a'), historyRow(2, 'b')]),
      [pageRoute('c2')]: historyPage([historyRow(3, 'c')], 'c3'),
      [pageRoute('c3')]: undoneAbove(1),
      [pageRoute('fork')]: historyPage([historyRow(4, 'd')]),
    });
    expect(await copy(url)).toEqual(['a', 'b']);
    expect(await copy(url)).toEqual(['a', 'd']);
  });
});

describe.skipIf(linux.isMissing)(`output that fails${linux.note}`, () => {
  it.each([
    ['a full device', 'list > /dev/full', 1],
    ['a file that cannot grow', 'ulimit -f 100; list > out', 1],
    ['a closed pipe', 'list | head -c 1 > /dev/null', 141],
  ])('leaves the cursor alone: %s', async (_, script, code) => {
    const url = await serve({ ...status, [pageRoute()]: historyPage([historyRow(1, 'x'.repeat(2_000_000))]) });
    const list = 'list() { minichain history --all --json --cursor cursor; echo "code $?" >&2; }';
    expect(await shell(url, `${list}\n${script}`)).toContain(`code ${code}\n`);
    expect(existsSync(join(nodes.path, 'cursor'))).toBe(false);
  });
});
