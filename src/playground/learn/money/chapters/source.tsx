import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { amountText } from '../../../../page/model/amount.js';
import {
  DEFAULT_COIN_RULES,
  lastRewardHeight,
  rewardAt,
  sumOf,
  supplyAt,
  type CoinRules,
} from '../../../../consensus/coins/money.js';
import { practiceWallet } from '../../../../consensus/coins/wallet.js';
import { t } from '../../../../page/model/format.js';
import { request } from '../../../../page/model/rest.js';
import type { Chapter, Play, Step } from '../../chapter.js';
import { mined } from '../../facts.js';
import { branchOf, liveNode, type LiveNode } from '../../world.js';
import { balanceAt, isInStep, mineTo, rulesAt, signAs, type Postable } from '../purse.js';
import { Purses } from '../purses.jsx';
import { RewardBars, scheduleFrom, SupplyCurves, type Reward } from '../supply-pictures.jsx';
import { askEveryNode, checkAnswer, Verdicts, type Attempt } from '../verdicts.jsx';

/** The chapter mines up to the next halving only if that takes at most this many blocks. */
const MAX_BLOCKS_TO_HALVING = 20;
/** As many as fit side by side on a phone. */
const BARS = 7;

export const source: Chapter = {
  mining: 'off',
  isLabOptional: true,
  storySource: 'https://blockstream.info/block/000000000000048b95347e83192f69cf0366076336c639f9b7228e9ba171342e',
  play,
};

function play(): Play {
  const node = liveNode();
  const alice = practiceWallet('alice');
  const hasTriedEarly = signal(false);
  const topic = signal<'wallets' | 'rewards' | 'supply'>('wallets');
  const attempts = signal<readonly Attempt[]>([]);
  const newest = signal<readonly Reward[]>([]);
  let rules: CoinRules = DEFAULT_COIN_RULES;
  let reward: Reward = { height: 0, cents: 0 };
  let coinbaseId = '';
  let feeCents = 0;
  let toBob: Postable;
  let halvingHeight = 0;
  let isHalvingNear = false;

  const height = (): number => newest.value.at(-1)?.height ?? 0;
  const matureHeight = (): number => reward.height + rules.maturity;
  const spread = { hasHappened: () => isInStep(node), waiting: () => t('money.source.spreading') };

  const mineUpTo = async (last: number): Promise<void> => {
    const missing = last - (await branchOf(node)).height;
    if (missing > 0) await mineTo(node, alice, missing);
    newest.value = await newestRewards(node);
  };
  const payBob = async (expected: string): Promise<void> => {
    const label = t('money.source.attempt', { reward: reward.height, height: (await branchOf(node)).height + 1 });
    const attempt = await askEveryNode(label, toBob);
    attempts.value = [attempt];
    hasTriedEarly.value = true;
    checkAnswer(attempt, expected);
  };
  const findHalving = (): void => {
    halvingHeight = (Math.floor(height() / rules.halvingInterval) + 1) * rules.halvingInterval;
    isHalvingNear = halvingHeight - height() <= MAX_BLOCKS_TO_HALVING;
    topic.value = 'rewards';
  };
  const halving = (): string => {
    const facts = { height: halvingHeight, interval: rules.halvingInterval };
    if (!isHalvingNear) return t('money.source.farAway', facts);
    const rewardOf = (at: number): string => amountText(newest.value.find((one) => one.height === at)?.cents ?? 0);
    return t('money.source.halved', { ...facts, before: rewardOf(halvingHeight - 1), after: rewardOf(halvingHeight) });
  };

  const earn: Step = {
    text: () => t('money.source.empty', { node: node.nodeId }),
    guess: {
      question: t('money.source.who.question'),
      answers: [t('money.source.who.answer1'), t('money.source.who.answer2'), t('money.source.who.answer3')],
      right: 2,
    },
    button: t('money.source.mine'),
    async act() {
      rules = await rulesAt(node);
      const next = (await branchOf(node)).height + 1;
      await mineUpTo(next);
      // The wallet may hold older outputs, and the block may pay it in other ways too.
      const output = (await balanceAt(node, alice)).outputs.find((one) => one.isReward && (one.height ?? 0) >= next);
      if (output?.height == null) throw new Error(t('money.paying.tooLittle'));
      reward = { height: output.height, cents: rewardAt(output.height, rules) };
      coinbaseId = output.id;
      feeCents = output.amountCents - reward.cents;
      const outputs = [{ amountCents: output.amountCents, owner: practiceWallet('bob').key }];
      toBob = await signAs(node, alice, { payer: alice.key, inputs: [output], outputs });
      if (rules.maturity === 1) findHalving();
    },
    ...spread,
  };
  const payEarly: Step = {
    text: () =>
      [
        t('money.source.output', { height: reward.height, amount: amountText(reward.cents) }),
        ...(feeCents > 0 ? [t('money.source.withFees', { amount: amountText(feeCents) })] : []),
      ].join(' '),
    guess: {
      question: t('money.source.early.question'),
      answers: [t('money.source.early.answer1'), t('money.source.early.answer2')],
      right: 1,
    },
    button: t('money.source.pay'),
    act: () => payBob('bad-txns-premature-spend-of-coinbase'),
    hasHappened: () => true,
  };
  const mature: Step = {
    text: () => t('money.source.wait', { height: matureHeight() }),
    button: t('money.source.mature'),
    async act() {
      await mineUpTo(matureHeight() - 1);
      attempts.value = [];
    },
    ...spread,
  };
  const payAgain: Step = {
    text: () => t('money.source.mature.done', { height: reward.height }),
    button: t('money.source.again'),
    act: () => payBob('accepted'),
    hasHappened: () => true,
  };
  const confirm: Step = {
    text: () => t('money.source.accepted'),
    button: t('money.paying.confirm'),
    async act() {
      await mineUpTo((await branchOf(node)).height + 1);
      findHalving();
    },
    ...spread,
  };
  const halve = (): Step => ({
    text: () =>
      t('money.source.everyBlock', { amount: amountText(newest.value.at(-1)?.cents ?? 0), height: halvingHeight }),
    guess: {
      question: t('money.source.halving.question'),
      answers: [t('money.source.halving.answer1'), t('money.source.halving.answer2')],
      right: 1,
    },
    button: t('money.source.mineTo', { height: halvingHeight }),
    act: () => mineUpTo(halvingHeight),
    ...spread,
  });
  const addUp: Step = {
    text: halving,
    guess: {
      question: t('money.source.limit.question'),
      answers: [t('money.source.limit.answer1'), t('money.source.limit.answer2')],
      right: 1,
    },
    button: t('money.source.addUp'),
    async act() {
      topic.value = 'supply';
    },
    hasHappened: () => true,
  };

  return {
    // The network's rules, which the first step reads, decide which experiments are possible.
    get steps() {
      const waiting = rules.maturity > 1 ? [payEarly, mature, payAgain, confirm] : [];
      return [earn, ...waiting, ...(isHalvingNear ? [halve()] : []), addUp];
    },
    facts: () => [mined(coinbaseId, { height: reward.height }), ...(rules.maturity > 1 ? [mined(toBob.id)] : [])],
    explain: () => [
      t('money.source.created', { height: reward.height, amount: amountText(reward.cents) }),
      rules.maturity > 1
        ? t('money.source.matured', { height: matureHeight(), maturity: rules.maturity })
        : t('money.source.noWait'),
      t('money.source.limit', { height: lastRewardHeight(rules), limit: amountText(supplyAt(Infinity, rules)) }),
    ],
    subject(): JSX.Element {
      if (topic.value === 'supply') return <SupplyCurves rules={rules} height={height()} />;
      if (topic.value === 'rewards') {
        return isHalvingNear ? (
          <RewardBars title={t('money.source.bars.mined')} rewards={newest.value} />
        ) : (
          <RewardBars title={t('money.source.bars.planned')} rewards={scheduleFrom(height(), rules)} />
        );
      }
      return (
        <>
          <Purses names={['alice', 'bob']} hidesMaturity={!hasTriedEarly.value} />
          <Verdicts attempts={attempts.value} />
        </>
      );
    },
  };
}

/** Reads the new coins in the node's newest blocks: what each coinbase pays, without the fees. */
async function newestRewards(node: LiveNode): Promise<Reward[]> {
  const from = Math.max(1, (await branchOf(node)).height - BARS + 1);
  const { blocks } = await request(node.url, 'GET /chain', { query: { from, limit: BARS } });
  return blocks.map(({ index, transactions }) => {
    const feeCents = transactions.reduce((sum, transaction) => sum + (transaction.feeCents ?? 0), 0);
    return { height: index, cents: sumOf(transactions[0]?.outputs ?? []) - feeCents };
  });
}
