import { afterEach, expect, it, vi } from 'vitest';
import { newKeyFiles } from '../../client/payments/key-files.js';
import { addTexts } from '../../common/text/texts.js';
import { encodeDataTransaction } from '../../consensus/data-transaction.js';
import { checkTransaction } from '../../consensus/transaction.js';
import { readLanguage } from '../language/language-folder.js';
import { postEntry } from './post-entry.js';

addTexts(readLanguage('en'));
afterEach(() => vi.unstubAllGlobals());

const NODE = 'http://127.0.0.1:1';

/** Stores each valid entry, and loses the first responses. */
function stubNode(lostResponses = 0): Set<string> {
  const ids = new Set<string>();
  vi.stubGlobal('fetch', async (_url: string, { body }: { body: string }) => {
    const { data, timestamp, salt } = JSON.parse(body) as { data: string; timestamp: number; salt: string };
    const entry = encodeDataTransaction(data, timestamp, Buffer.from(salt, 'hex'));
    checkTransaction(entry);
    ids.add(entry.id);
    if (lostResponses-- > 0) throw new TypeError('the connection was reset');
    return Response.json({ id: entry.id });
  });
  return ids;
}

it('a second try after a lost response stores no duplicate, and a later post is a new entry', async () => {
  const ids = stubNode(2);
  await expect(postEntry(NODE, 'a draft')).rejects.toThrow('reset');
  await expect(postEntry(NODE, 'hello')).rejects.toThrow('reset');
  expect(await postEntry(NODE, 'hello')).toBe([...ids][1]);
  await postEntry(NODE, 'hello');
  expect(ids.size).toBe(3);
});

it('chooses a salt that suits a text of any length', async () => {
  const ids = stubNode();
  for (let length = 0; length < 70; length++) await postEntry(NODE, `ü${'x'.repeat(length)}`);
  expect(ids.size).toBe(70);
});

it('posts a private key only if the reader confirms', async () => {
  const ids = stubNode();
  const text = newKeyFiles().secretText.replaceAll('\n', ' ');
  vi.stubGlobal('confirm', () => false);
  await expect(postEntry(NODE, text)).rejects.toThrow('contains a private key');
  expect(ids.size).toBe(0);
  vi.stubGlobal('confirm', () => true);
  await postEntry(NODE, text);
  expect(ids.size).toBe(1);
});
