import type { JSX } from 'preact';
import { rich, t } from '../../../page/model/format.js';
import { doubleSpendChance } from '../../measure/formulas.js';
import { MoneyLink } from '../chapter-link.jsx';
import type { Chapter, Play } from '../chapter.js';
import { mined } from '../facts.js';
import { Race, RaceControls, ShareChoice } from '../race.jsx';
import { stopMining } from '../set-up.js';
import { waitUntil, watchedStep } from '../watched-step.js';
import { blockOf, isMinedEverywhere, liveNode, minedBlockOf, postTo, type LiveNode } from '../world.js';

export const cheating: Chapter = {
  mining: 'off',
  storySource: 'http://fortune.com/2018/05/29/bitcoin-gold-hack/',
  play,
};

interface Payment {
  readonly id: string;
  readonly text: string;
  readonly height: number;
  readonly counts: boolean;
}

function play(): Play {
  const race = new Race();
  const { shop, eve } = race;
  const toShop = t('learn.cheating.toShop');
  const toEve = t('learn.cheating.toEve');
  let honestId = '';
  let secretId = '';
  let payments: readonly Payment[] = [];
  const isRobbed = (): boolean => payments[0]?.id === secretId;

  return {
    steps: [
      {
        text: () => t('learn.cheating.plan', { node: eve.nodeId, toShop, toEve }),
        guess: {
          question: t('learn.cheating.question'),
          answers: [t('learn.cheating.answer1'), t('learn.cheating.answer2'), t('learn.cheating.answer3')],
          right: 2,
        },
        view: () => <ShareChoice race={race} />,
        button: t('learn.cheating.pay'),
        async act() {
          await race.split.cut();
          honestId = await postTo(shop, toShop);
          secretId = await postTo(eve, toEve);
          await race.start();
        },
        hasHappened: async () => race.lengths.honest > 0 && (await blockOf(shop, honestId)) !== undefined,
        waiting: () => t('learn.cheating.shopWaits'),
      },
      watchedStep(
        {
          text: () => t('learn.cheating.paid'),
          view: () => <RaceControls race={race} />,
          waiting: () => race.waitingText,
        },
        async (ended) => {
          await race.finish(ended);
          await waitUntil(() => isMinedEverywhere(honestId, secretId), ended);
          await stopMining(ended);
          payments = await orderPayments(liveNode(), honestId, secretId);
        },
      ),
    ],
    facts: () => [
      ...race.split.facts(isRobbed() ? 'alone' : 'rest'),
      ...payments.map(({ id, height }) => mined(id, { height })),
    ],
    explain: () => [
      race.describeEnd(isRobbed()),
      isRobbed() ? t('learn.cheating.robbed', { seen: race.split.lengths.rest }) : t('learn.cheating.safe'),
      howOften(race.share.value),
    ],
    more: () => (
      <>
        <Payments payments={payments} />
        <p>{rich('learn.cheating.bitcoin', { link: <MoneyLink /> })}</p>
      </>
    ),
  };
}

/** Returns both payments in chain order. They spend the same coin, so only the first counts. */
async function orderPayments(node: LiveNode, honestId: string, secretId: string): Promise<Payment[]> {
  const found = [
    { id: honestId, text: t('learn.cheating.toShop'), ...(await minedBlockOf(node, honestId)) },
    { id: secretId, text: t('learn.cheating.toEve'), ...(await minedBlockOf(node, secretId)) },
  ];
  return found
    .toSorted((a, b) => a.height - b.height)
    .map(({ id, text, height }, i) => ({ id, text, height, counts: i === 0 }));
}

function howOften(percent: number): string {
  if (percent >= 50) {
    return t('learn.cheating.majority');
  }
  const against = (confirmations: number): string =>
    timesIn100(doubleSpendChance({ share: percent / 100, confirmations, premined: 0 }));
  return t('learn.cheating.howOften', { one: against(1), six: against(6) });
}

/** Formats a probability, such as "13 times in 100". */
function timesIn100(chance: number): string {
  return chance < 0.01 ? t('learn.cheating.rarely') : t('learn.cheating.timesIn100', { n: Math.round(100 * chance) });
}

function Payments({ payments }: { readonly payments: readonly Payment[] }): JSX.Element {
  return (
    <ul class="payments" aria-label={t('learn.cheating.payments')}>
      {payments.map(({ text, height, counts }) => (
        <li key={text} class={counts ? 'counts' : 'void'}>
          <span>{text}</span>
          <span class="tag">{t(counts ? 'learn.cheating.counts' : 'learn.cheating.void', { height })}</span>
        </li>
      ))}
    </ul>
  );
}
