import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { quickPolls } from '../../../../test/support/quick-polls.js';
import { startRestApp, type RestApp } from '../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { waitFor } from '../../../../test/support/wait.js';
import { systemClock } from '../../base/common/time/clock.js';

const [BILLING, SHOP, UNNAMED] = ['a1'.repeat(16), 'b2'.repeat(16), 'unnamed'];
const HOUR_MS = 3_600_000;
let directory: string;
let rest: RestApp;
let nowMs: number;

const file = () => join(directory, 'tokens.txt');
const post = (token: string, body: object, path = '/blocks') =>
  rest.post(path, body, { authorization: `Bearer ${token}` });
const statusOf = async (token: string, bytes = 1) => (await post(token, { data: 'x'.repeat(bytes) })).status;

async function start(settings: Record<string, string> = {}, clock = systemClock): Promise<void> {
  const env = {
    MINICHAIN_HTTP_WRITE_TOKENS_FILE: file(),
    MINICHAIN_HTTP_WRITE_TOKEN: UNNAMED,
    MINICHAIN_NODE_DATA_DIR: join(directory, 'data'),
    MINICHAIN_BLOCKCHAIN_AUTO_MINE: 'false',
    ...settings,
  };
  rest = await startRestApp(env, { clock: { ...clock, nowMs: () => nowMs } });
}

beforeEach(async () => {
  directory = temporaryDirectory();
  nowMs = Date.UTC(2026, 5, 1, 23);
  writeFileSync(file(), `billing ${BILLING} 1000\nshop ${SHOP}\n`, { mode: 0o600 });
  await start();
});
afterEach(() => rest.close());

it('rejects only the token that is above its quota, by name, until the next day', async () => {
  expect(await statusOf(BILLING, 600)).toBe(202);
  const refused = await post(BILLING, { data: ['small', 'x'.repeat(600)] });
  expect(refused).toMatchObject({ status: 429, json: { code: 'quota-exceeded', token: 'billing' } });
  expect(refused.headers.get('retry-after')).toBe('3600');
  expect(rest.node.mempool.size).toBe(1);
  expect([await statusOf(SHOP, 5_000), await statusOf(UNNAMED, 5_000), await statusOf('wrong')]).toEqual([
    202, 202, 401,
  ]);
  const { text } = await rest.get('/metrics');
  expect(text).toMatch(/minichain_token_used_bytes\{token="billing".*\} 6\d\d\n/);
  expect(text).toMatch(/minichain_token_used_bytes\{token="write_token".*\} 50\d\d\n/);
  expect(text).toMatch(/minichain_token_refused_total\{token="billing".*\} 1\n/);
  nowMs += HOUR_MS;
  expect(await statusOf(BILLING, 600)).toBe(202);
});

it('charges nothing for a repeated post, before or after it is mined', async () => {
  const entry = { data: 'x'.repeat(900), timestamp: nowMs, salt: 'ab'.repeat(16) };
  expect([(await post(BILLING, entry)).status, (await post(BILLING, entry)).status]).toEqual([202, 202]);
  await post(SHOP, {}, '/mine');
  expect(await post(BILLING, entry)).toMatchObject({ status: 202, json: { status: 'confirmed' } });
});

it('charges nothing for a post that the mempool refuses', async () => {
  await rest.close();
  await start({ MINICHAIN_MEMPOOL_MAX_TRANSACTIONS: '1' });
  expect([await statusOf(SHOP), await statusOf(BILLING, 900)]).toEqual([202, 503]);
  await post(SHOP, {}, '/mine');
  expect(await statusOf(BILLING, 900)).toBe(202);
});

it('counts other writes, and keeps the usage across a restart', async () => {
  expect((await post(BILLING, {}, '/mine')).status).toBe(200);
  await rest.close();
  await start();
  expect([(await post(BILLING, {}, '/mine')).status, await statusOf(BILLING)]).toEqual([429, 429]);
});

it('asks senders to try again while the file cannot be read', async () => {
  await rest.close();
  await start({}, quickPolls);
  renameSync(file(), `${file()}.old`);
  await waitFor('the token is refused', async () => (await statusOf(SHOP)) === 503);
  expect(rest.health.warnings().join()).toContain('its tokens are refused');
  renameSync(`${file()}.old`, file());
  await waitFor('the token works again', async () => (await statusOf(SHOP)) === 202);
});

it('reloads the file without a restart, and revokes a token even while another line has an error', async () => {
  await rest.close();
  await start({}, quickPolls);
  writeFileSync(file(), `${BILLING.toUpperCase()}\nbilling ${BILLING} 1MB\n`);
  await waitFor('the removed token is refused', async () => (await statusOf(SHOP)) === 401);
  expect(await statusOf(BILLING, 5_000)).toBe(202);
  expect(rest.health.warnings().join()).toContain('line 1');
  expect(JSON.stringify(rest.logged).toLowerCase()).not.toContain(BILLING);
  writeFileSync(file(), '');
  await waitFor('an empty file permits nothing', async () => (await statusOf(BILLING)) === 401);
  expect((await rest.post('/blocks', { data: 'x' })).status).toBe(401);
});

it('starts with a comma after a token, and warns of it', async () => {
  await rest.close();
  writeFileSync(file(), `billing ${BILLING}, 1MB\n`);
  await start();
  expect(rest.health.warnings()).toEqual([expect.stringContaining('"billing" ends in a comma')]);
  expect([await statusOf(`${BILLING},`), await statusOf(BILLING)]).toEqual([202, 401]);
});
