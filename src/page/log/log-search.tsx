import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Timeline } from '../history/timeline.jsx';
import { utcTime } from '../../client/history-csv.js';
import { t } from '../model/format.js';
import { HOME_URL } from '../model/network.js';
import { excerpt } from '../model/printable.js';
import { Hits } from '../panels/search-page.jsx';
import { Panel } from '../ui/panel.jsx';
import { useAnswer } from '../ui/use-answer.js';
import { EntryRow, EntryRows, KeyLink } from './entry-row.jsx';
import { findText, hasHistory } from './find.js';
import { HistoryDownloads } from './history-downloads.jsx';
import { usePolled } from './use-polled.js';

interface TextSearchProps {
  readonly query: string;
  readonly isKey: boolean;
  readonly after: string | undefined;
  readonly onOlder: (after: string | undefined) => void;
}

/** Opens the history if the query is a key, or becomes one. Any other query is searched for as text. */
export function LogSearch({ query }: { readonly query: string }): JSX.Element {
  const { value: isKey, error } = usePolled<boolean>(query, async (last) => last === true || hasHistory(query));
  const [after, setAfter] = useState<string | undefined>();
  const [wantsText, setWantsText] = useState(false);
  if (isKey === undefined) return <p class="notice">{error ?? t('search.busy')}</p>;
  return (
    <>
      {isKey && (
        <Timeline entryKey={query} Row={EntryRow}>
          <HistoryDownloads entryKey={query} />
        </Timeline>
      )}
      {isKey && !wantsText ? (
        <p>
          <button type="button" onClick={() => setWantsText(true)}>
            {t('log.search.asText')}
          </button>
        </p>
      ) : (
        <TextSearch key={after} query={query} isKey={isKey} after={after} onOlder={setAfter} />
      )}
    </>
  );
}

function TextSearch({ query, isKey, after, onOlder }: TextSearchProps): JSX.Element {
  const { value, error } = useAnswer(query, () => findText(query, after));
  if (value === undefined) return <p class="notice">{error ?? t('search.busy')}</p>;
  const { entries, similarKeys, others, examined, time, next } = value;
  return (
    <Panel title={t('search.title', { query: excerpt(query, 40) })} url={`${HOME_URL}/history?order=newest`}>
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
      {next !== undefined && (
        <button type="button" onClick={() => onOlder(next)}>
          {t('log.search.older')}
        </button>
      )}
    </Panel>
  );
}
