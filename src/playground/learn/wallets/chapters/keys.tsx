import { signal } from '@preact/signals';
import type { Outpoint } from '../../../../consensus/coins/payment.js';
import { practiceWallet, type Wallet } from '../../../../consensus/coins/wallet.js';
import { amountText } from '../../../../page/model/amount.js';
import { t } from '../../../../page/model/format.js';
import type { Chapter, Play, Step } from '../../chapter.js';
import { mined } from '../../facts.js';
import { isInStep, mineTo, owns, randomWallet, signAs } from '../../money/purse.js';
import { askEveryNode, checkAnswer, Verdicts, type Attempt } from '../../money/verdicts.jsx';
import { liveNode } from '../../world.js';
import { guessOf } from '../chapter-parts.js';
import { pay } from '../pay.js';
import { PhoneStage, type Secret } from '../phone-picture.jsx';
import { honest, Phone } from '../phone.js';

const GIFT_CENTS = 2_000;
const PRICE_CENTS = 500;
const IDLE_BLOCKS = 3;

export const keys: Chapter = {
  mining: 'off',
  storySource: 'https://www.theguardian.com/technology/2013/nov/27/hard-drive-bitcoin-landfill-site',
  play,
};

function play(): Play {
  const node = liveNode();
  const phone = new Phone('you', honest(node));
  const eve = practiceWallet('eve');
  const secret = signal<Secret>('none');
  const attempts = signal<readonly Attempt[]>([]);
  let giftId = '';
  let purchaseId = '';

  /** Sends every node a payment of the gift to its signer, and expects them to refuse it with `code`. */
  async function tryToTake(label: string, payer: Wallet, signer: Wallet, code: string): Promise<Attempt> {
    const inputs: Outpoint[] = [{ id: giftId, index: 0 }];
    const outputs = [{ amountCents: GIFT_CENTS, owner: signer.key }];
    const attempt = await askEveryNode(label, await signAs(node, signer, { payer: payer.key, inputs, outputs }));
    checkAnswer(attempt, code);
    return attempt;
  }

  const make: Step = {
    text: () => t('light.keys.make'),
    button: t('light.keys.make.button'),
    act: () => Promise.resolve(void (secret.value = 'kept')),
    hasHappened: () => phone.look(),
  };
  const receive: Step = {
    text: () => t('light.keys.receive'),
    button: t('light.receive', { amount: amountText(GIFT_CENTS) }),
    async act() {
      giftId = await pay(node, practiceWallet('alice'), phone.wallet, GIFT_CENTS);
      await mineTo(node, node.nodeId);
    },
    hasHappened: async () => (await isInStep(node)) && phone.counts(giftId),
  };
  const steal: Step = {
    text: () => t('light.keys.steal'),
    guess: guessOf('keys.steal'),
    button: t('light.keys.steal.button'),
    async act() {
      attempts.value = [
        await tryToTake(t('light.keys.asYou'), phone.wallet, eve, 'bad-sig'),
        await tryToTake(t('light.keys.asEve'), eve, eve, 'bad-txns-inputs-owner'),
      ];
    },
    hasHappened: () => phone.look(),
  };
  const lose: Step = {
    text: () => t('light.keys.lose'),
    guess: guessOf('keys.lose'),
    button: t('light.keys.lose.button'),
    async act() {
      secret.value = 'lost';
      attempts.value = [await tryToTake(t('light.keys.withNew'), phone.wallet, randomWallet(), 'bad-sig')];
      await mineTo(node, node.nodeId, IDLE_BLOCKS);
    },
    hasHappened: () => phone.counts(giftId, 1 + IDLE_BLOCKS),
  };
  const restore: Step = {
    text: () => t('light.keys.restore', { amount: amountText(phone.balanceCents) }),
    button: t('light.keys.restore.button'),
    async act() {
      secret.value = 'kept';
      attempts.value = [];
      purchaseId = await pay(node, phone.wallet, practiceWallet('shop'), PRICE_CENTS);
      await mineTo(node, node.nodeId);
    },
    hasHappened: async () => (await isInStep(node)) && phone.counts(purchaseId),
  };

  return {
    steps: [make, receive, steal, lose, restore],
    subject: () => (
      <PhoneStage phone={phone} secret={secret.value}>
        <Verdicts attempts={attempts.value} />
      </PhoneStage>
    ),
    facts: () => [mined(purchaseId), owns(node, phone.wallet, phone.balanceCents)],
    explain: () => [
      t('light.keys.paid', { amount: amountText(phone.balanceCents) }),
      t('light.keys.why'),
      t('light.keys.seed'),
    ],
  };
}
