// The wallets whose secret keys this browser keeps. Each key has a storage item of its own, named after its public key,
// so that two tabs never overwrite each other's keys.
import { computed, effect, signal } from '@preact/signals';
import { keyFilesOf, type KeyFiles } from '../../client/payments/key-files.js';
import { ignoringErrors } from '../../common/ignoring-errors.js';
import { readKeyFile } from '../../consensus/private-key.js';
import { keep, recall } from '../language/kept.js';
import { KEY_ITEM_PREFIX, keyItems, noteKeys } from '../model/key-items.js';

export interface LabelledKey extends KeyFiles {
  /** Such as "ada". It is also the name of the key's file. */
  readonly label: string;
}

interface HeldKey extends LabelledKey {
  /** If false, the key is gone when the page closes. */
  readonly isStored: boolean;
}

export interface OwnWallet extends HeldKey {
  /** Such as "./ada", as the commands name a key file. No practice wallet can have this name. */
  readonly name: string;
}

export const OWN_PREFIX = './';
const KEY_DIGITS_IN_NAME = 8;

/** The browser's storage quota bounds this list. */
const stored = signal(readStored());
/** The keys that only this page has. The reader bounds this list. */
const unstored = signal<readonly HeldKey[]>([]);

export const ownWallets = computed((): OwnWallet[] => {
  const keys = [...stored.value, ...unstored.value.filter(({ key }) => !stored.value.some((held) => held.key === key))];
  return keys
    .map((held) => ({ ...held, name: nameAmong(keys, held) }))
    .toSorted((one, other) => one.name.localeCompare(other.name));
});

effect(() => {
  if (ownWallets.value.length > 0) noteKeys();
});

// The browser sends this event to all other tabs of the address. Unit tests have no window.
if (typeof addEventListener === 'function') addEventListener('storage', () => (stored.value = readStored()));

/** @param name such as "./ada", in any case. */
export function ownWalletNamed(name: string): OwnWallet | undefined {
  return ownWallets.value.find((wallet) => isSame(wallet.name, name));
}

/** @param label such as "ada", in any case. */
export function ownWalletLabelled(label: string): OwnWallet | undefined {
  return ownWallets.value.find((wallet) => isSame(wallet.label, label) || isSame(wallet.name, OWN_PREFIX + label));
}

export function ownWalletOf(key: string): OwnWallet | undefined {
  return ownWallets.value.find((wallet) => wallet.key === key);
}

/** Returns false, and lists nothing, if the browser's storage is blocked or full. */
export function storeKey({ key, label, secretText }: LabelledKey): boolean {
  keep(KEY_ITEM_PREFIX + key, JSON.stringify({ label, secretText }));
  stored.value = readStored();
  return stored.peek().some((held) => held.key === key);
}

/** Lists a key until the page closes. */
export function holdKey(labelled: LabelledKey): void {
  unstored.value = [...unstored.peek().filter(({ key }) => key !== labelled.key), { ...labelled, isStored: false }];
}

export function forgetKey(key: string): void {
  keep(KEY_ITEM_PREFIX + key, undefined);
  stored.value = readStored();
  unstored.value = unstored.peek().filter((held) => held.key !== key);
}

/** Two files, or two tabs, can give different keys the same label. The bare label then means neither of them. */
function nameAmong(keys: readonly HeldKey[], { key, label }: HeldKey): string {
  const isShared = keys.some((other) => other.key !== key && isSame(other.label, label));
  return `${OWN_PREFIX}${label}${isShared ? `.${key.slice(0, KEY_DIGITS_IN_NAME)}` : ''}`;
}

function isSame(one: string, other: string): boolean {
  return one.toLowerCase() === other.toLowerCase();
}

/** An item that cannot be read is skipped, but never deleted. */
function readStored(): readonly HeldKey[] {
  return keyItems().flatMap((item) => ignoringErrors(() => read(item)) ?? []);
}

function read(item: string): HeldKey | undefined {
  const { label, secretText } = JSON.parse(recall(item) ?? '') as Record<string, unknown>;
  if (typeof label !== 'string' || typeof secretText !== 'string') return undefined;
  const file = readKeyFile(secretText);
  return file.kind === 'private' ? { ...keyFilesOf(file.key.seed), label, isStored: true } : undefined;
}
