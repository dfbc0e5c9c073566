import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { amountText } from '../../../../page/model/amount.js';
import { t } from '../../../../page/model/format.js';
import type { Chapter, Play, Step } from '../../chapter.js';
import { RaceControls, Standings } from '../../race.jsx';
import { watchedStep } from '../../watched-step.js';
import { ChanceChart, type Terms } from '../chance-chart.jsx';
import { PRICE_CENTS, Purchase } from '../purchase.js';
import { fund, postPayment } from '../purse.js';
import { Rivals } from '../rivals.jsx';

/**
 * Eve's percentages of the hash rate. Only her share differs between the races, and she has a majority in exactly one.
 * A longer wait alone would often end in the same way, because it only changes her odds.
 */
const MAJORITY = 70;
const MINORITY = 20;

export const twice: Chapter = {
  mining: 'off',
  storySource: 'https://www.coinbase.com/blog/deep-chain-reorganization-detected-on-ethereum-classic-etc',
  play,
};

function play(): Play {
  const confirmations = signal(2);
  const first = new Purchase(confirmations, MAJORITY);
  const second = new Purchase(confirmations, MINORITY);
  const shown = signal(first);
  const names = { shop: first.race.shop.nodeId, eve: first.race.eve.nodeId };
  /** The code with which the shop's node has refused the second payment. */
  const refusal = signal<string | undefined>(undefined);
  /** What the chart's sliders change: a race's terms, or after both races a copy of them. */
  const charted = signal<Terms | undefined>(undefined);

  const chart = (): JSX.Element | undefined => {
    if (charted.value === undefined) return undefined;
    const isOfRace = charted.value === shown.value.terms;
    const isOpen = shown.value === first && !first.hasStarted.value;
    return <ChanceChart {...charted.value} isFixed={isOfRace && !isOpen} />;
  };

  return {
    steps: [
      {
        text: () => t('money.twice.wish', { price: amountText(PRICE_CENTS) }),
        button: t('money.twice.fund', { price: amountText(PRICE_CENTS) }),
        async act() {
          // Earn enough for both purchases now, because the rewards may end during a long race.
          await fund(first.race.shop, names.shop, 2 * PRICE_CENTS);
          await first.fund();
        },
        hasHappened: () => first.isFunded(),
      },
      {
        text: () => t('money.twice.plan', names),
        button: t('money.twice.pay'),
        act: () => first.payShop(),
        hasHappened: () => true,
      },
      {
        text: () => t('money.twice.second'),
        guess: {
          question: t('money.twice.mempool.question', { node: names.shop }),
          answers: [t('money.twice.mempool.both'), t('money.twice.mempool.refuses'), t('money.twice.mempool.replaces')],
          right: 1,
        },
        button: t('money.twice.send', { node: names.shop }),
        async act() {
          const verdict = await postPayment(first.race.shop, first.payments.toEve);
          if (verdict.isAccepted) throw new Error(t('money.twice.accepted', { node: names.shop }));
          refusal.value = verdict.code;
        },
        hasHappened: () => true,
      },
      {
        text: () => t('money.twice.refused', { ...names, code: refusal.value ?? '' }),
        button: t('money.twice.send', { node: names.eve }),
        async act() {
          await first.payEve();
          charted.value = first.terms;
        },
        hasHappened: () => true,
      },
      {
        text: () => t('money.twice.secret'),
        guess: {
          question: t('money.twice.loser.question'),
          answers: [t('money.twice.loser.later'), t('money.twice.loser.dropped')],
          right: 1,
        },
        button: t('money.twice.mine'),
        act: () => first.startRace(),
        hasHappened: () => true,
      },
      ...raceOf(first),
      {
        text: () => describeOutcome(first),
        facts: () => first.facts(),
        button: t('money.twice.again'),
        async act() {
          await second.fund();
          second.race.share.value = first.isMajority ? MINORITY : MAJORITY;
          shown.value = second;
          charted.value = second.terms;
        },
        hasHappened: () => second.isFunded(),
      },
      {
        text: () => t('money.twice.rematch', { percent: second.race.share.value }),
        button: t('money.twice.mine'),
        async act() {
          await second.payShop();
          await second.payEve();
          await second.startRace();
        },
        hasHappened: () => true,
      },
      ...raceOf(second),
      {
        text: () => describeOutcome(second),
        facts: () => second.facts(),
        button: t('money.twice.compare'),
        async act() {
          charted.value = { share: signal(MINORITY), confirmations: signal(confirmations.peek()) };
        },
        hasHappened: () => true,
      },
    ],
    facts: () => [...first.facts(), ...second.facts()],
    explain: () => [[first, second].map(describeResult).join(' '), t('money.twice.why')],
    subject: () => (
      <Rivals purchase={shown.value} isRefused={shown.value === first && refusal.value !== undefined}>
        {chart()}
      </Rivals>
    ),
  };
}

function raceOf(purchase: Purchase): Step[] {
  const { race, terms } = purchase;
  return [
    {
      text: () => t('money.twice.counting', { n: terms.confirmations.value }),
      view: () => <Standings race={race} />,
      hasHappened: () => purchase.isHandedOver(),
      waiting: () => t('money.twice.shopWaits'),
    },
    watchedStep(
      {
        text: () => t('money.twice.handedOver', { n: terms.confirmations.value }),
        view: () => <RaceControls race={race} suggestsGivingUp={!purchase.isMajority} />,
        waiting: () => race.waitingText,
      },
      (ended) => purchase.conclude(ended),
    ),
  ];
}

function describeOutcome({ race, hasEveWon, shopCents: { before, after } }: Purchase): string {
  const balances = { before: amountText(before), after: amountText(after) };
  return `${race.describeEnd(hasEveWon)} ${t(hasEveWon ? 'money.twice.robbed' : 'money.twice.safe', balances)}`;
}

function describeResult({ race, hasEveWon }: Purchase): string {
  return t(hasEveWon ? 'money.twice.won' : 'money.twice.lost', { percent: race.share.value });
}
