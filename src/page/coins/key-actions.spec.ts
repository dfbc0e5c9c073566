import '../../common/english.js';
import { generateKeyPairSync } from 'node:crypto';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { newKeyFiles } from '../../client/payments/key-files.js';
import { addTexts } from '../../common/text/texts.js';
import { readLanguage } from '../language/language-folder.js';
import { makeWallet, openWallet } from './key-actions.js';
import { forgetKey, ownWalletNamed, ownWallets } from './own-wallets.js';

addTexts(readLanguage('en'));

/** As in a browser, the items are the only enumerable properties. */
class FakeStorage {
  getItem(item: string): string | null {
    return (Reflect.get(this, item) as string | undefined) ?? null;
  }

  setItem(item: string, value: string): void {
    Reflect.set(this, item, value);
  }

  removeItem(item: string): void {
    Reflect.deleteProperty(this, item);
  }
}

let storage: FakeStorage;
beforeEach(() => {
  storage = new FakeStorage();
  vi.stubGlobal('localStorage', storage);
});
afterEach(() => {
  for (const { key } of ownWallets.value) forgetKey(key);
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

const names = (): string[] => ownWallets.value.map(({ name }) => name);
const open = (text: string, name = 'ada'): ReturnType<typeof openWallet> => openWallet(new File([text], name));

it('makes one wallet for each valid name', () => {
  expect(makeWallet(' ada ').kind).toBe('made');
  for (const name of ['ADA', './ada', '', 'a b', 'ada.pub', 'a/b']) expect(makeWallet(name).kind, name).toBe('error');
  expect(names()).toEqual(['./ada']);
});

it('opens a file with a BOM and CRLF, and knows its key under another file name', async () => {
  const { key, secretText } = newKeyFiles();
  const saved = `\ufeff${secretText.replaceAll('\n', '\r\n')}`;
  expect(await open(saved, 'ada (1).txt')).toEqual({ kind: 'opened', key });
  expect(await open(secretText, 'copy')).toEqual({ kind: 'known', key });
  expect(ownWallets.value).toMatchObject([{ name: './ada-1', secretText }]);
});

it('stores no key from a file, and says if a file has several', async () => {
  const [{ key, secretText }, other] = [newKeyFiles(), newKeyFiles()];
  expect(await open(secretText + other.secretText)).toEqual({
    kind: 'error',
    text: expect.stringContaining('2 different'),
  });
  await open(`My key:\n${secretText}`);
  expect([ownWallets.value, Object.keys(storage)]).toMatchObject([[{ key, isStored: false }], []]);
});

it('keeps the letters of a file name such as Jürgen, also as macOS spells it', async () => {
  await open(newKeyFiles().secretText, 'Jürgen'.normalize('NFD'));
  expect(names()).toEqual(['./Jürgen']);
  expect(makeWallet('zoë').kind).toBe('made');
});

it('says what is wrong with a file that cannot pay', async () => {
  const { secretText, publicText } = newKeyFiles();
  const pem = { type: 'pkcs8', format: 'pem' } as const;
  const locked = generateKeyPairSync('ed25519').privateKey.export({ ...pem, cipher: 'aes-128-cbc', passphrase: 'x' });
  for (const [text, message] of [
    [publicText, 'is a public key'],
    [locked, 'has a passphrase'],
    [generateKeyPairSync('x25519').privateKey.export(pem), 'is not a complete Ed25519 key'],
    [secretText.slice(0, 200), 'is not a complete Ed25519 key'],
    ['', 'is not a complete Ed25519 key'],
  ] as const) {
    expect(await open(text)).toEqual({ kind: 'error', text: expect.stringContaining(message) });
  }
  expect(names()).toEqual([]);
});

it("keeps another tab's key of the same name, and lets the bare name mean neither", () => {
  const other = newKeyFiles();
  storage.setItem(`wallet key ${other.key}`, JSON.stringify({ label: 'Ada', secretText: other.secretText }));
  storage.setItem('wallet key damaged', '{');
  makeWallet('ada');
  expect(names()).toHaveLength(2);
  expect(ownWalletNamed('./ada')).toBeUndefined();
  expect(ownWalletNamed(`./ada.${other.key.slice(0, 8)}`)?.key).toBe(other.key);
  expect(storage.getItem('wallet key damaged')).toBe('{');
});

it('lists a key that does not fit into the storage only after its file was opened', async () => {
  vi.spyOn(FakeStorage.prototype, 'setItem').mockImplementation(() => {
    throw new DOMException('full', 'QuotaExceededError');
  });
  const made = makeWallet('ada');
  if (made.kind !== 'unsaved') expect.unreachable(made.kind);
  expect(names()).toEqual([]);
  await open(made.unsaved.secretText);
  expect(ownWallets.value).toMatchObject([{ name: './ada', key: made.unsaved.key, isStored: false }]);
});
