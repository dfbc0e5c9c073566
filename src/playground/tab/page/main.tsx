// The entry point of minichain.html: starts the nodes, and then the ordinary page.
import { render, type JSX } from 'preact';
import { loadTexts } from '../../../page/language/language.jsx';
import { rich, t } from '../../../page/model/format.js';
import { isBlocked } from './is-blocked.js';
import { startCluster } from './start-cluster.js';
import './tab.css';

function Line(): JSX.Element {
  return (
    <aside class="in-tab">
      {rich('tab.line', { compose: <code>docker compose up --build</code>, start: <code>npm start</code> })}{' '}
      <button type="button" popovertarget="licences">
        {t('tab.licences')}
      </button>
    </aside>
  );
}

function Starting(): JSX.Element {
  return (
    <p class="tab-start" role="status">
      {t('tab.starting')}
    </p>
  );
}

function Blocked(): JSX.Element {
  return (
    <p class="tab-start" role="alert">
      {t('tab.blocked')}
    </p>
  );
}

function Failure({ reason }: { readonly reason: string }): JSX.Element {
  return (
    <div class="tab-start" role="alert">
      <p>{t('tab.failed')}</p>
      <p class="faint" lang="en">
        {reason}
      </p>
    </div>
  );
}

function show(content: JSX.Element, id = 'page'): void {
  render(content, document.getElementById(id)!);
}

function showFailure(reason: unknown): void {
  show(<Failure reason={String(reason)} />);
}

async function start(): Promise<void> {
  await loadTexts('first');
  // The lesson sheet opens in a tab of its own, and needs no nodes.
  if (new URLSearchParams(location.search).has('sheet')) {
    const { LessonSheet } = await import('../../learn/lesson-sheet.jsx');
    show(<LessonSheet />);
    return;
  }
  if (await isBlocked()) {
    // If the styles are blocked too, nothing hides this notice.
    document.querySelector('.unstarted')?.remove();
    show(<Blocked />);
    return;
  }
  show(<Line />, 'line');
  show(<Starting />);
  await startCluster({ up: () => void import('../../../page/main.jsx').catch(showFailure), failed: showFailure });
}

// The script in unstarted-notice.ts has checked the browser. Its notice stays for as long as the page is empty.
if (document.querySelector('.too-old') === null) start().catch(showFailure);
