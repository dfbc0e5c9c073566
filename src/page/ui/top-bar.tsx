import type { JSX } from 'preact';
import { LanguageSwitch } from '../language/language.jsx';
import { showsDetails, switchDetails } from '../model/details.js';
import { t } from '../model/format.js';
import { home } from '../model/network.js';
import { excerpt } from '../model/printable.js';
import { chapterNumber, hrefOf, isPresenting, learn, learnHref, present, presentHref, route } from '../model/route.js';
import { opensOnLog, showsLog } from '../model/view.js';
import { SearchForm } from './search-form.jsx';
import { NodeName } from './node-badge.jsx';

export function TopBar(): JSX.Element {
  const { nodeId = '', status } = home.value ?? {};
  /** Handles a link within the page, unless a modifier key asks for a new tab or window. */
  const here = (event: MouseEvent, run: () => void): void => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    run();
  };
  return (
    <header class="top-bar">
      <a class="mark" href={hrefOf({ name: 'overview' })}>
        <svg viewBox="0 0 32 32" width="26" height="26" aria-hidden="true">
          <path d="M9 16h14M9 16l9 9" />
          <rect class="node-0" x="2" y="10" width="12" height="12" rx="3" />
          <rect class="node-1" x="19" y="10" width="12" height="12" rx="3" />
          <rect class="branch" x="15" y="22" width="9" height="9" rx="2.4" />
        </svg>
        minichain
      </a>
      {nodeId !== '' && (
        <span class="whose">
          <span class="as">{t('top.seenBy')}</span> <NodeName id={nodeId} />
          {status && <span class="faint">{t('top.network', { name: excerpt(status.network, 24) })}</span>}
        </span>
      )}
      {!showsLog.value && <SearchForm hint={t('top.searchHint')} />}
      <nav aria-label={t('top.more')}>
        {route.value.name !== 'overview' && (
          <a href={hrefOf({ name: 'overview' })}>{t(opensOnLog.value ? 'top.log' : 'top.overview')}</a>
        )}
        {opensOnLog.value && route.value.name !== 'blocks' && (
          <a href={hrefOf({ name: 'blocks' })}>{t('top.blocks')}</a>
        )}
        {chapterNumber.value === undefined && (
          <a href={learnHref(1)} onClick={(event) => here(event, () => learn(1))}>
            {t('top.learn')}
          </a>
        )}
        {!showsLog.value && (
          <a
            class="to-present"
            href={presentHref(!isPresenting.value)}
            onClick={(event) => here(event, () => present(!isPresenting.value))}
          >
            {isPresenting.value ? t('top.allPanels') : t('top.present')}
          </a>
        )}
        <a href={hrefOf({ name: 'proof', id: 'file' })}>{t('top.proof')}</a>
        <a href="docs">API</a>
        <button
          type="button"
          class="details"
          aria-pressed={showsDetails.value}
          title={t('top.detailsHint')}
          onClick={switchDetails}
        >
          {t('top.details')}
        </button>
        <LanguageSwitch />
      </nav>
    </header>
  );
}
