import type { Signal } from '@preact/signals';
import type { JSX } from 'preact';
import { locale } from '../../../common/text/texts.js';
import { t } from '../../../page/model/format.js';
import { doubleSpendChance } from '../../measure/formulas.js';
import { Slider } from '../slider.jsx';
import './chance-chart.css';

const WAITS = [1, 2, 3, 4, 5, 6];

export interface Terms {
  /** Eve's percentage of the hash rate. */
  readonly share: Signal<number>;
  /** How many confirmations the shop waits for. */
  readonly confirmations: Signal<number>;
}

/** Shows how often Eve succeeds against a shop that waits for 1, 2, 3 and more confirmations. */
export function ChanceChart({ share, confirmations, isFixed }: Terms & { readonly isFixed: boolean }): JSX.Element {
  const chanceAfter = (wait: number): number =>
    doubleSpendChance({ share: share.value / 100, confirmations: wait, premined: 0 });
  return (
    <section class={isFixed ? 'panel chances is-fixed' : 'panel chances'}>
      <div>
        <h2 aria-live="polite" aria-atomic="true">
          {t('money.twice.chances')} <b>{percentText(100 * chanceAfter(confirmations.value))}</b>
        </h2>
        <Slider
          label={t('money.twice.share')}
          min={10}
          max={70}
          step={5}
          value={share.value}
          valueText={percentText(share.value)}
          disabled={isFixed}
          onInput={(percent) => (share.value = percent)}
        />
        <Slider
          label={t('money.twice.confirmations')}
          min={1}
          max={WAITS.length}
          value={confirmations.value}
          valueText={String(confirmations.value)}
          disabled={isFixed}
          onInput={(wait) => (confirmations.value = wait)}
        />
      </div>
      <figure>
        <ol>
          {WAITS.map((wait) => (
            <li key={wait} class={wait === confirmations.value ? 'is-chosen' : undefined}>
              <b>{wait}</b> <i style={{ '--chance': chanceAfter(wait) }} />
              <span>{percentText(100 * chanceAfter(wait))}</span>
            </li>
          ))}
        </ol>
        <figcaption>{t('money.twice.confirmations')}</figcaption>
      </figure>
      <p class="faint">{t('money.twice.assumption')}</p>
    </section>
  );
}

function percentText(percent: number): string {
  return `${percent.toLocaleString(locale(), { maximumSignificantDigits: 2 })}\u00A0%`;
}
