import { connect } from 'node:net';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { Phone, postTo } from '../../../../test/support/phone.js';
import type { RoomServer } from './room-server.js';
import { startRestApp, type RestApp } from '../../../../test/support/rest-app.js';
import { waitFor } from '../../../../test/support/wait.js';
import type { ClassView } from './class-schemas.js';
import { ClassService } from './class.service.js';

const SETTINGS = {
  MINICHAIN_CLASS_PORT: '0',
  MINICHAIN_CLASS_CODE: 'K7M2',
  MINICHAIN_CLASS_SPACING_SECONDS: '1',
  MINICHAIN_LAB_ENABLED: 'true',
  MINICHAIN_BLOCKCHAIN_DIFFICULTY: '2',
  MINICHAIN_RPC_PORT: '0',
};
/** Test phones claim a low hash rate, so that their shares are easy to find. */
const SLOW = 10_000;

let rest: RestApp;
let link: string;
let origin: string;
const phones: Phone[] = [];

beforeAll(async () => {
  rest = await startRestApp(SETTINGS);
  link = view().url;
  ({ origin } = new URL(link));
});

afterEach(async () => {
  await rest.post('/class/settings', { approvesNames: false, isOpen: true, mode: 'all' });
  for (const phone of phones.splice(0)) phone.disconnect();
});

afterAll(() => rest.close());

function view(app = rest): ClassView {
  return app.node.app.get(ClassService).view();
}

async function join(name: string): Promise<Phone> {
  const phone = await Phone.join(link, name, SLOW);
  phones.push(phone);
  return phone;
}

async function untilBlock(phone: Phone): Promise<void> {
  await phone.waitForWork();
  await waitFor('a block of the phone', async () => (await phone.try(20_000)).some(({ kind }) => kind === 'block'));
}

const guestOf = ({ number }: Phone): ClassView['guests'][number] =>
  view().guests.find((guest) => guest.number === number)!;

describe('the room server', () => {
  it('serves exactly the listed routes', async () => {
    const room = rest.node.servers.get('room') as RoomServer;
    expect(room.routes.toSorted()).toEqual([
      'GET /',
      'GET /app.css',
      'GET /app.js',
      'GET /first-:language(^[a-zA-Z0-9-]{2,12}).js',
      'GET /mine.js',
      'GET /scan-scalar.wasm',
      'GET /scan-simd.wasm',
      'GET /unstarted.js',
      'GET /work/:id',
      'POST /entries',
      'POST /found',
      'POST /join',
    ]);
    const paths = [...rest.routes, 'POST /', 'GET /docs', 'GET /docs-json', 'GET /index.html', 'HEAD /', 'PUT /join'];
    for (const route of paths) {
      const [method, path] = route.split(' ') as [string, string];
      if (route === 'GET /') continue;
      const body = method === 'GET' || method === 'HEAD' ? undefined : '{}';
      const headers = { 'Content-Type': 'application/json' };
      const { status } = await fetch(origin + path.replace(/:\w+/g, '1'), { method, headers, ...(body && { body }) });
      expect([route, status]).toEqual([route, 404]);
    }
  });

  it('rejects cross-origin requests and foreign host names', async () => {
    const body = { code: 'K7M2', name: 'Eve' };
    for (const other of ['http://evil.example', 'null', 'http://127.0.0.1:1']) {
      expect(await postTo(`${origin}/join`, body, { Origin: other })).toMatchObject({
        status: 403,
        json: { code: 'cross-origin' },
      });
    }
    const { port } = new URL(origin);
    const text = await raw(Number(port), `GET / HTTP/1.1\r\nHost: evil.example:${port}\r\nConnection: close\r\n\r\n`);
    expect(text).toMatch(/^HTTP\/1\.1 421 /);
    const form = await postTo(`${origin}/join`, 'code=K7M2&name=Eve', { 'Content-Type': 'text/plain' });
    expect(form.status).toBe(415);
    expect(view().guests.map(({ name }) => name)).not.toContain('Eve');
  });
});

describe('a phone', () => {
  it('joins and finds a block, and all phones learn who mined it', async () => {
    const [ada, ben] = [await join('Ada'), await join('Ben')];
    await untilBlock(ada);
    const { height } = rest.node.chain.tip;
    const block = { height, number: ada.number, name: 'Ada' };
    await waitFor('both phones receive the block', () => ada.latest('block') && ben.latest('block'));
    expect(ada.latest('block')).toEqual({ ...block, yours: true });
    expect(ben.latest('block')).toEqual({ ...block, yours: false });
    const blocks = (): unknown[] => (ben.latest('room')?.['blocks'] ?? []) as unknown[];
    await waitFor('a room event', () => blocks().length > 0);
    expect(blocks().at(-1)).toEqual(block);
    expect(ada.latest('you')).toMatchObject({ name: 'Ada', state: 'here', mode: 'all', blocks: 1 });
    expect(guestOf(ada)).toMatchObject({ name: 'Ada', state: 'here', blocks: 1, lastSeenSeconds: 0 });
    expect((await rest.get(`/blocks/${height}`)).json).toMatchObject({ miner: `guest ${ada.number}` });
    expect(JSON.stringify(rest.logged)).not.toContain('Ada');
  });

  it('receives the reason why a nonce is rejected', async () => {
    const phone = await join('Cleo');
    const old = (await phone.waitForWork()).work;
    expect((await phone.found(0xffff_ffff)).json).toMatchObject({ kind: 'too-weak' });
    await rest.post('/mine', { blocks: 1 });
    expect((await phone.found(1, old)).json).toMatchObject({ kind: 'late' });
    for (const nonce of [-1, 0.5, 2 ** 32, '7', undefined]) {
      expect(await phone.found(nonce)).toMatchObject({ status: 400, json: { code: 'bad-request' } });
    }
  });

  it('is told that a work id is unknown, and is late only for work that was issued', async () => {
    const phone = await join('Cora');
    const { work, header, height } = await phone.waitForWork();
    for (const unknown of [header, String(height), '', '0', `0${work}`, `${work} `, 'zzzz']) {
      const { status, json } = await phone.found(1, unknown);
      expect([status, json]).toEqual([200, { kind: 'refused', detail: expect.stringContaining('work id is unknown') }]);
    }
    expect(view().lastRefusal).toEqual({ code: 'refused', detail: expect.stringContaining('work id is unknown') });
    // The node remembers only the work of the last two tips.
    for (let blocks = 0; blocks < 2; blocks++) {
      await rest.post('/mine', { blocks: 1 });
      await waitFor('work on the new tip', () => phone.work!.height > rest.node.chain.tip.height);
    }
    expect((await phone.found(1, work)).json).toEqual({ kind: 'late', detail: expect.stringContaining('expired') });
  });

  it.each([
    ['/join', { code: 7 }, 403, 'wrong-code', '"code" must be a string, but it is a number'],
    ['/join', { name: ['Ada'] }, 400, 'bad-name', '"name" must be a string, but it is an array'],
    ['/found', { id: {} }, 404, 'unknown-guest', '"id" must be a string, but it is an object'],
    ['/found', { id: 'Ada' }, 404, 'unknown-guest', 'use the "id" from POST /join'],
    ['/found', { work: 1 }, 400, 'bad-request', '"work" must be a string, but it is a number'],
    ['/found', { work: undefined }, 400, 'bad-request', '"work" is missing'],
    ['/found', { nonce: '7' }, 400, 'bad-request', '"nonce" must be a number, but it is a string'],
    ['/found', { nonce: -1 }, 400, 'bad-request', '"nonce" must be a whole number'],
    ['/entries', { text: null }, 400, 'bad-text', '"text" must be a string, but it is null'],
    ['/submit', {}, 404, 'not-found', 'POST /found'],
  ])('is told what is wrong with POST %s %j', async (path, change, status, code, words) => {
    const phone = await join('Cy');
    const body = { code: 'K7M2', name: 'Cy', id: phone.id, work: '1', nonce: 1, text: 'hello', ...change };
    const json = { code, detail: expect.stringContaining(words) };
    expect(await phone.post(path, body)).toMatchObject({ status, json });
    expect((await rest.get('/class')).json).toMatchObject({ lastRefusal: json });
    await rest.post(`/class/guests/${phone.number}`, { state: 'removed' });
  });

  it.each([
    ["{'code': 'K7M2'}", 'application/json', 400, 'valid JSON'],
    ['{"code": "K7M2"}', 'application/x-www-form-urlencoded', 415, 'Content-Type: application/json'],
  ])('is told why the body %s of type %s is unreadable', async (body, type, status, words) => {
    const json = { code: 'bad-request', detail: expect.stringContaining(words) };
    expect(await postTo(`${origin}/join`, body, { 'Content-Type': type })).toMatchObject({ status, json });
  });

  it('resumes as the same guest after a lost connection', async () => {
    const phone = await join('Dora');
    await untilBlock(phone);
    phone.disconnect();
    await waitFor('the connection is gone', () => phone.isClosed);
    phone.events.length = 0;
    await phone.connect();
    await waitFor('the phone receives its state again', () => phone.latest('you'));
    expect(phone.latest('you')).toMatchObject({ name: 'Dora', blocks: 1 });
    expect((await fetch(`${origin}/work/nobody`)).status).toBe(404);
  });

  it('posts a text whose author is shown to the teacher but not stored in the chain', async () => {
    const phone = await join('Emil');
    const { status, json } = await phone.say('  <b>hello</b>\n\u202eall  ');
    expect(status).toBe(202);
    expect(view().messages[0]).toMatchObject({ name: 'Emil', text: '<b>hello</b> all', entryId: json['id'] });
    expect((await rest.get(`/transactions/${String(json['id'])}`)).json).toMatchObject({ data: '<b>hello</b> all' });
    for (const text of ['', ' \u200b ', 'x'.repeat(201), 7, undefined]) {
      expect(await phone.say(text)).toMatchObject({ status: 400, json: { code: 'bad-text' } });
    }
  });

  it('is rate-limited if it floods the server, without affecting other phones', async () => {
    const [flood, calm] = [await join('Flo'), await join('Gus')];
    const beganMs = performance.now();
    const answers = await Promise.all(Array.from({ length: 120 }, () => flood.found(1)));
    const refused = answers.filter(({ status }) => status === 429);
    // The limit allows a burst of 40 requests and then 10 per second.
    const allowed = 40 + (performance.now() - beganMs) / 100;
    expect(refused.length).toBeGreaterThanOrEqual(Math.max(1, Math.floor(120 - allowed)));
    expect(refused[0]!.json).toMatchObject({ code: 'too-many-requests' });
    expect(view().lastRefusal?.code).not.toBe('too-many-requests');
    expect((await calm.found(1)).status).toBe(200);
  });
});

describe('a join request', () => {
  it.each([
    ['wrong-code', 403, { code: 'AAAA', name: 'Zoe' }],
    ['wrong-code', 403, { name: 'Zoe' }],
    ['bad-name', 400, { code: 'k7m2', name: ' \u200b\u3164\u2800 ' }],
    ['bad-name', 400, { code: 'K7M2', name: 'Guest 7' }],
    ['bad-name', 400, { code: 'K7M2' }],
    ['wrong-code', 403, null],
  ])('is rejected with %s', async (code, status, body) => {
    const answer = await postTo(`${origin}/join`, JSON.stringify(body));
    expect(answer).toMatchObject({ status, json: { code, detail: expect.stringMatching(/^[A-Z].*\.$/) } });
  });

  it('has a name of 10,000 emoji truncated to 20', async () => {
    expect((await join('😀'.repeat(10_000))).name).toBe('😀'.repeat(20));
  });

  it("waits for the teacher's approval if approval is required", async () => {
    await rest.post('/class/settings', { approvesNames: true });
    const phone = await join('Ida');
    await waitFor('the first event from the node', () => phone.latest('you'));
    expect(phone.latest('you')).toMatchObject({ state: 'waiting' });
    expect((await phone.found(1, '1')).json).toMatchObject({ kind: 'refused' });
    expect(await phone.say('hello')).toMatchObject({ status: 403, json: { code: 'waiting' } });
    expect(phone.work).toBeUndefined();
    await rest.post(`/class/guests/${phone.number}`, { state: 'here' });
    await phone.waitForWork();
    expect(phone.latest('you')).toMatchObject({ state: 'here' });
  });

  it('is rejected if the room is full or closed', async () => {
    const small = await startRestApp({ ...SETTINGS, MINICHAIN_CLASS_MAX_GUESTS: '2' });
    const { url } = view(small);
    const guests = [await Phone.join(url, 'a'), await Phone.join(url, 'b')];
    await expect(Phone.join(url, 'c')).rejects.toThrow('503 room-full');
    await small.post('/class/guests/1', { state: 'removed' });
    await waitFor("the first guest's connection closes", () => guests[0]!.isClosed);
    await expect(guests[0]!.connect()).rejects.toThrow('403');
    await Phone.join(url, 'd');
    await small.post('/class/settings', { isOpen: false });
    await expect(Phone.join(url, 'e')).rejects.toThrow('403 room-closed');
    await small.close();
  });
});

it('a node that stops closes the streams, but does not tell the phones that the lesson is over', async () => {
  const app = await startRestApp(SETTINGS);
  const phone = await Phone.join(view(app).url, 'Ada');
  await app.close();
  await waitFor('the connection closes', () => phone.isClosed);
  expect(phone.latest('end')).toBeUndefined();
});

describe('the teacher', () => {
  it("hides a guest's name from the other guests", async () => {
    const [jan, kim] = [await join('Jan'), await join('Kim')];
    expect((await rest.post(`/class/guests/${jan.number}`, { state: 'hidden' })).status).toBe(200);
    await untilBlock(jan);
    await waitFor('Kim receives the block', () => kim.latest('block'));
    expect(kim.latest('block')).toMatchObject({ name: `guest ${jan.number}` });
  });

  it('switches to mode "fastest"', async () => {
    const phone = await join('Lea');
    await rest.post('/class/settings', { mode: 'fastest' });
    await waitFor('the phone receives the new mode', () => phone.latest('you')?.['mode'] === 'fastest');
    expect((await rest.get('/class')).json).toMatchObject({ mode: 'fastest', code: 'K7M2', url: link });
  });

  it('gets the QR code as an image', async () => {
    const { headers, text } = await rest.get('/class/qr.svg');
    expect([headers.get('content-type'), text]).toEqual(['image/svg+xml', expect.stringMatching(/^<svg/)]);
  });

  it.each([
    ['/class/settings', { mode: 'slowest' }, 400, 'invalid-request'],
    ['/class/settings', { most: 7 }, 400, 'invalid-request'],
    ['/class/guests/999', { state: 'hidden' }, 404, 'unknown-guest'],
    ['/class/guests/x', { state: 'hidden' }, 400, 'invalid-request'],
    ['/class/end', { chain: 'burn' }, 400, 'invalid-request'],
    ['/class/end', { chain: 'keep' }, 409, 'no-cluster'],
  ])('gets an error for POST %s %j', async (path, body, status, code) => {
    expect(await rest.post(path, body)).toMatchObject({ status, json: { code } });
  });

  it('cannot be impersonated by a page from another origin', async () => {
    const headers = { Origin: 'http://evil.example', 'Content-Type': 'application/json' };
    expect((await rest.post('/class/settings', { isOpen: false }, headers)).json).toMatchObject({
      code: 'cross-origin',
    });
  });
});

it('a node without a class has no class routes', async () => {
  const plain = await startRestApp();
  expect((await plain.get('/class')).status).toBe(404);
  expect(plain.routes.filter((route) => route.includes('/class'))).toEqual([]);
  await plain.close();
});

function raw(port: number, text: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, '127.0.0.1', () => socket.write(text));
    let received = '';
    socket.setEncoding('utf8').on('data', (chunk: string) => (received += chunk));
    socket.on('error', reject).on('close', () => resolve(received));
  });
}
