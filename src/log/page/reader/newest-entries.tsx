import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { t } from '../../../page/model/format.js';
import { home, homeUrl } from '../../../page/model/network.js';
import { request } from '../../../page/model/rest.js';
import { Panel } from '../../../page/ui/panel.jsx';
import { EntryRows } from './entry-row.jsx';
import { idsOf, isNodeEntry, waitingEntryOf, type LogEntry } from './log-entry.js';
import { readNewest } from '../history/read-newest.js';
import { usePolled } from './use-polled.js';

const ROWS = 25;
const WAITING_ROWS = 5;
const MAX_PAGES = 3;

interface Listing {
  /** The state of the node that the entries reflect. */
  readonly state: string;
  readonly entries: readonly LogEntry[];
  readonly waitingCount: number;
  readonly hasOlder: boolean;
}

export function NewestEntries(): JSX.Element {
  const [showsAll, setShowsAll] = useState(false);
  const [isPaused, setPaused] = useState(false);
  const { value, error } = usePolled<Listing>(String(showsAll), (last) => load(last, showsAll), isPaused);
  const controls = (
    <span class="row log-controls">
      <label>
        <input type="checkbox" checked={showsAll} disabled={isPaused} onChange={() => setShowsAll(!showsAll)} />{' '}
        {t('log.showAll')}
      </label>
      <button type="button" onClick={() => setPaused(!isPaused)}>
        {t(isPaused ? 'log.resume' : 'log.pause')}
      </button>
    </span>
  );
  return (
    <Panel title={t('log.newest')} url={`${homeUrl()}/history?order=newest&limit=${ROWS}`} aside={controls}>
      {error !== undefined && <p class="error">{error}</p>}
      {value?.entries.length === 0 && !value.hasOlder && <p>{t('log.empty')}</p>}
      <EntryRows entries={value?.entries ?? []} />
      {value !== undefined && value.waitingCount > WAITING_ROWS && (
        <p class="faint">{t('log.moreWaiting', { n: value.waitingCount })}</p>
      )}
      {value?.hasOlder && <p class="faint">{t('log.older')}</p>}
    </Panel>
  );
}

async function load(last: Listing | undefined, showsAll: boolean): Promise<Listing> {
  const { tip, final, mempool } = home.peek()?.status ?? {};
  const waitingCount = mempool?.transactions ?? 0;
  const state = `${tip} ${final?.hash} ${waitingCount}`;
  if (state === last?.state) return last;
  const matches = (entry: LogEntry): boolean => showsAll || !isNodeEntry(entry);
  // The mempool is read first, so that an entry that moves into a block meanwhile is not missed.
  const query = { offset: Math.max(0, waitingCount - WAITING_ROWS), limit: WAITING_ROWS };
  const pending = waitingCount === 0 ? [] : (await request(homeUrl(), 'GET /mempool', { query })).entries;
  const { records, next } = await readNewest({ matches, wanted: ROWS, maxPages: MAX_PAGES });
  const waiting = pending
    .map(waitingEntryOf)
    .filter((entry) => matches(entry) && !records.some((row) => idsOf(row).includes(entry.id)));
  return { state, waitingCount, entries: [...waiting.toReversed(), ...records], hasOlder: next !== undefined };
}
