import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import type { WalletView } from '../../../../client/answers.js';
import type { Hash } from '../../../../consensus/codec.js';
import { sumOf } from '../../../../consensus/coins/money.js';
import { signPayment, type Payment } from '../../../../consensus/coins/payment.js';
import { practiceWallet } from '../../../../consensus/coins/wallet.js';
import { amountText } from '../../../../page/model/amount.js';
import { t } from '../../../../page/model/format.js';
import { loadNetwork } from '../../../../page/model/network-params.js';
import { request } from '../../../../page/model/rest.js';
import type { Chapter, Play, Step } from '../../chapter.js';
import { mined, notMined } from '../../facts.js';
import { blockOf, branchOf, liveNode, type LiveNode } from '../../world.js';
import { draftOf, largestPart, limitsOf, type Draft } from '../draft.js';
import { hasValidSignature, withEdit, type Edit } from '../edit-payment.js';
import { canSendBlock, mineOwnBlock, sendOwnBlock } from '../own-block.js';
import { DraftPicture, Lookups, SignedPicture, type Lookup } from '../payment-pictures.jsx';
import { balanceAt, isInStep, keyOf, mineTo, postableOf, randomWallet, rulesAt, type Owner } from '../purse.js';
import { Purses } from '../purses.jsx';
import { askEveryNode, checkAnswer, Verdicts, type Attempt } from '../verdicts.jsx';

/** One cent each for the shop, the change and the fee. */
const MIN_CENTS = 3;
const LOOKUP_ROWS = 7;

export const paying: Chapter = {
  mining: 'off',
  isLabOptional: true,
  storySource: 'https://blockstream.info/tx/f4184fc596403b9d638783cf57adfe4c75c605f6356fbc91338530e9831e9e16',
  play,
};

function play(): Play {
  const node = liveNode();
  const alice = practiceWallet('alice');
  const topic = signal<'wallets' | 'draft' | 'signed' | 'lookups'>('wallets');
  const draft = signal<Draft>({ amountCents: 0, feeCents: 0, inputs: [], changeCents: 0 });
  const edit = signal<Edit>({ to: 'shop', amountCents: 0 });
  const isLocked = signal(false);
  const signedByEve = signal<Payment | undefined>(undefined);
  const hashes = signal<number | undefined>(undefined);
  const attempts = signal<readonly Attempt[]>([]);
  const lookups = signal<readonly Lookup[]>([]);
  let wallet: WalletView;
  let genesis: Hash;
  let signed: Payment;

  const edited = (): Payment => withEdit(signed, edit.value, genesis);
  const isChanged = (): boolean => edited().id !== signed.id;
  const choose = async (amountCents: number, feeCents: number): Promise<void> => {
    draft.value = await draftOf(wallet, amountCents, feeCents);
  };
  const show = (attempt: Attempt, expected: string): void => {
    attempts.value = [...attempts.peek().filter(({ label }) => label !== attempt.label), attempt];
    checkAnswer(attempt, expected);
  };
  const sendAsBlock = async (ended: AbortSignal): Promise<Attempt> => {
    try {
      const { height } = await branchOf(node);
      return await sendOwnBlock(await mineOwnBlock(edited(), height, (n) => (hashes.value = n), ended));
    } finally {
      hashes.value = undefined;
    }
  };
  const forge = async (send: () => Promise<Attempt>): Promise<void> => {
    if (!isChanged()) throw new Error(t('money.paying.unchanged'));
    isLocked.value = true;
    attempts.value = [];
    show(await send(), 'bad-sig');
  };
  const spread = { hasHappened: () => isInStep(node), waiting: () => t('money.source.spreading') };
  const atOnce = { hasHappened: () => true };

  const earn: Step = {
    text: () => t('money.paying.start'),
    button: t('money.paying.earn'),
    async act() {
      const { maturity } = await rulesAt(node);
      ({ genesis } = await loadNetwork(node.url));
      await mineTo(node, alice, 2);
      if (maturity > 1) await mineTo(node, node.nodeId, maturity - 1);
      wallet = largestPart(await balanceAt(node, alice));
      if (wallet.spendableCents < MIN_CENTS) throw new Error(t('money.paying.tooLittle'));
    },
    ...spread,
  };
  const write: Step = {
    text: () => t('money.paying.unspent'),
    guess: {
      question: t('money.paying.change.question'),
      answers: [t('money.paying.change.answer1'), t('money.paying.change.answer2'), t('money.paying.change.answer3')],
      right: 1,
    },
    button: t('money.paying.write'),
    async act() {
      const { stepCents, maxAmountCents, maxFeeCents } = limitsOf(wallet);
      await choose(stepCents * Math.min(5, Math.ceil(maxAmountCents / stepCents / 4)), Math.ceil(maxFeeCents / 10));
      topic.value = 'draft';
    },
    ...atOnce,
  };
  const sign: Step = {
    text: () => t('money.paying.whole'),
    button: t('money.paying.sign'),
    async act() {
      const { amountCents, changeCents, inputs } = draft.value;
      const outputs = [{ amountCents, owner: practiceWallet('shop').key }];
      if (changeCents > 0) outputs.push({ amountCents: changeCents, owner: alice.key });
      signed = signPayment({ payer: alice.key, inputs, outputs }, genesis, alice.sign);
      edit.value = { to: 'shop', amountCents };
      topic.value = 'signed';
    },
    ...atOnce,
  };
  const tamper: Step = {
    text: () => t('money.paying.tamper'),
    get button() {
      return t(topic.value === 'signed' && isChanged() ? 'money.paying.keep' : 'money.paying.redirect');
    },
    async act() {
      if (!isChanged()) edit.value = { ...edit.value, to: 'eve' };
    },
    ...atOnce,
  };
  const mineForgery: Step = {
    text: () => t('money.paying.forge'),
    guess: {
      question: t('money.paying.question'),
      answers: [t('money.paying.work.answer1'), t('money.paying.work.answer2')],
      right: 1,
    },
    view: () => hashes.value !== undefined && <p class="faint">{t('past.searching', { n: hashes.value })}</p>,
    button: t('money.paying.confirm'),
    act: (ended) => forge(() => sendAsBlock(ended)),
    ...atOnce,
  };
  const postForgery: Step = {
    text: () => t('money.paying.noLab'),
    button: t('money.paying.post'),
    act: () => forge(() => askEveryNode(t('money.paying.attempt.changed'), postableOf(edited()))),
    ...atOnce,
  };
  const signAsEve: Step = {
    text: () => t('money.paying.refused'),
    guess: {
      question: t('money.paying.own.question'),
      answers: [t('money.paying.own.answer1'), t('money.paying.own.answer2')],
      right: 1,
    },
    button: t('money.paying.asEve'),
    async act() {
      const eve = practiceWallet('eve');
      const { inputs, outputs } = edited();
      signedByEve.value = signPayment({ payer: eve.key, inputs, outputs }, genesis, eve.sign);
      show(await askEveryNode(t('money.paying.attempt.eve'), postableOf(signedByEve.value)), 'bad-txns-inputs-owner');
    },
    ...atOnce,
  };
  const pay: Step = {
    text: () => t('money.paying.owner'),
    button: t('money.paying.original'),
    async act() {
      attempts.value = [];
      topic.value = 'wallets';
      show(await askEveryNode(t('money.paying.yours'), postableOf(signed)), 'accepted');
      await mineTo(node, node.nodeId);
    },
    waiting: spread.waiting,
    hasHappened: async () => (await blockOf(node, signed.id)) !== undefined && isInStep(node),
  };
  const lookUpAlice: Step = {
    text: () => t('money.paying.paid'),
    guess: {
      question: t('money.paying.privacy.question'),
      answers: [t('money.paying.privacy.answer1'), t('money.paying.privacy.answer2')],
      right: 1,
    },
    button: t('money.paying.lookUp'),
    async act() {
      lookups.value = [await lookUp(node, alice, t('money.paying.shopSees'))];
      topic.value = 'lookups';
    },
    ...atOnce,
  };
  const lookUpFresh: Step = {
    text: () => t('money.paying.privacy'),
    button: t('money.paying.lookUpFresh'),
    async act() {
      lookups.value = [...lookups.value, await lookUp(node, randomWallet(), t('money.paying.fresh'))];
    },
    ...atOnce,
  };

  return {
    steps: [
      earn,
      write,
      sign,
      tamper,
      canSendBlock() ? mineForgery : postForgery,
      signAsEve,
      pay,
      lookUpAlice,
      lookUpFresh,
    ],
    facts: () => [mined(signed.id), notMined(edited().id)],
    explain: () => [
      t('money.paying.change', {
        input: amountText(sumOf(draft.value.inputs)),
        amount: amountText(draft.value.amountCents),
        change: amountText(draft.value.changeCents),
        fee: amountText(draft.value.feeCents),
      }),
      t('money.paying.safe'),
      t('money.paying.keys'),
    ],
    subject(): JSX.Element {
      if (topic.value === 'lookups') return <Lookups lookups={lookups.value} />;
      if (topic.value === 'draft') {
        return (
          <DraftPicture draft={draft.value} limits={limitsOf(wallet)} onChoose={(...cents) => void choose(...cents)} />
        );
      }
      const payment = topic.value === 'signed' ? (signedByEve.value ?? edited()) : undefined;
      return (
        <>
          {payment === undefined ? (
            <Purses names={['alice', 'shop']} />
          ) : (
            <SignedPicture
              payment={payment}
              isValid={hasValidSignature(payment, genesis)}
              edit={edit.value}
              stepCents={limitsOf(wallet).stepCents}
              isLocked={isLocked.value}
              onEdit={(next) => (edit.value = next)}
            />
          )}
          <Verdicts attempts={attempts.value} />
        </>
      );
    },
  };
}

async function lookUp({ url }: LiveNode, owner: Owner, title: string): Promise<Lookup> {
  const key = keyOf(owner);
  const { items } = await request(url, 'GET /wallets/:key/activity', { params: { key }, query: {} });
  return { title, key, items: items.filter(({ status }) => status === 'confirmed').slice(0, LOOKUP_ROWS) };
}
