// What the forms do when the nodes change chains.
import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { t } from '../model/format.js';
import { isChainChanging, shownGenesis } from '../model/meant-chain.js';

/** The chain on which the last request of any form has failed. The form itself may disappear with that chain. */
const failedOn = signal<string | undefined>(undefined);

/**
 * Call this when a form sends a request.
 * @returns a function to call if the request fails. It returns false if `ChainNote` already shows the failure.
 */
export function beginRequest(): () => boolean {
  const genesis = shownGenesis.peek();
  failedOn.value = undefined;
  return () => {
    failedOn.value = genesis;
    return genesis === shownGenesis.peek();
  };
}

/** Calls `forget` whenever another chain replaces the one that the page has shown. */
export function onOtherChain(forget: () => void): void {
  let last: string | undefined;
  shownGenesis.subscribe((genesis) => {
    if (genesis === undefined) return;
    if (last !== undefined && last !== genesis) forget();
    last = genesis;
  });
}

export function ChainNote(): JSX.Element {
  const hasFailed = failedOn.value !== undefined && failedOn.value !== shownGenesis.value;
  return (
    <>
      {hasFailed && (
        <p class="error" role="alert">
          {t('post.failedBefore')}
        </p>
      )}
      {isChainChanging.value && <p class="faint">{t('ui.error.changing')}</p>}
    </>
  );
}
