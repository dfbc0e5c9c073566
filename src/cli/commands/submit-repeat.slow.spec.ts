// A successful post has added what the caller asked for, unless the caller repeats it deliberately.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { run } from '../../../test/support/cli-rig.js';
import { startPaymentProxy, type OnPost } from '../../../test/support/payment-proxy.js';
import { startRestApp } from '../../../test/support/rest-app.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { MinichainClient, prepareEntries, signEntry, type PreparedEntry } from '../../client/client.js';
import { publicKeyOf, signerOf } from '../../consensus/ed25519.js';
import { privateKeyFile } from '../../consensus/ssh-signature.js';
import { EXIT } from '../kit/exit.js';

const SEED = Buffer.alloc(32, 7);
const TEXT = 'door 3 opened';

interface Rig {
  readonly url: string;
  readonly api: MinichainClient;
  readonly signed: PreparedEntry;
  /** Runs `submit --key`, through a proxy if `onPost` is given. */
  readonly submit: (onPost?: OnPost) => ReturnType<typeof run>;
}

async function start(settings: Record<string, string> = {}): Promise<Rig> {
  const app = await startRestApp(settings);
  onTestFinished(() => app.close());
  const url = `http://127.0.0.1:${app.port}`;
  const api = new MinichainClient(url);
  const key = join(temporaryDirectory(), 'key');
  writeFileSync(key, privateKeyFile({ seed: SEED, publicKey: publicKeyOf(SEED) }), { mode: 0o600 });
  const signer = { publicKey: publicKeyOf(SEED), sign: signerOf(SEED) };
  const signed = await signEntry(TEXT, signer, (await api.network()).genesis);
  const submit: Rig['submit'] = async (onPost) =>
    run(['submit', TEXT, '--key', key, '--url', onPost ? await startPaymentProxy(url, onPost, '/blocks') : url]);
  return { url, api, signed, submit };
}

const KNOWN = { code: EXIT.failed, out: '', err: expect.stringContaining('(entry-known)') };
const uncertain = (reason: string) => ({ ...KNOWN, err: expect.stringMatching(`uncertain: .*${reason}`) });
const loseFirstResponse: OnPost = (deliver, earlier) => deliver().then((answer) => (earlier > 0 ? answer : undefined));

it('--key succeeds after its own lost response, but not for a text that was there before', async () => {
  const { api, submit } = await start();
  expect(await submit(loseFirstResponse)).toMatchObject({ code: EXIT.ok });
  expect(await submit()).toEqual(KNOWN);
  await api.mine(1);
  expect(await submit(loseFirstResponse)).toEqual(uncertain('entry-known'));
});

it('--key is uncertain if its request is lost, and an equal entry arrives before the retry', async () => {
  const { api, signed, submit } = await start();
  const overtaken: OnPost = (deliver, earlier) =>
    earlier === 0 ? api.submit(signed).then(() => undefined) : deliver();
  expect(await submit(overtaken)).toEqual(uncertain('entry-known'));
});

it('--key is uncertain if a refusal follows a lost response, and only then', async () => {
  const { submit } = await start();
  const refuse = (): Promise<Response> => Promise.resolve(Response.json({ code: 'forbidden' }, { status: 403 }));
  expect((await submit(refuse)).err).toMatch(/^minichain: (?!uncertain).*403/);
  const refusingRetry: OnPost = (deliver, earlier) => (earlier === 0 ? loseFirstResponse(deliver, 0) : refuse());
  expect(await submit(refusingRetry)).toEqual(uncertain('403'));
});

it('--key fails if an equal entry arrives just before its own', async () => {
  const { api, signed, submit } = await start();
  expect(await submit((deliver) => api.submit(signed).then(deliver))).toEqual(KNOWN);
});

it('a signed entry can be posted again, and is reported as known', async () => {
  const { url, api, signed } = await start();
  expect(await api.submit(signed)).toEqual({ id: signed.id, status: 'pending' });
  expect(await api.submit(signed)).toEqual({ id: signed.id, status: 'pending', wasKnown: true });
  expect(await api.submitAll(['new', signed])).toMatchObject({ knownIds: [signed.id] });
  await api.mine(1);
  const waited = await api.ask('POST /blocks', { query: { wait: 1 }, body: signed.body });
  expect(waited.body).toMatchObject({ confirmations: 1, wasKnown: true });
  expect(await run(['submit', TEXT, '--signature', '-', '--url', url], { stdin: signed.body.signature! })).toEqual({
    code: EXIT.ok,
    out: `${signed.id} is already in a block\n`,
    err: '',
  });
});

it('equal texts in a list are separate entries, unless the caller chooses the salt', async () => {
  const { api } = await start();
  const texts = [TEXT, TEXT];
  await api.submitAll(texts);
  await api.submitAll(prepareEntries(texts));
  await api.submitAll(texts, { salt: Uint8Array.of(1) });
  expect((await api.status()).mempool.transactions).toBe(5);
});

it('--mine mines on while earlier entries fill the blocks', async () => {
  const { url, api } = await start({ MINICHAIN_BLOCKCHAIN_MAX_BLOCK_BYTES: '32768' });
  const large = 'x'.repeat(12_000);
  await api.submitAll([large, large, large, large]);
  expect((await run(['submit', large, '--mine', '--timeout', '10', '--url', url])).out).toContain('is in block 3 ');
});
