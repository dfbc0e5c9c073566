import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { HASH, STATUS, run, serve } from '../../../../test/support/cli-rig.js';
import { earn } from '../../../../test/support/coins.js';
import { freePort } from '../../../../test/support/free-port.js';
import { startRestApp } from '../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { isolateWalletTurns } from '../../../../test/support/wallet-turns.js';
import { ChainService } from '../../../node/core/chain/chain.service.js';

const WARNING = /^minichain: warning: \S+ has no peers, so the blocks? may be on this node only/gm;

isolateWalletTurns();

async function startNode(settings: Record<string, string>): Promise<string> {
  const app = await startRestApp({
    MINICHAIN_COINS_ENABLED: 'true',
    MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'true',
    ...settings,
  });
  onTestFinished(() => app.close());
  earn(app.node.app.get(ChainService), 'alice', 3);
  return `http://127.0.0.1:${app.port}`;
}

describe.each(['submit x --wait', 'submit --lines --wait', 'pay alice bob 5 --wait', 'mine 2', 'stamp FILE'])(
  '%s',
  (line) => {
    async function runOn(url: string): ReturnType<typeof run> {
      const file = join(temporaryDirectory(), 'note.txt');
      writeFileSync(file, 'a note');
      const words = line.split(' ').map((word) => (word === 'FILE' ? file : word));
      return run([...words, '--json', '--url', url], { stdin: line.includes('--lines') ? 'a\nb\n' : '' });
    }

    it('succeeds with one warning on a node that cannot reach its network', async () => {
      const url = await startNode({ MINICHAIN_NETWORK_BOOTSTRAP_NODES: `127.0.0.1:${await freePort()}` });
      const { code, out, err } = await runOn(url);
      expect([code, JSON.parse(out), err.match(WARNING)?.length]).toEqual([0, expect.any(Object), 1]);
    });

    it('does not warn on a node that is the whole network', async () => {
      const { code, err } = await runOn(await startNode({}));
      expect([code, err.match(WARNING)]).toEqual([0, null]);
    });
  },
);

it.each([
  ['has peers', { body: STATUS }],
  ['refuses to show its status', { status: 403, body: { code: 'missing-scope', detail: 'no' } }],
])('adds nothing if the node %s', async (_, status) => {
  const url = await serve({
    'POST /mine': () => ({ body: { blocks: [{ index: 1, hash: HASH }] } }),
    'GET /status': () => status,
  });
  expect(await run(['mine', '--url', url])).toMatchObject({ code: 0, err: '' });
});
