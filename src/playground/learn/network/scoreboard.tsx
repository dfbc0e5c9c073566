import type { Signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import type { JSX } from 'preact';
import { t } from '../../../page/model/format.js';
import { until } from '../until.js';
import { WithBadges } from '../with-badges.jsx';
import { nextScore, outcomeOf, type Score } from './score.js';
import { readView } from './view.js';
import './scoreboard.css';

/** Shows the score, and keeps it up to date, because the reader can kill nodes on the map at any time. */
export function Scoreboard({ score }: { readonly score: Signal<Score> }): JSX.Element {
  useEffect(() => {
    const shown = new AbortController();
    const keepScore = async (): Promise<boolean> => {
      const view = await readView();
      if (view !== undefined && !shown.signal.aborted) score.value = nextScore(score.peek(), view);
      return false;
    };
    void until(keepScore, shown.signal, Infinity);
    return () => shown.abort();
  }, [score]);
  const { kills, parts, newLinks, latestLinks, split } = score.value;
  const outcome = outcomeOf(score.value);
  return (
    <div class="scoreboard">
      <dl aria-live="polite" aria-atomic="true">
        <Figure name={t('net.stop.kills')} value={kills} />
        <Figure name={t('net.stop.parts')} value={parts} />
        <Figure name={t('net.stop.newLinks')} value={newLinks} />
      </dl>
      <ul>
        {latestLinks.map(([one, other], i) => (
          <li key={newLinks - i}>
            <WithBadges text={t('net.stop.newLink', { one, other })} />
          </li>
        ))}
      </ul>
      <p role="status">
        {outcome === 'apart' && t('net.stop.split', { kills: split?.kills ?? 0 })}
        {outcome === 'healed' && t('net.stop.split.healed', { kills: split?.kills ?? 0 })}
      </p>
    </div>
  );
}

function Figure({ name, value }: { readonly name: string; readonly value: number }): JSX.Element {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{value}</dd>
    </div>
  );
}
