// What the first view knows of the reader's secret keys. The code that reads them loads only if there are any.
import { signal, type ReadonlySignal } from '@preact/signals';
import { ignoringErrors } from '../../common/ignoring-errors.js';

export const KEY_ITEM_PREFIX = 'wallet key ';

export function keyItems(): string[] {
  return (ignoringErrors(() => Object.keys(localStorage)) ?? []).filter((item) => item.startsWith(KEY_ITEM_PREFIX));
}

const ownHasHadKeys = signal(keyItems().length > 0);
/** Stays true when the last key is forgotten, so that the dialog in which that happens stays open. */
export const hasHadKeys: ReadonlySignal<boolean> = ownHasHadKeys;

export function noteKeys(): void {
  ownHasHadKeys.value = true;
}
