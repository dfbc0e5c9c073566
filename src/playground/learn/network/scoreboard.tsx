import { useSignalEffect, type ReadonlySignal, type Signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import type { JSX } from 'preact';
import { t } from '../../../page/model/format.js';
import { Fact } from '../../../page/ui/fact.jsx';
import { labNodes } from '../../lab/page/lab.js';
import { until } from '../until.js';
import { WithBadges } from '../with-badges.jsx';
import { afterKills, nextScore, outcomeOf, type Score } from './score.js';
import { readView } from './view.js';
import './scoreboard.css';

interface Props {
  readonly score: Signal<Score>;
  /** Whether a button's kills are under way. A view from that time would show only some of them. */
  readonly isKilling: ReadonlySignal<boolean>;
}

/** Shows the score, and keeps it up to date, because the reader can kill nodes on the map at any time. */
export function Scoreboard({ score, isKilling }: Props): JSX.Element {
  useEffect(() => {
    const shown = new AbortController();
    const keepScore = async (): Promise<boolean> => {
      const before = score.peek();
      const view = await readView();
      const isCurrent = !shown.signal.aborted && !isKilling.peek() && score.peek() === before;
      if (view !== undefined && isCurrent) score.value = nextScore(before, view);
      return false;
    };
    void until(keepScore, shown.signal, Infinity);
    return () => shown.abort();
  }, [score, isKilling]);
  // The map shows a kill at once, and the next view can be seconds away.
  useSignalEffect(() => {
    const halted = labNodes.value.flatMap(({ nodeId, state }) => (state === 'running' ? [] : nodeId));
    const hasChanged = halted.some((nodeId) => score.peek().nodeIds.includes(nodeId));
    if (!isKilling.value && hasChanged) score.value = afterKills(score.peek(), halted);
  });
  const { kills, parts, newLinks, latestLinks, split } = score.value;
  const outcome = outcomeOf(score.value);
  return (
    <div class="scoreboard">
      <dl aria-live="polite" aria-atomic="true">
        <Fact name={t('net.stop.kills')}>{kills}</Fact>
        <Fact name={t('net.stop.parts')}>{parts}</Fact>
        <Fact name={t('net.stop.newLinks')}>{newLinks}</Fact>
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
