import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { duration, t } from '../../../../page/model/format.js';
import type { Chapter, Guess, Play, Step } from '../../chapter.js';
import { Acting } from '../acting.jsx';
import { Choice } from '../choice.jsx';
import { delayLabel, StalePicture } from '../stale-picture.jsx';
import { RUN_BLOCKS, StaleRun } from '../stale-run.js';
import { estimatedPercent, stalePercent } from '../stale-share.js';

/** The mean time that a block needed to reach a Bitcoin node, as measured in the story's paper. */
const BITCOIN_TRAVEL_MS = 12_600;

export const stale: Chapter = {
  mining: 'off',
  storySource: 'https://doi.org/10.1109/P2P.2013.6688704',
  play,
};

function progressOf({ progress }: StaleRun): string {
  if (progress.value === undefined) return t('net.stale.settling');
  return t('learn.pace.progress', { n: Math.min(progress.value, RUN_BLOCKS), blocks: RUN_BLOCKS });
}

/** @param excess by how many percentage points the estimate exceeds the count. */
function estimateText(excess: number): string {
  return t(excess > 0 ? 'net.stale.sample.high' : 'net.stale.sample.low', { n: Math.abs(excess) });
}

function play(): Play {
  const [short, long] = [new StaleRun('short'), new StaleRun('long')];
  const first = signal(short);
  const second = (): StaleRun => (first.value === short ? long : short);
  const started = signal<readonly StaleRun[]>([]);
  const comparison = (): string => {
    const percents = { short: stalePercent(short.tally), long: stalePercent(long.tally) };
    return t(percents.long > percents.short ? 'net.stale.compared' : 'net.stale.surprise', percents);
  };

  const measure = (run: () => StaleRun, view: () => JSX.Element): Omit<Step, 'text'> => ({
    view: () => (
      <>
        {view()}
        <Acting text={t('net.stale.measuring')} />
      </>
    ),
    button: t('net.stale.measure'),
    act: (ended) => run().measure(ended),
    hasHappened: () => true,
  });

  const race = (run: () => StaleRun, guess: () => Guess): Step => ({
    text: () => t('net.stale.task', { time: duration(run().travelMs) }),
    get guess() {
      return guess();
    },
    view: () => <Acting text={progressOf(run())} />,
    button: t('learn.fork.mine'),
    act(ended) {
      started.value = [...new Set([first.value, run()])];
      return run().race(ended);
    },
    hasHappened: () => true,
  });

  return {
    steps: [
      {
        text: () => t('net.stale.choose'),
        ...measure(
          () => first.value,
          () => (
            <Choice
              legend={t('map.shape.delay.choose')}
              options={[short.delay, long.delay]}
              chosen={first.value.delay}
              labelOf={delayLabel}
              onChoose={(delay) => (first.value = delay === 'short' ? short : long)}
            />
          ),
        ),
      },
      race(
        () => first.value,
        () => ({
          question: t('net.stale.all.question'),
          answers: [t('net.stale.all.answer1'), t('net.stale.all.answer2'), t('net.stale.all.answer3')],
          right: 1,
        }),
      ),
      {
        text: () => t('net.stale.result', { stale: first.value.tally.stale, found: first.value.tally.found }),
        facts: () => first.value.facts(),
        ...measure(second, () => <p>{t('net.stale.other', { delay: delayLabel(second().delay) })}</p>),
      },
      race(second, () => ({
        question: t(`net.stale.${second().delay}.question`),
        answers: [t('net.stale.more'), t('net.stale.same'), t('net.stale.fewer')],
        right: second() === long ? 0 : 2,
      })),
      {
        text: comparison,
        facts: () => second().facts(),
        view: () => <p>{t('net.stale.formula')}</p>,
        button: t('net.stale.toBitcoin'),
        hasHappened: () => true,
      },
    ],
    facts: () => [...short.facts(), ...long.facts()],
    explain: () => [
      t('net.stale.rule'),
      comparison(),
      estimateText((long.estimate ?? 0) - stalePercent(long.tally)),
      t('net.stale.bitcoin', {
        fast: estimatedPercent(BITCOIN_TRAVEL_MS, 10_000),
        slow: estimatedPercent(BITCOIN_TRAVEL_MS, 600_000),
      }),
    ],
    subject: () => (started.value.length === 0 ? undefined : <StalePicture runs={started.value} />),
  };
}
