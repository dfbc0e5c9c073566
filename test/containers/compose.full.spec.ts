// @alone: Chromium drops its connections when another test's container starts or ends.
import { expect, it, onTestFinished } from 'vitest';
import { forkCommands } from '../support/manual.js';
import { waitFor } from '../support/wait.js';
import { openBrowser, visit, type Visit } from '../web/browser.js';
import { play } from '../web/chapters.js';
import { describeWithEngine } from './cluster.js';
import {
  FIRST,
  NODE_URLS,
  POLL,
  TIMEOUT_MS,
  confirmed,
  connected,
  get,
  heights,
  heightWithoutTie,
  post,
  run,
  up,
} from './shipped-compose.js';

describeWithEngine('the lab of docker-compose.yml', () => {
  it('keeps a new node out of a partition, plays a chapter, and bans a cheat by its address', async () => {
    await up(['docker-compose.yml'], { scale: 2 });
    await expect.poll(connected, POLL).toEqual([4, 4, 4]);
    await confirmed(await post('through compose'));
    await checkNewcomer();
    expect(await playChapter(7)).toMatch(/node-1 and node-2 found \d+ blocks, node-3 found \d+ blocks/);
    await checkCheat();
  });
});

/** Runs the README's fork beside two nodes of the profile `more`, and starts a third during the partition. */
async function checkNewcomer(): Promise<void> {
  const [partition, mine, heal] = forkCommands('docker compose exec node1 minichain');
  const height = await heightWithoutTie();
  await run(partition);
  await run('docker compose --profile more up -d --wait --no-recreate --scale node=3 node');
  const newcomer = 'docker compose exec --index 3 node minichain';
  await waitFor(
    'both sides have refused the new node',
    async () => {
      const peers = await run(`${newcomer} peers`);
      return ['peer1', 'peer2', 'peer3'].every((name) => peers.includes(`${name}:9091: it refused us`));
    },
    TIMEOUT_MS,
  );
  await run(mine);
  await expect.poll(heights, POLL).toEqual([height + 1, height + 3, height + 3]);
  expect(await connected()).toEqual([0, 1, 1]);

  await run(heal);
  // Node 1's entry is mined again, on top of the other side's blocks.
  await expect.poll(async () => Math.min(...(await heights())), POLL).toBeGreaterThan(height + 3);
  expect(await run('docker compose exec node3 minichain search "hello from"')).toContain('hello from node 1');
  await expect.poll(() => run(`${newcomer} search "hello from"`), POLL).toContain('hello from node 1');
}

/** Between containers, a ban applies to an address, and `down` and `up` assign new addresses. */
async function checkCheat(): Promise<void> {
  const lab = 'docker compose exec node1 minichain lab';
  const cheat = async (): Promise<string> => {
    const output = await run(`${lab} cheat changed-entry --node node-3`);
    expect(output.match(/100 penalty points: node-3 is banned/g), output).toHaveLength(2);
    await expect.poll(labPeers, POLL).toEqual([['node-2'], ['node-1'], []]);
    return output;
  };
  const meshed = [
    ['node-2', 'node-3'],
    ['node-1', 'node-3'],
    ['node-1', 'node-2'],
  ];
  await run(`${lab} reset`);
  const [, block] = /lab messages --block (\w+)/.exec(await cheat())!;
  expect(await get(`${FIRST}/peers/bans`)).toMatchObject({ bans: [{ subject: expect.stringMatching(/^host:/) }] });
  const messages = await run(`${lab} messages --block ${block}`);
  for (const receiver of ['node-1', 'node-2']) {
    expect(messages).toContain(`node-3 → ${receiver}  new block`);
    expect(messages).toContain(`${receiver} → node-3  ↩ refused: entries do not match`);
  }
  await run(`${lab} heal`);
  await expect.poll(labPeers, POLL).toEqual(meshed);

  await cheat();
  await run('docker compose --profile more down && docker compose up -d --wait node1 node2 node3');
  await expect.poll(labPeers, POLL).toEqual(meshed);
  for (const url of NODE_URLS) expect(await get(`${url}/peers/bans`)).toMatchObject({ bans: [] });
}

/** Returns, for each of the three nodes, those of the three with which it has a session. */
async function labPeers(): Promise<string[][]> {
  const responses = await Promise.all(
    NODE_URLS.map((url) => get<{ peers: { id: string | null; connected: boolean }[] }>(`${url}/peers`)),
  );
  return responses.map(({ peers }) =>
    ['node-1', 'node-2', 'node-3'].filter((one) => peers.some((peer) => peer.id === one && peer.connected)),
  );
}

/** @returns the chapter's closing summary. */
async function playChapter(number: number): Promise<string> {
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  // Chromium aborts its requests whenever another test's container adds or removes a network interface.
  for (;;) {
    let opened: Visit | undefined;
    try {
      opened = await visit(browser, { url: FIRST }, { path: `?learn=${number}` });
      return await play(opened.page);
    } catch (error) {
      if (![String(error), ...(opened?.faults ?? [])].join().includes('ERR_NETWORK_CHANGED')) throw error;
      await opened?.page.context().close();
    }
  }
}
