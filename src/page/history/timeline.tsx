import '../../consensus/browser/buffer.js';
import './timeline.css';
import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { HistoryRow } from '../../client/answers.js';
import { historyPath } from '../../client/history.js';
import { utcTime } from '../../client/history-csv.js';
import { t } from '../model/format.js';
import { HOME_URL } from '../model/network.js';
import { excerpt } from '../model/printable.js';
import { hrefOf } from '../model/route.js';
import { Signer } from './signer.jsx';
import { EntryText } from '../panels/entry-text.jsx';
import { FinalTag } from '../panels/final-tag.jsx';
import { Panel } from '../ui/panel.jsx';
import { useTimeline } from './use-timeline.js';

const STEP_ENTRIES = 50;
const MAX_TITLE_KEY = 60;

interface TimelineProps {
  readonly entryKey: string;
  readonly onFound?: (isFound: boolean) => void;
  readonly Row?: (props: { readonly entry: HistoryRow }) => JSX.Element;
  /** Shown above the entries. */
  readonly children?: ComponentChildren;
}

/** Lists the entries with a key, oldest first. Renders nothing if no entry has the key. */
export function Timeline({ entryKey: key, onFound, Row = PlainRow, children }: TimelineProps): JSX.Element | null {
  const [wanted, setWanted] = useState(STEP_ENTRIES);
  const { entries, hasMore, notice } = useTimeline(key, wanted);
  const isFound = entries.length > 0;
  useEffect(() => onFound?.(isFound), [isFound]);
  if (!isFound && notice === undefined) return null;
  const title = t('history.title', { key: excerpt(key, MAX_TITLE_KEY) });
  return (
    <Panel title={title} url={HOME_URL + historyPath({ key })} class="wide timeline">
      {notice !== undefined && <p role="status">{notice}</p>}
      {isFound && <p class="faint">{t(hasMore ? 'history.oldest' : 'history.all', { n: entries.length })}</p>}
      {children}
      <ol>
        {entries.map((entry) => (
          <Row key={entry.cursor} entry={entry} />
        ))}
      </ol>
      {hasMore && (
        <button type="button" onClick={() => setWanted(entries.length + STEP_ENTRIES)}>
          {t('history.more')}
        </button>
      )}
    </Panel>
  );
}

function PlainRow({
  entry: { time, height, block, id, author, data, final },
}: {
  readonly entry: HistoryRow;
}): JSX.Element {
  const iso = new Date(time * 1_000).toISOString();
  return (
    <li class={final === true ? 'is-final' : ''}>
      <div class="about">
        <time dateTime={iso}>{utcTime(time)} UTC</time>
        <FinalTag final={final} />
        <a href={hrefOf({ name: 'entry', id })}>{t('entry.title')}</a>
        <a href={hrefOf({ name: 'block', id: block })}>{t('block.title', { height })}</a>
        <Signer author={author} time={time} />
      </div>
      <EntryText text={data} />
    </li>
  );
}
