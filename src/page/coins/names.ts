// Nodes know only keys. The page recognises the cast, the nodes' ids, and this browser's keys and typed names.
import { computed, signal } from '@preact/signals';
import { hexOf } from '../../client/bytes.js';
import { shortKey, walletKeyOf } from '../../client/payments/wallets.js';
import { CAST, isWalletName, practiceWallet } from '../../consensus/coins/wallet.js';
import { keep, recall } from '../language/kept.js';
import { nodeTips } from '../model/network.js';
import { ownWallets } from './own-wallets.js';

export interface NamedWallet {
  readonly name: string;
  readonly key: string;
}

const STORAGE_KEY = 'wallet names';
const MAX_REMEMBERED = 500;
/** Each wallet in a list costs a request after every block. */
const MAX_LISTED = 40;

/** Practice wallets, newest first. */
const typedNames = signal((recall(STORAGE_KEY) ?? '').split(' ').filter(isWalletName).slice(0, MAX_REMEMBERED));
/** Wallets whose key does not follow from their name, newest first. They are forgotten when the page closes. */
const labelled = signal<readonly NamedWallet[]>([]);

/** A string, so that a new tip does not derive all keys again. Node ids contain no spaces. */
const joinedNodeIds = computed(() => nodeTips.value.map(({ nodeId }) => nodeId).join(' '));
export const nodeIds = computed(() => joinedNodeIds.value.split(' ').filter((id) => id !== ''));

/** The known names from which a key follows. Only these mean the same wallet when they are typed into a form. */
export const practiceNames = computed(() => [
  ...new Set([...CAST, ...typedNames.value.toSorted(), ...nodeIds.value.toSorted()]),
]);

const nameByKey = computed(() => {
  const names = new Map<string, string>();
  const practice = practiceNames.value.map((name) => ({ name, key: hexOf(practiceWallet(name).key) }));
  for (const { name, key } of [...ownWallets.value, ...labelled.value, ...practice])
    if (!names.has(key)) names.set(key, name);
  return names;
});

export const namedWallets = computed((): NamedWallet[] => [...nameByKey.value].map(([key, name]) => ({ name, key })));

/** The named wallets, without the reader's older names if there are too many. */
export const listedWallets = computed((): NamedWallet[] => {
  const older = new Set([
    ...typedNames.value.slice(MAX_LISTED),
    ...labelled.value.slice(MAX_LISTED).map(({ name }) => name),
    ...ownWallets.value.slice(MAX_LISTED).map(({ name }) => name),
  ]);
  return namedWallets.value.filter(({ name }) => !older.has(name));
});

/** Returns the wallet's name, or its shortened key. A component that calls this is redrawn when the names change. */
export function nameOf(key: string): string {
  return nameByKey.value.get(key) ?? shortKey(key);
}

export function hasName(key: string): boolean {
  return nameByKey.value.has(key);
}

/** @throws MinichainError `bad-wallet` */
export function keyOf(name: string): string {
  return labelled.value.find((wallet) => wallet.name === name)?.key ?? walletKeyOf(name, nodeIds.value);
}

/** @param key by default, that of the practice wallet with this name. */
export function rememberName(name: string, key?: string): void {
  if (key !== undefined) {
    const others = labelled.peek().filter((wallet) => wallet.name !== name && wallet.key !== key);
    labelled.value = [{ name, key }, ...others].slice(0, MAX_REMEMBERED);
  } else if (typedNames.peek().includes(name) || (isWalletName(name) && !hasName(hexOf(practiceWallet(name).key)))) {
    typedNames.value = [...new Set([name, ...typedNames.peek()])].slice(0, MAX_REMEMBERED);
    keep(STORAGE_KEY, typedNames.peek().join(' '));
  }
}
