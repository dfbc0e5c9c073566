import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Timeline } from '../history/timeline.jsx';
import { utcTime } from '../../client/history/history-csv.js';
import { t } from '../../../page/model/format.js';
import { homeUrl } from '../../../page/model/network.js';
import { excerpt } from '../../../page/model/printable.js';
import { Hits, IdHits, type SearchProps } from '../../../page/panels/search-page.jsx';
import { Panel } from '../../../page/ui/panel.jsx';
import { useAnswer } from '../../../page/ui/use-answer.js';
import { EntryRow, EntryRows, KeyLink } from './entry-row.jsx';
import { findText, hasHistory, isShortenedId, type Found } from './find.js';
import { HistoryDownloads } from './history-downloads.jsx';
import { usePolled } from './use-polled.js';

/** Opens the history if the query is a key, or becomes one. Any other query is searched for as text. */
export function LogSearch({ query, period }: SearchProps): JSX.Element {
  const { value: isKey, error } = usePolled<boolean>(query, async (last) => last === true || hasHistory(query));
  const [wantsText, setWantsText] = useState(isShortenedId(query));
  if (isKey === undefined) return <p class="notice">{error ?? t('search.busy')}</p>;
  return (
    <>
      {isKey && <IdHits query={query} />}
      {isKey && <Timeline key={period} entryKey={query} period={period} Row={EntryRow} Downloads={HistoryDownloads} />}
      {isKey && !wantsText ? (
        <p>
          <button type="button" onClick={() => setWantsText(true)}>
            {t('log.search.asText')}
          </button>
        </p>
      ) : (
        <TextSearch query={query} isKey={isKey} />
      )}
    </>
  );
}

function TextSearch({ query, isKey }: { readonly query: string; readonly isKey: boolean }): JSX.Element {
  const [after, setAfter] = useState<Found | undefined>();
  const { value = after, error } = useAnswer(after?.next ?? '', () => findText(query, after));
  const isBusy = value === after;
  if (value === undefined) return <p class="notice">{error ?? t('search.busy')}</p>;
  const { entries, similarKeys, others, examined, time, next } = value;
  return (
    <Panel title={t('search.title', { query: excerpt(query, 40) })} url={`${homeUrl()}/history?order=newest`}>
      {!isKey && <p>{t('log.search.noKey')}</p>}
      {!isKey && similarKeys.length > 0 && (
        <p class="row similar">
          {t('log.search.similar')}
          {similarKeys.map((key) => (
            <KeyLink key={key} entryKey={key} />
          ))}
        </p>
      )}
      <Hits hits={others} />
      <h3>{t('log.search.found', { n: entries.length })}</h3>
      <p class="labels">
        {next === undefined
          ? t('log.search.all')
          : t('log.search.some', { n: examined, time: time === undefined ? '–' : utcTime(time) })}
      </p>
      <EntryRows entries={entries} />
      {error !== undefined && <p class="error">{error}</p>}
      {next !== undefined && error === undefined && (
        <button type="button" aria-busy={isBusy} onClick={() => setAfter(value)}>
          {t(isBusy ? 'search.busy' : 'log.search.older')}
        </button>
      )}
    </Panel>
  );
}
