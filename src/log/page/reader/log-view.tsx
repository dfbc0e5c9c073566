import './log.css';
import type { JSX } from 'preact';
import { useEffect, useLayoutEffect } from 'preact/hooks';
import type { Members } from '../../../client/answers.js';
import { announce } from '../../../page/model/announce.js';
import { showsDetails } from '../../../page/model/details.js';
import { t } from '../../../page/model/format.js';
import { home, homeUrl } from '../../../page/model/network.js';
import { excerpt } from '../../../page/model/printable.js';
import { request } from '../../../page/model/rest.js';
import { route } from '../../../page/model/route.js';
import { BacklogNote } from '../../../page/ui/backlog-note.jsx';
import { EntryPage } from '../../../page/panels/entry-page.jsx';
import { MembersPanel, Sentences } from '../panels/members-panel.jsx';
import { ProofPage } from '../../../page/proof/lazy-proof.jsx';
import { SearchForm, searchRepeats } from '../../../page/ui/search-form.jsx';
import { wholeWords } from '../../../page/ui/whole-words.jsx';
import { ContentAndText } from './entry-content.jsx';
import { EntrySigner } from './entry-signer.jsx';
import { healthText, type HealthText } from './health-text.js';
import { setMemberKeys } from './log-entry.js';
import { LogSearch } from './log-search.jsx';
import { MemberRows } from './member-rows.jsx';
import { NewestEntries } from './newest-entries.jsx';
import { usePolled } from './use-polled.js';

/** A node that hangs must not look healthy for long. */
const TIMEOUT_MS = 5_000;

/** The page of a network with members: the log's health, a search box, and entries. */
export function LogView(): JSX.Element {
  const to = route.value;
  const { value, error } = usePolled('', loadMembers);
  const isLost = error !== undefined || home.value?.link === 'down';
  const { mood, summary, reason } = headlineOf(value, isLost);
  useEffect(() => announce(`${summary} ${reason}`), [mood, summary]);
  useLayoutEffect(() => scrollTo(0, 0), [to]);
  const query = to.name === 'search' ? to.id : '';
  return (
    <div class="log-view">
      <h1 class={`is-${mood}`}>
        {wholeWords(summary)} <span class="health-reason">{wholeWords(reason)}</span>
      </h1>
      {to.name === 'overview' && !isLost && <BacklogNote />}
      <Sentences title={t('log.problems')} texts={value?.alarms ?? []} />
      <SearchForm key={`form ${query}`} hint={t('log.search.hint')} query={query}>
        <button type="submit" class="primary">
          {t('log.search.button')}
        </button>
      </SearchForm>
      {to.name === 'overview' && value !== undefined && !isLost && (
        <MembersPanel>
          <MemberRows members={value.members} />
          <Sentences title={t('log.problems')} texts={problemsOf(value, mood)} />
        </MembersPanel>
      )}
      {to.name === 'overview' && value !== undefined && <NewestEntries />}
      {to.name === 'search' && value !== undefined && (
        <LogSearch key={`results ${searchRepeats.value} ${query}`} query={query} period={to.period ?? ''} />
      )}
      {to.name === 'entry' && (
        <EntryPage id={to.id} Text={ContentAndText} Signer={EntrySigner} isBrief={!showsDetails.value} />
      )}
      {to.name === 'proof' && <ProofPage place={to.id} />}
    </div>
  );
}

async function loadMembers(): Promise<Members> {
  const view = await request(homeUrl(), 'GET /members', {}, { timeoutMs: TIMEOUT_MS });
  const members = (view.versions ?? []).flatMap((version) => version.members);
  setMemberKeys(members.map(({ key }) => key));
  return view;
}

function headlineOf(view: Members | undefined, isLost: boolean): HealthText {
  const node = excerpt(home.value?.nodeId ?? '', 40);
  if (isLost) return { mood: 'bad', summary: t('log.lost', { node }), reason: t('log.lost.why') };
  if (view?.health === undefined) return { mood: 'unknown', summary: t('log.health.starting'), reason: '' };
  return healthText(view.health, view.members);
}

/** A busy log always has a block that waits for votes, so obstacles matter only when it has stopped. */
function problemsOf({ alarms, problem, obstacles }: Members, mood: HealthText['mood']): string[] {
  const causes = mood === 'bad' ? obstacles.map(({ text }) => text) : [];
  return [...new Set([...(problem === null ? [] : [problem]), ...causes])].filter((text) => !alarms.includes(text));
}
