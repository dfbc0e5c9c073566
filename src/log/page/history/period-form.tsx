import type { JSX } from 'preact';
import { utcTime } from '../../client/history/history-csv.js';
import { t } from '../../../page/model/format.js';
import { goTo, hrefOf } from '../../../page/model/route.js';
import { BOUNDS, type Period } from './period.js';

/** Puts a history's period into the link. A date without a time of day means midnight. */
export function PeriodForm({
  entryKey: id,
  period,
}: {
  readonly entryKey: string;
  readonly period: Period;
}): JSX.Element {
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    const bounds = BOUNDS.flatMap((bound) => {
      const [date, time] = form.getAll(bound) as string[];
      return date || time ? `${bound}=${date}T${time || '00:00'}Z` : [];
    });
    goTo({ name: 'search', id, period: bounds.join('&') });
  };
  return (
    <form class="period" onSubmit={onSubmit}>
      <Bound name="since" label={t('history.since')} seconds={period.since} />
      <Bound name="until" label={t('history.until')} seconds={period.until} />
      <p class="row">
        <button type="submit">{t('history.apply')}</button>
        {(period.since ?? period.until) !== undefined && (
          <a href={hrefOf({ name: 'search', id })}>{t('history.whole')}</a>
        )}
      </p>
    </form>
  );
}

interface BoundProps {
  readonly name: string;
  readonly label: string;
  readonly seconds: number | undefined;
}

function Bound({ name, label, seconds = NaN }: BoundProps): JSX.Element {
  const [date = '', time = ''] = Number.isNaN(seconds)
    ? []
    : utcTime(seconds)
        .replace(/ 00:00:00$|:00$/, '')
        .split(' ');
  return (
    <fieldset>
      <legend>{label}</legend>
      <input
        type="date"
        name={name}
        aria-label={t('history.date')}
        min="1970-01-01"
        max="2105-12-31"
        defaultValue={date}
      />
      <input type="time" name={name} aria-label={t('history.time')} step="any" defaultValue={time} />
    </fieldset>
  );
}
