import type { JSX } from 'preact';
import { IS_SERVED_BY_NODE } from '../model/capabilities.js';
import { LanguageSwitch } from '../language/language.jsx';
import { showsDetails, switchDetails } from '../model/details.js';
import { t } from '../model/format.js';
import { home, homeUrl } from '../model/network.js';
import { excerpt } from '../model/printable.js';
import { canReload } from '../model/reload.js';
import { chapterAddress, hrefOf, isPresenting, learn, learnHref, present, presentHref, route } from '../model/route.js';
import { isConnecting, opensOnLog, showsLog } from '../model/view.js';
import { Menu } from './menu.jsx';
import { SearchForm } from './search-form.jsx';
import { NodeName } from './node-badge.jsx';

/** Returns the click handler of a link within the page. A modifier key still opens a new tab or window. */
export function withinPage(run: () => void): (event: MouseEvent) => void {
  return (event) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    run();
  };
}

export function TopBar({ Offers }: { readonly Offers: () => JSX.Element }): JSX.Element {
  const { nodeId = '', status } = home.value ?? {};
  const presentLink = (
    <a
      class="to-present"
      href={presentHref(!isPresenting.value)}
      onClick={withinPage(() => present(!isPresenting.value))}
    >
      {t(isPresenting.value ? 'top.allPanels' : 'top.present')}
    </a>
  );
  const query = route.value.name === 'search' ? route.value.id : '';
  const proofHref = hrefOf({ name: 'proof', id: 'file' });
  // The readers of a members' log come to check proofs, and everyone else comes to learn.
  const isForMembers = opensOnLog.value;
  return (
    <header class="top-bar">
      <a class="mark" href={hrefOf({ name: 'overview' })}>
        <svg viewBox="0 0 32 32" width="26" height="26" aria-hidden="true">
          <path d="M9 16h14M9 16l9 9" />
          <rect class="node-0" x="2" y="10" width="12" height="12" rx="3" />
          <rect class="node-1" x="19" y="10" width="12" height="12" rx="3" />
          <rect class="branch" x="15" y="22" width="9" height="9" rx="2.4" />
        </svg>
        <span>minichain</span>
      </a>
      {nodeId !== '' && (
        <span class="whose">
          <span class="as">{t('top.seenBy')}</span> <NodeName id={nodeId} />
          {status && <span class="faint">{t('top.network', { name: excerpt(status.network, 24) })}</span>}
        </span>
      )}
      {!showsLog.value && <SearchForm hint={t('top.searchHint')} query={query} />}
      <nav>
        {route.value.name !== 'overview' && (
          <a class="view" href={hrefOf({ name: 'overview' })}>
            {t(isForMembers ? 'top.log' : 'top.overview')}
          </a>
        )}
        {isForMembers && route.value.name !== 'blocks' && (
          <a class="view" href={hrefOf({ name: 'blocks' })}>
            {t('top.blocks')}
          </a>
        )}
        {isPresenting.value && presentLink}
        {isForMembers ? (
          <a class="button" href={proofHref}>
            {t('top.proof')}
          </a>
        ) : (
          // Until the node responds, the network may turn out to have members.
          chapterAddress.value === undefined && !isConnecting.value && <Offers />
        )}
        <Menu name={t('top.more')} label={<span>{t('top.more')}</span>}>
          {isForMembers ? (
            <a href={learnHref('')} onClick={withinPage(() => learn(''))}>
              {t('top.lesson')}
            </a>
          ) : (
            <a href={proofHref}>{t('top.proof')}</a>
          )}
          {!showsLog.value && !isPresenting.value && presentLink}
          {IS_SERVED_BY_NODE && <a href={`${homeUrl()}/docs`}>API</a>}
          <button type="button" aria-pressed={showsDetails.value} title={t('top.detailsHint')} onClick={switchDetails}>
            {t('top.details')}
          </button>
        </Menu>
        <LanguageSwitch isDisabled={!canReload.value} />
      </nav>
    </header>
  );
}
