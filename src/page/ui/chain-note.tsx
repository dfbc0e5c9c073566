// What the forms do when the nodes change chains.
import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { t } from '../model/format.js';
import { isChainChanging, shownGenesis } from '../model/meant-chain.js';

/** The page may learn of another chain this much later than of the failure that the change has caused. */
const NOTICE_MS = 30_000;

/** When the last request of any form has failed. */
let failedMs = -Infinity;
/** Whether that request was for the previous chain. The form itself may disappear with that chain. */
const hasFailed = signal(false);
onOtherChain(() => (hasFailed.value = performance.now() - failedMs < NOTICE_MS));

/**
 * Call this when a form sends a request.
 * @returns a function to call if the request fails. It returns false if `ChainNote` already shows the failure.
 */
export function beginRequest(): () => boolean {
  const genesis = shownGenesis.peek();
  failedMs = -Infinity;
  hasFailed.value = false;
  return () => {
    failedMs = performance.now();
    hasFailed.value = genesis !== shownGenesis.peek();
    return !hasFailed.peek();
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
  return (
    <>
      {hasFailed.value && (
        <p class="error" role="alert">
          {t('post.failedBefore')}
        </p>
      )}
      {isChainChanging.value && <p class="faint">{t('ui.error.changing')}</p>}
    </>
  );
}
