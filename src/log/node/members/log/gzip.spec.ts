import { expect, it, onTestFinished } from 'vitest';
import { memberFolder, writeMembers } from '../../../../../test/support/members.js';
import { startRestApp } from '../../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../../test/support/temp-dir.js';
import { waitFor } from '../../../../../test/support/wait.js';
import { acceptsGzip } from './gzip.js';

it.each(['gzip', 'br, GZip', 'gzip, identity', 'gzip ; q=0.001', 'x-gzip', '*', '*;q=0, gzip'])(
  '"%s" allows gzip',
  (header) => expect(acceptsGzip(header)).toBe(true),
);

it.each([undefined, '', 'br', 'gzip;q=0', 'gzip; Q=0.000, *', '*;q=0', 'gzip;q=x', 'gzip;q=0.5, identity'])(
  '"%s" does not allow gzip',
  (header) => expect(acceptsGzip(header)).toBe(false),
);

it('compresses only entry bundles, and only on request', async () => {
  const directory = temporaryDirectory();
  const rest = await startRestApp({
    MINICHAIN_NETWORK_NAME: 'members',
    MINICHAIN_MEMBERS_LIST: writeMembers(directory, ['alice']),
    MINICHAIN_MEMBERS_FOLDER: memberFolder(directory, 'alice'),
  });
  onTestFinished(() => rest.close());
  const data = 'the same words again '.repeat(700);
  await rest.post('/blocks', { data });
  await rest.post('/mine');
  const size = await waitFor('block 1 is in the log', async () => {
    const leaves = Number((await rest.get('/log/checkpoint')).text.split('\n')[1]);
    return leaves >= 3 && leaves;
  });
  const get = (path: string, encoding: string): ReturnType<typeof rest.get> =>
    rest.get(`/log/tile/${path}`, { 'accept-encoding': encoding });
  const plain = await get(`entries/000.p/${size}`, 'gzip;q=0');
  const compressed = await get(`entries/000.p/${size}`, 'gzip');
  const others = [await get(`0/000.p/${size}`, 'gzip'), await get('entries/001', 'gzip')];

  expect(plain.text).toContain(data);
  expect(compressed.text).toBe(plain.text);
  expect(Number(compressed.headers.get('content-length'))).toBeLessThan(data.length / 4);
  expect(compressed.headers.get('content-encoding')).toBe('gzip');
  for (const { headers } of [plain, ...others]) expect(headers.get('content-encoding')).toBeNull();
  for (const { headers } of [plain, compressed]) expect(headers.get('vary')).toContain('Accept-Encoding');
});
