// How a key gets into the browser: the reader makes a new one, or opens a file.
import { keyFilesOf, newKeyFiles } from '../../client/payments/key-files.js';
import { readKeyFile } from '../../consensus/private-key.js';
import { IS_STORAGE_PRIVATE } from '../model/capabilities.js';
import { t } from '../model/format.js';
import { excerpt } from '../model/printable.js';
import { forgetKey, holdKey, ownWalletLabelled, ownWalletOf, storeKey, type LabelledKey } from './own-wallets.js';

export const MAX_LABEL_CHARS = 24;
/** Far more than any key file, so that a film that was chosen by mistake is not read. */
const MAX_FILE_BYTES = 65_536;
const MAX_FILE_NAME_CHARS = 40;
const FALLBACK_LABEL = 'wallet';

export type KeyOutcome =
  | { readonly kind: 'made' | 'opened' | 'known'; readonly key: string }
  /**
   * The browser cannot store the new key. A page never learns whether a download succeeded, so the wallet is listed
   * only once the reader has opened the saved file.
   */
  | { readonly kind: 'unsaved'; readonly unsaved: LabelledKey }
  | { readonly kind: 'error'; readonly text: string };

export function makeWallet(typed: string): KeyOutcome {
  const label = typed.normalize().trim().replace(/^\.\//, '');
  if (label === '' || label !== labelFrom(label)) return failure(t('money.keys.badName', { n: MAX_LABEL_CHARS }));
  const namesake = ownWalletLabelled(label);
  if (namesake !== undefined) return failure(t('money.keys.taken', { name: namesake.name }));
  const made = { ...newKeyFiles(), label };
  // The chain of minichain.html ends with the page too, so its keys need no storage.
  if (!IS_STORAGE_PRIVATE) holdKey(made);
  else if (!storeKey(made)) return { kind: 'unsaved', unsaved: made };
  return { kind: 'made', key: made.key };
}

export async function openWallet(file: File): Promise<KeyOutcome> {
  const shown = { file: excerpt(file.name, MAX_FILE_NAME_CHARS) };
  const text = await file
    .slice(0, MAX_FILE_BYTES)
    .text()
    .catch(() => undefined);
  if (text === undefined) return failure(t('money.keys.unreadable', shown));
  const read = readKeyFile(text);
  if (read.kind === 'unusable' && read.keyCount)
    return failure(t('money.keys.file.several', { ...shown, n: read.keyCount }));
  if (read.kind !== 'private') return failure(t(`money.keys.file.${read.kind}`, shown));
  const files = keyFilesOf(read.key.seed);
  const known = ownWalletOf(files.key);
  const opened = { ...files, label: known?.label ?? (labelFrom(file.name) || FALLBACK_LABEL) };
  // The file proves that the key is saved, so it can leave a storage that others read.
  if (!IS_STORAGE_PRIVATE) forgetKey(files.key);
  holdKey(opened);
  return { kind: known === undefined ? 'opened' : 'known', key: files.key };
}

/** Turns a file's name, such as "ada (1).txt", into a label, such as "ada-1". */
function labelFrom(name: string): string {
  const words =
    name
      .normalize()
      .replace(/\.\w+$/, '')
      .match(/[\p{L}\p{M}\p{N}_-]+/gu) ?? [];
  return words.join('-').slice(0, MAX_LABEL_CHARS);
}

function failure(text: string): KeyOutcome {
  return { kind: 'error', text };
}
