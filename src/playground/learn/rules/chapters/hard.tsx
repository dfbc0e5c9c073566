import { signal } from '@preact/signals';
import { amountText } from '../../../../page/model/amount.js';
import { t } from '../../../../page/model/format.js';
import { MinichainError } from '../../../../page/model/rest.js';
import type { Chapter, Fact, Play } from '../../chapter.js';
import { mined } from '../../facts.js';
import { handOut, postValid, signSpend, type HeldShare } from '../../money/hand-out.js';
import { isInStep, postPayment, statusOf, type Postable } from '../../money/purse.js';
import { until } from '../../until.js';
import { watchedStep } from '../../watched-step.js';
import { heightOf, liveNodes } from '../../world.js';
import { Contest, SPREAD_TIMEOUT_MS } from '../contest.js';
import { Lanes } from '../lanes.jsx';
import { PowerSlider } from '../power-slider.jsx';
import type { Side } from '../turns.js';

const COINS_CENTS = 1_000;
const WALLETS = ['alice', 'bob'];

export const hard: Chapter = {
  mining: 'off',
  storySource:
    'https://github.com/Bitcoin-ABC/bitcoin-abc/blob/201b035203cfde1b7a35e8cda515160ed1779403/doc/abc/uahf-technical-spec.md',
  play,
};

function play(): Play {
  const contest = new Contest();
  const [keeper, leaver] = [contest.minerOf('small'), contest.minerOf('large')];
  const names = { ...contest.names, keeper: keeper.nodeId, coins: amountText(COINS_CENTS) };
  const stage = signal<'same' | 'limited' | 'apart' | 'paying'>('same');
  let coins: HeldShare[] = [];
  let payment: Postable;

  const race = watchedStep({ text: () => t('rules.hard.watch'), waiting: () => t('rules.mining') }, (ended) =>
    contest.race(1, ended),
  );

  const apart = (): Fact[] => contest.facts(true);

  const standing = (): string => {
    const lead = heightOf(keeper) - heightOf(leaver);
    return t(lead > 0 ? 'rules.hard.smallLeads' : 'rules.hard.largeLeads', { ...names, n: Math.abs(lead) });
  };

  /** Payments that were waiting already may fill a small block. */
  const confirm = async (side: Side, ended: AbortSignal): Promise<void> => {
    do await contest.mine(side, ended);
    while ((await statusOf(contest.minerOf(side), payment.id))?.status !== 'confirmed');
  };

  return {
    steps: [
      {
        text: () => t('rules.hard.limit', names),
        button: t('rules.hard.limit.button', names),
        async act(ended) {
          coins = (await handOut(keeper, [{ name: 'alice', amountCents: COINS_CENTS }])).held;
          await until(() => isInStep(keeper), ended, SPREAD_TIMEOUT_MS);
          ended.throwIfAborted();
          await contest.limit(liveNodes());
          stage.value = 'limited';
        },
        hasHappened: () => true,
      },
      {
        text: () => t('rules.hard.leave', names),
        button: t('rules.hard.leave.button'),
        async act(ended) {
          await contest.limit([leaver], true);
          stage.value = 'apart';
          await contest.mine('large', ended);
          await contest.mine('small', ended);
        },
        hasHappened: () => true,
      },
      {
        text: () => t('rules.hard.choose'),
        view: () => <PowerSlider contest={contest} label={t('rules.hard.power')} />,
        button: t('rules.choose'),
        hasHappened: () => true,
      },
      {
        text: () => t('rules.hard.chosen', { percent: contest.share.value }),
        guess: {
          question: t('rules.hard.race.question'),
          answers: [t('rules.hard.race.follows'), t('rules.hard.race.stays')],
          right: 1,
        },
        button: t('money.twice.mine'),
        hasHappened: () => true,
      },
      race,
      {
        text: standing,
        facts: apart,
        button: t('rules.swap'),
        act: async () => contest.swapShares(),
        hasHappened: () => true,
      },
      race,
      {
        text: standing,
        facts: apart,
        button: t('rules.hard.look'),
        act: async () => void (stage.value = 'paying'),
        hasHappened: () => true,
      },
      {
        text: () => t('rules.hard.pay', names),
        guess: {
          question: t('rules.hard.pay.question', names),
          answers: [t('rules.hard.pay.safe'), t('rules.hard.pay.replayed'), t('rules.hard.pay.vanish')],
          right: 1,
        },
        button: t('rules.hard.pay.button', names),
        async act(ended) {
          payment = await signSpend(keeper, 'alice', coins, { name: 'bob', amountCents: COINS_CENTS });
          await postValid(keeper, payment);
          await confirm('small', ended);
        },
        hasHappened: () => true,
      },
      {
        text: () => t('rules.hard.replay', names),
        answersGuess: true,
        button: t('rules.hard.replay.button', names),
        async act(ended) {
          const verdict = await postPayment(leaver, payment);
          if (!verdict.isAccepted) throw new MinichainError({ code: verdict.code, detail: verdict.detail });
          await confirm('large', ended);
        },
        hasHappened: () => true,
      },
    ],
    facts: () => [...apart(), mined(payment.id, {}, [keeper, leaver])],
    explain: () => [t('rules.hard.replayed', names), t('rules.hard.why')],
    subject: () => {
      const shared = t(stage.value === 'same' ? 'rules.rule.notYet' : 'rules.rule.old', names);
      const isApart = stage.value === 'apart' || stage.value === 'paying';
      return (
        <Lanes
          contest={contest}
          rules={{
            small: shared,
            large: isApart ? t('rules.rule.away', { ...names, height: contest.startHeight.value + 1 }) : shared,
          }}
          showsPower={stage.value === 'apart'}
          wallets={stage.value === 'apart' ? undefined : WALLETS}
        />
      );
    },
  };
}
