import { effect, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { Http } from '../../client/http.js';
import { t } from '../model/format.js';
import { HOME_URL, homeRestarts } from '../model/network.js';

/**
 * Why the page may no longer do what it should:
 * - `outdated`: the node was upgraded and has another page now; parts of this one cannot be loaded any more.
 * - `translated`: a translator has replaced the texts, so that the page cannot change them.
 * - `broken`: an error that nobody expected.
 */
type Trouble = 'outdated' | 'translated' | 'broken';

const trouble = signal<Trouble | undefined>(undefined);

/** Browsers and their add-ons put translated texts into this element, which the page itself does not use. */
const TRANSLATED = 'font';

/** Compares the page that runs here with the one that the node serves now. @param isTorn whether a part of this one is gone. */
async function checkVersion(isTorn = false): Promise<void> {
  const script = document.querySelector<HTMLScriptElement>('script[type=module][src]')?.getAttribute('src');
  const served = await new Http(HOME_URL).text('/').catch(() => undefined);
  if (script != null && served?.includes('<script') && (isTorn || !served.includes(script))) trouble.value = 'outdated';
}

export function watchForTrouble(): void {
  // Vite says so when a part of the page cannot be loaded.
  addEventListener('vite:preloadError', () => void checkVersion(true));
  effect(() => {
    if (homeRestarts.value > 0) void checkVersion();
  });
  // Browsers also report resize loops here, without an error.
  addEventListener('error', ({ error }) => {
    if (error instanceof Error) trouble.value ??= 'broken';
  });
  const observer = new MutationObserver((changes) => {
    const isTranslated = changes.some(({ addedNodes }) =>
      [...addedNodes].some(({ nodeName }) => nodeName.toLowerCase() === TRANSLATED),
    );
    if (!isTranslated) return;
    trouble.value = 'translated';
    observer.disconnect();
  });
  observer.observe(document.getElementById('page')!, { childList: true, subtree: true });
}

/** Stands above the page, in a root of its own: it has to appear also where the rest cannot be drawn any more. */
export function Notice(): JSX.Element | null {
  if (trouble.value === undefined) return null;
  return (
    <div class="trouble" role="alert">
      <p>{t(`ui.trouble.${trouble.value}`)}</p>
      <button type="button" onClick={() => location.reload()}>
        {t('ui.reload')}
      </button>
    </div>
  );
}
