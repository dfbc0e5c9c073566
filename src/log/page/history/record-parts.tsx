import type { JSX } from 'preact';
import type { JoinedRow } from '../../client/history/joiner.js';
import { t } from '../../../page/model/format.js';
import { hrefOf } from '../../../page/model/route.js';

/** Says how far a long record can be trusted, and links to its entries, which each have their own proof. */
export function RecordParts({
  row: { author, record, partial },
}: {
  readonly row: Pick<JoinedRow, 'author' | 'record' | 'partial'>;
}): JSX.Element | null {
  if (partial) return <p class="record-parts error">{t('history.partial')}</p>;
  if (record === undefined || record.ids.length === 1) return null;
  return (
    <details class="record-parts">
      <summary>{t(author === null ? 'history.joinedUnsigned' : 'history.joined', { n: record.ids.length })}</summary>
      <p class="row">
        {record.ids.map((id) => (
          <a key={id} class="hash" href={hrefOf({ name: 'entry', id })}>
            {id.slice(0, 12)}…
          </a>
        ))}
      </p>
    </details>
  );
}
