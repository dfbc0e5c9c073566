import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { run, serve, type Route } from '../../../../test/support/cli-rig.js';
import { memberFolder, writeMembers } from '../../../../test/support/members.js';
import { startRestApp } from '../../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import { MinichainClient } from '../../../client/minichain-client.js';
import { MinichainError } from '../../../client/minichain-error.js';
import { Deadline } from '../../kit/ask/deadline.js';

/** Starts the node of the only member, which mines only on request, and returns its URL. */
async function startMember(): Promise<string> {
  const directory = temporaryDirectory();
  const node = await startRestApp({
    MINICHAIN_NETWORK_NAME: 'log',
    MINICHAIN_MEMBERS_LIST: writeMembers(directory, ['alice']),
    MINICHAIN_MEMBERS_FOLDER: memberFolder(directory, 'alice'),
  });
  onTestFinished(() => {
    vi.restoreAllMocks();
    return node.close();
  });
  return `http://127.0.0.1:${node.port}`;
}

function documents(...names: string[]): string[] {
  const directory = temporaryDirectory();
  for (const name of names) writeFileSync(join(directory, name), name);
  return names.map((name) => join(directory, name));
}

it('reports each bad file, posts nothing for it, and stamps the rest', async () => {
  const url = await startMember();
  const submit = vi.spyOn(MinichainClient.prototype, 'submit');
  const [long = '', blocked = '', good = ''] = documents('x'.repeat(246), 'blocked', 'good');
  execFileSync('mkfifo', [`${good}-pipe`, `${blocked}.log.ots`]);
  symlinkSync('nowhere', `${good}-link`);
  mkdirSync(`${good}-folder`);
  const reasons = {
    [`${good}-\uFFFD`]: 'rename it',
    [`${good}-gone`]: 'no such file',
    [`${good}-link`]: 'link to a missing file',
    [`${good}-folder`]: 'name the files in it',
    [`${good}-pipe`]: 'not a regular file',
    [blocked]: 'is a pipe',
    [long]: 'too long',
  };
  const { code, err } = await run(['stamp', ...Object.keys(reasons), good, '--mine', '--url', url]);
  expect(err).toMatch(new RegExp([...Object.values(reasons), '7 of 8 files failed'].join('.*'), 's'));
  expect([code, existsSync(`${good}.tlog-proof`), submit.mock.calls.length]).toEqual([2, true, 1]);
});

async function stamp(url: string, ...args: string[]): Promise<{ id: string; text: unknown; err: string }> {
  const { code, out, err } = await run(['stamp', ...args, '--mine', '--json', '--url', url]);
  expect(code, err).toBe(0);
  const { id } = JSON.parse(out) as { id: string };
  const found = await (await fetch(`${url}/transactions/${id}`)).text();
  return { id, text: /The salt is the SHA-256 of ([^"]*)/.exec(found)?.[1], err };
}

it('publishes no name unless asked to, and keeps a stamp without one', async () => {
  const url = await startMember();
  const [path = ''] = documents('dismissal.pdf');
  const first = await stamp(url, path);
  expect(first.text).toBe('a file');
  expect(await stamp(url, path, '--publish-name')).toEqual({ ...first, err: expect.stringContaining('lacks this') });
});

it('keeps an earlier stamp with a name, whichever of its proofs is there', async () => {
  const url = await startMember();
  const [path = ''] = documents('contract.pdf');
  const first = await stamp(url, path, '--publish-name');
  expect(first.text).toBe('contract.pdf');
  for (const proof of ['log.ots', 'tlog-proof']) {
    rmSync(`${path}.${proof}`);
    expect((await stamp(url, path)).id).toBe(first.id);
  }
  rmSync(`${path}.tlog-proof`);
  expect((await stamp(url, path, '--out', `${path}-elsewhere.ots`)).id).toBe(first.id);
});

it("does not carry the name in another chain's proof into this chain", async () => {
  const [path = ''] = documents('dismissal.pdf');
  await stamp(await startMember(), path, '--publish-name');
  rmSync(`${path}.tlog-proof`);
  expect((await stamp(await startMember(), path)).text).toBe('a file');
  expect(existsSync(`${path}.log.ots.old1`)).toBe(true);
});

it('shares --timeout among all files', async () => {
  const url = await startMember();
  const waitFor = vi.spyOn(MinichainClient.prototype, 'waitFor');
  slowPosts(20_000);
  const { err } = await run(['stamp', ...documents('a', 'b', 'c'), '--wait', '9', '--timeout', '60', '--url', url]);
  expect(err).toContain('3 of 3 files failed');
  expect(waitFor.mock.lastCall![1]!.timeoutMs).toBe(0);
});

it('posts no more files once the time is up', async () => {
  const url = await startMember();
  const submit = slowPosts(60_000);
  const { code, err } = await run(['stamp', ...documents('a', 'b', 'c', 'd'), '--timeout', '60', '--url', url]);
  expect(err).toMatch(/b: the time ran out.*skipped 2 more files/s);
  expect([code, submit.mock.calls.length]).toEqual([1, 1]);
});

/** Makes each post appear to take `ms`. */
function slowPosts(ms: number) {
  const submit = vi.spyOn(MinichainClient.prototype, 'submit');
  const now = performance.now.bind(performance);
  vi.spyOn(performance, 'now').mockImplementation(() => now() + ms * submit.mock.calls.length);
  return submit;
}

it('extends the default timeout for each argument', async () => {
  const url = await startMember();
  const [good = ''] = documents('good');
  slowPosts(600_000);
  const { code } = await run(['stamp', ...Array<string>(100).fill(good), '--mine', '--url', url]);
  expect(code).toBe(0);
});

it('gives the request for a signed proof a short limit once the time is up', async () => {
  const args = ['stamp', ...documents('a'), '--mine', '--url', await startMember()];
  vi.spyOn(MinichainClient.prototype, 'memberExport').mockImplementation(() => {
    vi.spyOn(Deadline.prototype, 'leftMs', 'get').mockReturnValue(0);
    return Promise.reject(new MinichainError({ code: 'not-found', detail: 'no export', status: 404 }));
  });
  const tlogProof = vi.spyOn(MinichainClient.prototype, 'tlogProof');
  await run(args);
  expect(tlogProof.mock.lastCall![1]).toEqual({ timeoutMs: 2_000 });
});

it('waits for a missing quorum only once', async () => {
  const url = await startMember();
  const unsigned = new MinichainError({ code: 'block-unsigned', detail: 'no quorum', status: 409 });
  const tlogProof = vi.spyOn(MinichainClient.prototype, 'tlogProof').mockRejectedValue(unsigned);
  await run(['stamp', ...documents('a', 'b', 'c'), '--mine', '--url', url]);
  expect(tlogProof.mock.calls.map(([, options]) => options?.timeoutMs)).toEqual([10_000, 0, 0]);
});

it('does not try an unavailable node again for every file', async () => {
  const network = vi.fn<Route>(() => ({ status: 503, body: { code: 'busy', detail: 'busy' } }));
  const { code, err } = await run([
    'stamp',
    ...documents('a', 'b', 'c'),
    '--url',
    await serve({ 'GET /network': network }),
  ]);
  expect([code, network.mock.calls.length]).toEqual([1, 1]);
  expect(err).toMatch(/skipped 2 more files.*3 of 3 files failed/s);
});
