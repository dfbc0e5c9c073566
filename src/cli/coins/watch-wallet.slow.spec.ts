import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { begin, run } from '../../../test/support/cli-rig.js';
import { startRestApp } from '../../../test/support/rest-app.js';
import { isolateWalletTurns } from '../../../test/support/wallet-turns.js';
import { EXIT } from '../kit/exit.js';

isolateWalletTurns();

const cli = (line: string, env: Record<string, string> = {}): ReturnType<typeof run> => run(line.split(' '), { env });

async function startNode(settings: Record<string, string> = {}): Promise<string> {
  const app = await startRestApp({ MINICHAIN_COINS_ENABLED: 'true', ...settings });
  onTestFinished(() => app.close());
  return `http://127.0.0.1:${app.port}`;
}

async function startServer(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it('reports a payment, its confirmations and its undoing until it is stopped', async () => {
  const [first, second] = [await startNode(), await startNode()];
  await cli(`mine 3 --to alice --url ${first}`);
  const watching = begin(['wallet', 'watch', 'bob', '--ask', first, second], { width: 80 });
  const sees = (text: RegExp): Promise<void> => vi.waitFor(() => expect(watching.out).toMatch(text), 20_000);
  await sees(/balance 0 at block 3/);
  await cli(`pay alice bob 5 --mine --url ${first}`);
  await sees(/5 from alice \(.*\) is in block 4, 1 confirmation\n.*balance 5 at block 4/);
  await cli(`mine --url ${first}`);
  await sees(/5 from alice \(.*\) has 2 confirmations/);
  await cli(`mine 6 --url ${second}`);
  await sees(/5 from alice \(.*\) is UNDONE: its block 4 has lost[^]*balance 0 at block 6/);
  process.emit('SIGINT');
  expect(await watching.code).toBe(EXIT.ok);
  expect(watching.err).toContain('A light wallet cannot');
});

it('says once that no node has its tip, after the chain was reset', async () => {
  const [first, second] = [await startNode(), await startNode()];
  await cli(`mine 3 --url ${first}`);
  let target = first;
  const url = await startServer((request, response) => {
    void fetch(target + request.url).then(async (answer) => response.writeHead(answer.status).end(await answer.text()));
  });
  const watching = begin(['wallet', 'watch', 'bob', '--ask', url]);
  await expect.poll(() => watching.out).toContain('balance 0 at block 3');
  target = second;
  await expect.poll(() => watching.out).toContain('start this command again');
  await cli(`mine --to eve --url ${second}`);
  await expect.poll(() => watching.out).toContain('is on another branch');
  process.emit('SIGINT');
  await watching.code;
  expect(watching.out.match(/no node that answers has this wallet's tip, block 3/g)).toHaveLength(1);
});

it('says that --ask has taken the wallet', async () => {
  expect((await cli('wallet watch --ask node-1 ada.pub')).err).toContain("'wallet': put it before --ask");
});

it('shortens a long history in text, and lists all of it as JSON', async () => {
  const url = await startNode();
  await cli(`mine 25 --to alice --url ${url}`);
  const { out } = await cli(`wallet watch alice --once --url ${url}`);
  expect(out).toContain('15 earlier items counted');
  expect(out.match(/50 reward/g)).toHaveLength(10);
  const lines = (await cli(`wallet watch alice --once --json --url ${url}`)).out.trimEnd().split('\n');
  const events = lines.map((line) => JSON.parse(line) as { type: string });
  expect(events.filter(({ type }) => type === 'counted')).toHaveLength(25);
  expect(events[0]).toMatchObject({ type: 'node', url, state: 'current' });
  expect(events.at(-1)).toMatchObject({ type: 'balance', height: 25, balanceCents: 125_000, immatureCents: 10_000 });
});

it('is not stopped by servers that hang, babble or never end, and gives them no token', async () => {
  const url = await startNode();
  await cli(`mine --to alice --url ${url}`);
  const tokens = new Set<string | undefined>();
  const detail = `\u001b[2Jupdate now ${'!'.repeat(5_000)}`;
  const listeners: RequestListener[] = [
    (request) => void tokens.add(request.headers.authorization),
    (_, response) => void response.end('[]'),
    (_, response) => void response.writeHead(403).end(JSON.stringify({ detail })),
    (_, response) => {
      const pour = (): void => void response.write(Buffer.alloc(1 << 20));
      response.on('drain', pour);
      pour();
    },
  ];
  const bad = await Promise.all(listeners.map(startServer));
  const env = { MINICHAIN_URL: url, MINICHAIN_TOKEN: 'secret' };
  const { code, out } = await cli(`wallet watch alice --once --ask ${bad.join(' ')} ${url}`, env);
  expect([code, [...tokens]]).toEqual([EXIT.ok, [undefined]]);
  expect(out).toContain('balance 50 at block 1');
  expect(out).toMatch(/it says ".\[2Jupdate now !{1,120}\.\.\."/);
  expect(out).not.toContain('\u001b');
  expect((await cli(`wallet watch alice --ask ${bad[0]} --token secret`, env)).code).toBe(EXIT.usage);
  for (const server of bad.slice(1)) {
    const failure = await cli(`wallet watch alice --once --url ${server}`);
    expect(failure, server).toMatchObject({ code: EXIT.failed, err: expect.stringMatching(/^[ -~]{1,300}\n$/) });
  }
});

it('prints no balance if its only node refuses the request for proofs', async () => {
  const url = await startNode();
  await cli(`mine --url ${url}`);
  const refusing = await startServer((request, response) => {
    if (request.url!.includes('proofs')) response.writeHead(400).end('{"detail":"unknown parameter proofs"}');
    else void fetch(url + request.url!).then(async (answer) => response.end(await answer.text()));
  });
  const { code, out } = await cli(`wallet watch alice --once --ask ${refusing}`);
  expect(code).toBe(EXIT.unreachable);
  expect(out).toContain('it says "unknown parameter proofs"');
  expect(out).not.toContain('balance');
});

it('lets only --genesis choose between networks', async () => {
  const [other, url] = [await startNode({ MINICHAIN_COINS_MATURITY: '9' }), await startNode()];
  await cli(`mine --to alice --url ${url}`);
  const line = `wallet watch alice --once --ask ${other} ${url}`;
  expect(await cli(line)).toMatchObject({ code: EXIT.failed, out: '', err: expect.stringContaining('--genesis') });
  const { genesis } = (await (await fetch(`${url}/network`)).json()) as { genesis: string };
  const { out } = await cli(`${line} --genesis ${genesis}`);
  expect(out).toMatch(/is on another network[^]*balance 50 at block 1/);
});
