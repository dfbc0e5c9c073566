import { effect, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { IS_SERVED_BY_NODE } from '../model/capabilities.js';
import { Http } from '../../client/http/http.js';
import { homeRestarts } from '../model/changes.js';
import { needsLogin } from '../model/connection.js';
import { duration, t } from '../model/format.js';
import { chainAhead, finalBlock, home, homeUrl } from '../model/network.js';
import { areEventsHeld, areStreamsFull } from '../model/node-feed.js';
import { hasLostWayIn, servingNode, servingUrl } from '../model/node-states.js';
import { plug } from '../model/plug.js';
import { canReload } from '../model/reload.js';
import { whenVisibleAfter } from '../streams/batches.js';
import { RETRY_MS } from './use-answer.js';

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

/** Compares the running page with the page that the node now serves. The script's name changes with any of its chunks. */
async function checkVersion(): Promise<void> {
  if (!IS_SERVED_BY_NODE || trouble.peek() === 'outdated' || servingNode.peek()?.link === 'down') return;
  const script = document.querySelector<HTMLScriptElement>('script[type=module][src]')?.getAttribute('src');
  const served = await new Http(servingUrl()).text('/').catch(() => undefined);
  if (script != null && served?.includes('<script') && !served.includes(script)) trouble.value = 'outdated';
}

/** Vite requests each style sheet only once, even if its chunk is imported again. */
function retryStyleSheet({ target: link }: Event): void {
  if (!(link instanceof HTMLLinkElement) || link.rel !== 'stylesheet' || trouble.peek() === 'outdated') return;
  whenVisibleAfter(RETRY_MS, () => link.replaceWith(link.cloneNode()));
}

export function watchForTrouble(): void {
  // Vite emits this event when a chunk cannot be loaded.
  addEventListener('vite:preloadError', () => void checkVersion());
  addEventListener('error', retryStyleSheet, { capture: true });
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

/** Describes why the clock keeps the chain from growing, or returns undefined. */
function clockTrouble(): string | undefined {
  if (chainAhead.value !== undefined) {
    const { nodeIds, waitMs } = chainAhead.value;
    const cause = t('ui.trouble.chainAhead', { nodes: nodeIds, wait: duration(waitMs) });
    // Members must not abandon their log.
    return finalBlock.value === undefined ? `${cause} ${t('ui.trouble.emptyChain')}` : cause;
  }
  const { link, nodeId = '', status } = home.value ?? {};
  const isOff = link === 'live' && status?.concerns?.includes('clock-differs') === true;
  return isOff ? t('ui.trouble.clock', { node: nodeId }) : undefined;
}

/** Says what the page does without its serving node, or returns undefined. */
function outage(): string | undefined {
  if (needsLogin.value || plug.value.isSwitching?.value === true) return undefined;
  const { url, link, nodeId: node = '' } = home.value ?? {};
  if (hasLostWayIn.value) return t('ui.trouble.noWayIn', { node });
  if (url === servingUrl() || link !== 'live') return undefined;
  return t('ui.trouble.otherNode', { down: servingNode.value?.nodeId ?? '', node });
}

/** Banners above the page. They have their own root, so that they appear even if the rest of the page fails to render. */
export function Notice(): JSX.Element {
  // An expired login also makes lazy chunks fail, so it is the more useful explanation.
  const reloadFor = needsLogin.value ? 'login' : canReload.value ? trouble.value : undefined;
  const isHeld = areEventsHeld.value && home.value?.link === 'live';
  const clock = clockTrouble();
  const withoutNode = outage();
  return (
    <>
      {reloadFor !== undefined && (
        <Banner text={t(`ui.trouble.${reloadFor}`)}>
          <button type="button" onClick={() => location.reload()}>
            {t('ui.reload')}
          </button>
        </Banner>
      )}
      {withoutNode !== undefined && (
        <Banner text={withoutNode} role="status">
          <HomeLink />
        </Banner>
      )}
      {isHeld && <Banner text={t(areStreamsFull.value ? 'ui.trouble.streams' : 'ui.trouble.events')} />}
      {/* The wait counts down, and a screen reader would read out every change of an alert. */}
      {clock !== undefined && <Banner text={clock} role="note" />}
    </>
  );
}

/** Leads to the page of the node that stands in for the serving node, where a reload works. */
function HomeLink(): JSX.Element | null {
  if (!IS_SERVED_BY_NODE || home.value?.link !== 'live') return null;
  const addressThere = (): string => `${homeUrl()}/${location.search}${location.hash}`;
  return (
    // This page's address may have changed since the link was drawn.
    <a href={addressThere()} onClick={({ currentTarget }) => (currentTarget.href = addressThere())}>
      {t('ui.trouble.openOther', { node: home.value.nodeId })}
    </a>
  );
}

interface BannerProps {
  readonly text: string;
  readonly role?: 'alert' | 'note' | 'status';
  readonly children?: JSX.Element;
}

function Banner({ text, role = 'alert', children }: BannerProps): JSX.Element {
  return (
    <div class="trouble" role={role}>
      <p>{text}</p>
      {children}
    </div>
  );
}
