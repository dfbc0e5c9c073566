import { closeSync, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { ID, run, serve } from '../../../test/support/cli-rig.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';

const WHOLE = '{"proof":"minichain","headers":["00","11"]}';
const CUT = WHOLE.slice(0, -7);
let path: string;

beforeEach(() => {
  path = join(temporaryDirectory(), 'proof.json');
  writeFileSync(path, 'old');
});

/** Downloads a proof from a server that cuts this many responses short. */
async function download(out: string, cuts: number): ReturnType<typeof run> {
  const url = await serve({ 'GET /transactions/:id/proof?headers=all': () => ({ body: cuts-- > 0 ? CUT : WHOLE }) });
  return run(['proof', ID, '--url', url, '--format', 'json', '--out', out]);
}

it('proof --out keeps the old file if every response is incomplete', async () => {
  expect(await download(path, Infinity)).toMatchObject({ code: 1, err: expect.stringContaining('ended early') });
  expect([readFileSync(path, 'utf8'), readdirSync(dirname(path))]).toEqual(['old', ['proof.json']]);
});

it('proof --out starts the file again after one incomplete response', async () => {
  expect(await download(path, 1)).toMatchObject({ code: 0, err: expect.stringContaining(`: ${WHOLE.length} `) });
  expect(readFileSync(path, 'utf8')).toBe(WHOLE);
});

it('proof --out does not start again on an open descriptor, which has received the first part', async () => {
  const descriptor = openSync(path, 'w');
  onTestFinished(() => closeSync(descriptor));
  expect(await download(`/dev/fd/${descriptor}`, 1)).toMatchObject({ code: 1 });
  expect(readFileSync(path, 'utf8')).toBe(CUT);
});
