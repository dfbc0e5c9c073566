import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { MinichainClient } from '../../src/client/client.js';
import { TestAuthority } from '../support/certs.js';
import { begin, run } from '../support/cli-rig.js';
import { ClusterProcess } from '../support/cluster-process.js';
import { useNodeProcesses, useSharedProcesses } from '../support/node-processes.js';
import { startPrivateNode, TOKENS, type PrivateNode } from '../support/private-node.js';
import { waitFor } from '../support/wait.js';

const shared = useSharedProcesses();
const processes = useNodeProcesses();
let node: PrivateNode;
let id: string;
beforeAll(async () => {
  node = await startPrivateNode(shared);
  ({ id } = await node.admin.submit('hello'));
  await node.admin.waitFor(id);
});

function as(token: string, { url, files }: PrivateNode = node): { env: Record<string, string> } {
  return { env: { MINICHAIN_URL: url, MINICHAIN_CA: files.ca, MINICHAIN_TOKEN: token } };
}

describe('the client', () => {
  it("prefers a URL's password to the option, and keeps it out of its address", async () => {
    const url = node.url.replace('//', `//any:${encodeURIComponent(TOKENS.write)}@`);
    const client = new MinichainClient([url], { token: TOKENS.read, ca: readFileSync(node.files.ca, 'utf8') });
    await client.submit('with a password');
    expect(client.url).toBe(node.url);
  });

  it('rejects a certificate for another name', async () => {
    const authority = await TestAuthority.create();
    const server = createServer(await authority.issue('other')).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    await expect(new MinichainClient(url, { ca: authority.authority.cert }).status()).rejects.toThrow(
      'use a host name',
    );
  });

  it('says what to change', async () => {
    const ca = readFileSync(node.files.ca);
    const status = (url: string): Promise<unknown> => new MinichainClient(url, { ca }).status();
    await expect(new MinichainClient(node.url).status()).rejects.toThrow('the option `ca`');
    await expect(status(node.url)).rejects.toThrow('the option `token`');
    await expect(status(node.url.replace('https', 'http'))).rejects.toThrow('https://');
    await expect(new MinichainClient(node.url, { ca, token: TOKENS.read }).submit('x')).rejects.toThrow('that scope');
    expect(() => new MinichainClient(node.url, { ca: node.files.ca })).toThrow('not its name');
    expect(() => new MinichainClient(node.url, { ca, fetch })).toThrow('only one of the two');
  });
});

describe('the commands', () => {
  it.each([
    'status',
    'chain',
    'block 1',
    'forks',
    'peers',
    'bans',
    'mempool',
    'search hello',
    'tx ID',
    'proof ID --out -',
  ])('%s needs a read token', async (line) => {
    const argv = line.replace('ID', id).split(' ');
    expect(await run(argv, as(TOKENS.read))).toMatchObject({ code: 0 });
    expect(await run(argv, as(''))).toMatchObject({ code: 1, err: expect.stringContaining('--token') });
  });

  it.each([
    'watch',
    'mempool --follow',
    'chain --follow',
    'history k --follow',
    'status --wait',
    'submit --lines',
    'member list',
    'member export',
  ])('%s ends if the token is wrong', async (line) => {
    const ended = await run(line.split(' '), { ...as('wrong'), stdin: 'a line\n' });
    expect(ended).toMatchObject({ code: 1, err: expect.stringContaining('--token') });
  });

  it('name the missing scope', async () => {
    expect((await run(['submit', 'x'], as(TOKENS.read))).err).toContain('--scope write');
    expect((await run(['mine'], as(TOKENS.write))).err).toContain('--scope admin');
  });

  it('explain an unusable or wrong authority', async () => {
    const other = await (await TestAuthority.create()).hostFiles(processes.path);
    const errorWith = async (ca: string): Promise<string> => (await run(['status', '--ca', ca], as(TOKENS.read))).err;
    expect(await errorWith('missing.crt')).toContain('--ca: missing.crt does not exist');
    expect(await errorWith(other.key)).toContain('contains no certificate');
    expect(await errorWith(other.ca)).toContain('with --ca or in MINICHAIN_CA');
  });

  it("trust exactly the node's certificate in its container", async () => {
    const other = await (await TestAuthority.create()).hostFiles(processes.path);
    const env = { MINICHAIN_NODE_HTTP_PORT: new URL(node.url).port, MINICHAIN_HTTP_WRITE_TOKEN: TOKENS.admin };
    expect(await run(['status'], { env: { ...env, MINICHAIN_HTTP_TLS_CERT: node.files.cert } })).toMatchObject({
      code: 0,
    });
    expect(await run(['status'], { env: { ...env, MINICHAIN_HTTP_TLS_CERT: other.cert } })).toMatchObject({ code: 3 });
  });

  it('send a source of headers only a token that was given for it', async () => {
    const proof = join(processes.path, 'proof.json');
    writeFileSync(proof, JSON.stringify(await node.admin.proof(id)));
    const verify = ['verify', proof, '--headers', node.url];
    const forOtherHost = as(TOKENS.read, { ...node, url: 'https://other.invalid' });
    expect(await run(verify, as(TOKENS.read))).toMatchObject({ code: 0 });
    expect((await run(verify, forOtherHost)).err).toContain('gets only a token that is given for it');
    expect(await run([...verify, '--token', TOKENS.read], forOtherHost)).toMatchObject({ code: 0 });
    const forList = as(TOKENS.read, { ...node, url: `${node.url},${node.url}` });
    expect((await run(verify, forList)).err).toContain('gets only a token that is given for it');
  });

  it('follow a node until their token is removed', async () => {
    const own = await startPrivateNode(processes);
    const lines = ['watch', 'chain --follow', 'mempool --follow', 'status --watch'];
    const followers = lines.map((line) => begin(line.split(' '), as(TOKENS.read, own)));
    followers.push(begin(['watch'], { ...as(TOKENS.read, own), width: 100 }));
    await waitFor('all have started', () => followers.every(({ out }) => out !== ''));
    await own.admin.submit('live entry');
    await waitFor('the entry is shown', () => followers[2]!.out.includes('live entry'));
    own.keepTokens('admin');
    for (const follower of followers)
      expect([await follower.code, follower.err]).toEqual([1, expect.stringContaining('--token')]);
  });

  it('start a cluster of such nodes, and change its chain', async () => {
    const settings = [
      `[http]\nrequire_read_token = true\nwrite_token = "${TOKENS.admin}"`,
      `[http.tls]\ncert = ${JSON.stringify(node.files.cert)}\nkey = ${JSON.stringify(node.files.key)}`,
    ].join('\n');
    const cluster = await ClusterProcess.start(join(shared.path, 'cluster'), { settings });
    onTestFinished(async () => void (await cluster.stop()));
    const admin = as(TOKENS.admin, { ...node, url: cluster.url(1).replace('http', 'https') });
    expect(await run(['lab', 'mining', 'off'], admin)).toMatchObject({ code: 0, err: '' });
    const withPassword = cluster.url(1).replace('http://', `https://any:${TOKENS.admin}@`);
    const noToken = as('', { ...node, url: withPassword });
    expect(await run(['lab', 'mining', 'entries'], noToken)).toMatchObject({ code: 0, err: '' });
    expect(await run(['lab', 'new-chain'], admin)).toMatchObject({ code: 0 });
  });
});
