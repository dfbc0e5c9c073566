import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Status } from '../../client/answers.js';
import { addTexts } from '../../common/text/texts.js';
import { readLanguage } from '../language/language-folder.js';
import { pinChain, setLessonOpen, unpinChain } from './meant-chain.js';
import { change, setServingUrl } from './node-states.js';
import { MinichainError, reasonOf, send } from './rest.js';
import { tokenQuestion } from './tokens.js';

addTexts(readLanguage('en'));

const ONE_BLOCK = { body: { blocks: 1 } };
const IMPATIENT = { absentMs: 1 };

async function serve(handle: (request: IncomingMessage, response: ServerResponse) => unknown): Promise<string> {
  const server = createServer((request, response) => void handle(request, response)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function refuse(response: ServerResponse): void {
  response.writeHead(401).end('{"code":"unauthorized"}');
}

it('a write names the pinned chain; without one, only a foreground write names the chain that the page shows', async () => {
  const url = await serve((incoming, response) =>
    response.end(JSON.stringify({ named: incoming.headers['minichain-genesis'] })),
  );
  setServingUrl(url);
  onTestFinished(() => setServingUrl(''));
  const show = (genesis: string): void => change(url, { status: { genesis } as Status });
  show('first');
  pinChain();
  show('second');
  expect(await send(url, 'POST /mine', ONE_BLOCK)).toEqual({ named: 'first' });
  expect(await send(url, 'POST /lab/check', {}, { isBackground: true })).toEqual({ named: 'first' });
  unpinChain();
  expect(await send(url, 'POST /lab/check', {}, { isBackground: true })).toEqual({});
  expect(await send(url, 'POST /mine', ONE_BLOCK)).toEqual({ named: 'second' });
});

it("a write is marked as a lesson's only while the lesson is open", async () => {
  const url = await serve(({ headers }, response) =>
    response.end(JSON.stringify({ isMarked: 'minichain-lesson' in headers })),
  );
  setLessonOpen(true);
  expect(await send(url, 'POST /mine', ONE_BLOCK)).toEqual({ isMarked: true });
  setLessonOpen(false);
  expect(await send(url, 'POST /mine', ONE_BLOCK)).toEqual({ isMarked: false });
});

it.each([
  [
    new TypeError("Cannot destructure property 'url'"),
    'Auf dieser Seite ist etwas schiefgegangen. Versuche es noch einmal.',
  ],
  [
    new MinichainError({ code: 'bad-txn-data-empty', detail: 'data is empty' }),
    'Der Eintrag ist leer. Schreibe zuerst einen Text.',
  ],
  [
    new MinichainError({ code: 'no-receivers', detail: 'no peer', status: 409 }),
    'Das hat nicht geklappt. (no-receivers)',
  ],
  [
    new MinichainError({ code: 'other-lab', detail: 'another node named node-1 runs there', status: 409 }),
    'Die Einstellung lab.nodes nennt einen Knoten eines anderen Labors. (other-lab)',
  ],
])('tells a German reader about %s in German', (error, reason) => {
  addTexts(readLanguage('de'));
  onTestFinished(() => addTexts(readLanguage('en')));
  expect(reasonOf(error)).toBe(reason);
});

describe('a write', () => {
  it("fills in the route, below the node's own path", async () => {
    const url = await serve(async (request, response) =>
      response.end(JSON.stringify([request.method, request.url, await text(request)])),
    );
    const input = { params: { id: 'a/b' }, body: { cut: true } } as const;
    const answer = await send(`${url}/lab/via/two`, 'POST /lab/links/:id', input);
    expect(answer).toEqual(['POST', '/lab/via/two/lab/links/a%2Fb', '{"cut":true}']);
  });

  it('to a silent node ends, and says that it may have arrived', async () => {
    const url = await serve(() => undefined);
    const error: unknown = await send(url, 'POST /mine', ONE_BLOCK, IMPATIENT).catch((why: unknown) => why);
    expect(error).toMatchObject({ code: 'timeout' });
    expect(reasonOf(error)).toBe('The node does not respond. The request may have arrived.');
  });

  it('goes on for as long as the node responds to health checks, even with a refusal', async () => {
    let mining: ServerResponse | undefined;
    let checks = 0;
    const url = await serve((request, response) => {
      if (request.url === '/mine') return (mining = response);
      if (++checks === 2) mining?.end('{"blocks":[]}');
      return refuse(response);
    });
    expect(await send(url, 'POST /mine', ONE_BLOCK)).toEqual({ blocks: [] });
    expect(checks).toBeGreaterThan(1);
  });

  it('in the background never asks for a token', async () => {
    const url = await serve((_, response) => refuse(response));
    await expect(send(url, 'POST /lab/check', {}, { isBackground: true })).rejects.toMatchObject({ status: 401 });
    expect(tokenQuestion.value).toBeUndefined();
  });

  it('has no deadline while the token dialog is open', async () => {
    const url = await serve((request, response) => {
      if (request.url !== '/mine') return;
      if (request.headers.authorization === 'Bearer secret') response.end('{"blocks":[]}');
      else refuse(response);
    });
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const written = send(url, 'POST /mine', ONE_BLOCK);
    await new Promise((resolve) => tokenQuestion.subscribe((question) => question && resolve(question)));
    await vi.advanceTimersByTimeAsync(60_000);
    tokenQuestion.value!.answer('secret');
    expect(await written).toEqual({ blocks: [] });
  });
});
