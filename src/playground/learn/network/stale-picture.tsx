import type { JSX } from 'preact';
import { duration, t } from '../../../page/model/format.js';
import { badgeOf } from '../../../page/model/letters.js';
import { nodeColour } from '../../../page/ui/node-badge.jsx';
import { LINK_MS, RUN_BLOCKS, type Delay, type StaleRun } from './stale-run.js';
import { stalePercent } from './stale-share.js';
import './stale-picture.css';

export const delayLabel = (delay: Delay): string => t(`net.stale.${delay}`, { time: duration(LINK_MS[delay]) });

/** Draws each run's chain as a row of blocks, with the stale blocks below their rivals. */
export function StalePicture({ runs }: { readonly runs: readonly StaleRun[] }): JSX.Element {
  return (
    <div class="panel stale-picture">
      {runs.map((run) => (
        <Run key={run.delay} run={run} />
      ))}
      <p class="faint">{t('net.stale.legend')}</p>
    </div>
  );
}

function Run({ run }: { readonly run: StaleRun }): JSX.Element {
  const { delay, travelMs, tally, estimate } = run;
  const { heights, found, stale, intervalMs } = tally;
  const percent = (n: number | undefined): string => (n === undefined ? '…' : t('lab.race.percent', { n }));
  const figures = [
    [t('net.stale.travel'), duration(travelMs)],
    [t('net.stale.interval'), intervalMs === undefined ? '…' : duration(intervalMs)],
    [t('net.stale.estimate'), percent(estimate)],
    [t('net.stale.counted', { stale, found }), percent(stalePercent(tally))],
  ];
  return (
    <section>
      <h2>{delayLabel(delay)}</h2>
      {/* The figures below say the same in words. */}
      <div class="heights" style={{ '--columns': Math.max(RUN_BLOCKS, heights.length) }} aria-hidden="true">
        {heights.map((rivals, i) => (
          <div key={i}>
            {rivals.map(({ hash, height, miner }, place) => (
              <span
                key={hash}
                class={`${nodeColour(miner)} ${place === 0 ? 'is-kept' : 'is-stale'}`}
                title={t('map.block', { height, miner })}
                data-letter={badgeOf(miner).letter}
              />
            ))}
          </div>
        ))}
      </div>
      <dl>
        {figures.map(([name, value], i) => (
          <div key={i}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
    </section>
  );
}
