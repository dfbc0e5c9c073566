import { effect, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { Http } from '../../client/http.js';
import { t } from '../model/format.js';
import { HOME_URL, homeRestarts } from '../model/network.js';

/**
 * Reasons why the page may have stopped working:
 * - `outdated`: the node was upgraded and serves a new page, so this page's lazy chunks can no longer be loaded.
 * - `translated`: a browser translation has replaced the texts, so the page cannot update them.
 * - `broken`: an unexpected error occurred.
 */
type Trouble = 'outdated' | 'translated' | 'broken';

const trouble = signal<Trouble | undefined>(undefined);

/** Browsers and extensions wrap translated text in this element. The page itself never uses it. */
const TRANSLATED = 'font';

/**
 * Compares the running page with the page that the node now serves.
 * @param isChunkMissing whether a chunk of the running page has failed to load.
 */
async function checkVersion(isChunkMissing = false): Promise<void> {
  const script = document.querySelector<HTMLScriptElement>('script[type=module][src]')?.getAttribute('src');
  const served = await new Http(HOME_URL).text('/').catch(() => undefined);
  if (script != null && served?.includes('<script') && (isChunkMissing || !served.includes(script)))
    trouble.value = 'outdated';
}

export function watchForTrouble(): void {
  // Vite emits this event when a chunk cannot be loaded.
  addEventListener('vite:preloadError', () => void checkVersion(true));
  effect(() => {
    if (homeRestarts.value > 0) void checkVersion();
  });
  // Browsers also report ResizeObserver loops as error events. Those have no Error object and are ignored.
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

/**
 * A banner above the page. It is rendered in its own root so that it appears even if the rest of the page fails to
 * render.
 */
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
