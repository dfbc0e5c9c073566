import { signal } from '@preact/signals';
import { t } from '../../../../page/model/format.js';
import type { Chapter, Guess, Play, Step } from '../../chapter.js';
import { watchedStep } from '../../watched-step.js';
import { Contest } from '../contest.js';
import { Lanes } from '../lanes.jsx';
import { PowerSlider } from '../power-slider.jsx';

/** Two rounds show that the outcome repeats. */
const ROUNDS = 2;

export const soft: Chapter = {
  mining: 'off',
  storySource: 'https://bitcoin.org/en/alert/2015-07-04-spv-mining',
  play,
};

function play(): Play {
  const contest = new Contest();
  const { names, share } = contest;
  const isLimited = signal(false);
  const outcomes: string[] = [];
  let droppedBefore = 0;
  const isSplit = (): boolean => contest.stronger === 'large';

  const whoFollows: Guess = {
    question: t('rules.soft.race.question'),
    answers: [t('rules.soft.race.follows', names), t('rules.soft.race.splits'), t('rules.soft.race.yields')],
    get right() {
      return isSplit() ? 1 : 0;
    },
  };

  const predict: Step = {
    text: () => t('rules.soft.chosen', { percent: share.value }),
    guess: whoFollows,
    button: t('money.twice.mine'),
    hasHappened: () => true,
  };

  const race = watchedStep(
    { text: () => t('rules.soft.watch', names), waiting: () => t('rules.mining') },
    async (ended) => {
      await contest.race(ROUNDS, ended);
      const dropped = await contest.countDropped();
      const values = { ...names, percent: share.value, n: dropped - droppedBefore };
      outcomes.push(t(isSplit() ? 'rules.soft.split' : 'rules.soft.followed', values));
      droppedBefore = dropped;
    },
  );

  return {
    steps: [
      {
        text: () => t('rules.soft.limit', names),
        guess: {
          question: t('rules.soft.small.question', names),
          answers: [t('rules.soft.small.accepts'), t('rules.soft.small.refuses')],
          right: 0,
        },
        button: t('rules.soft.limit.button'),
        async act(ended) {
          await contest.limit(contest.nodes.small);
          isLimited.value = true;
          await contest.mine('small', ended);
        },
        hasHappened: () => true,
      },
      {
        text: () => t('rules.soft.choose', names),
        view: () => <PowerSlider contest={contest} label={t('rules.soft.power')} />,
        button: t('rules.choose'),
        hasHappened: () => true,
      },
      predict,
      race,
      {
        text: () => outcomes[0]!,
        facts: () => contest.facts(isSplit()),
        button: t('rules.swap'),
        act: async () => contest.swapShares(),
        hasHappened: () => true,
      },
      predict,
      race,
    ],
    facts: () => contest.facts(isSplit()),
    explain: () => [outcomes.at(-1)!, t('rules.soft.why')],
    more: () => <p class="faint">{t('rules.soft.bitcoin')}</p>,
    subject: () => (
      <Lanes
        contest={contest}
        rules={{
          small: t(isLimited.value ? 'rules.rule.new' : 'rules.rule.none', names),
          large: t('rules.rule.none'),
        }}
        showsPower={isLimited.value}
      />
    ),
  };
}
