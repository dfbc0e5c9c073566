import type { JSX } from 'preact';
import { t } from '../../../page/model/format.js';
import { Slider } from '../slider.jsx';
import type { Contest } from './contest.js';
import { ROUND } from './turns.js';

const STEP = 100 / ROUND;

interface PowerSliderProps {
  readonly contest: Contest;
  readonly label: string;
}

/** Divides the mining power. It has no position for exactly half, which would decide nothing. */
export function PowerSlider({ contest: { share }, label }: PowerSliderProps): JSX.Element {
  return (
    <div>
      <Slider
        label={label}
        min={STEP}
        max={100 - STEP}
        step={STEP}
        value={share.value}
        valueText={t('lab.race.percent', { n: share.value })}
        onInput={(percent) => (share.value = percent)}
      />
      <p class="faint">{t('rules.turns', { n: share.value / STEP, round: ROUND })}</p>
    </div>
  );
}
