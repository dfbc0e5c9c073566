import { signal } from '@preact/signals';
import type { Block } from '../../../../consensus/block.js';
import { signPayment, type Payment } from '../../../../consensus/coins/payment.js';
import { practiceWallet } from '../../../../consensus/coins/wallet.js';
import { amountText } from '../../../../page/model/amount.js';
import { t } from '../../../../page/model/format.js';
import { loadNetwork } from '../../../../page/model/network-params.js';
import type { Chapter, Play, Step } from '../../chapter.js';
import { notFollowed } from '../../facts.js';
import { mineOwnBlock, sendOwnBlock } from '../../money/own-block.js';
import { isInStep, keyOf, mineTo, owns, postableOf, randomWallet } from '../../money/purse.js';
import { askEveryNode, checkAnswer, Verdicts, type Attempt } from '../../money/verdicts.jsx';
import { branchOf, liveNodes } from '../../world.js';
import { guessOf, twoNodes } from '../chapter-parts.js';
import { forgingNode } from '../lying-node.js';
import { PhoneStage } from '../phone-picture.jsx';
import { EVES_NODE, honest, Phone, walletNodeOf } from '../phone.js';

const INVENTED_CENTS = 100_000_000;
const NO_SUCH_OUTPUT = 'bad-txns-inputs-missingorspent';
/** One block would only tie with Eve's. */
const HONEST_BLOCKS = 2;

export const forge: Chapter = {
  mining: 'off',
  storySource: 'https://bitcoin.org/en/alert/2015-07-04-spv-mining',
  play,
};

function play(): Play {
  const [node] = twoNodes();
  const phone = new Phone('shop', ...liveNodes().map(honest));
  const attempts = signal<readonly Attempt[]>([]);
  let forged: { readonly payment: Payment; readonly block: Block } | undefined;
  let believedCents = 0;

  const mine: Step = {
    text: () => t('light.forge.mine', { amount: amountText(INVENTED_CENTS) }),
    guess: guessOf('forge.mine'),
    button: t('light.forge.mine.button'),
    async act(ended) {
      const [{ genesis }, { height }] = await Promise.all([loadNetwork(node.url), branchOf(node)]);
      const payment = inventCoins(phone, genesis);
      const block = await mineOwnBlock(payment, height, () => undefined, ended);
      forged = { payment, block };
      phone.alsoAsk([EVES_NODE, forgingNode(walletNodeOf(node), block, height + 1)]);
    },
    hasHappened: () => phone.counts(forged?.payment.id),
  };
  const show: Step = {
    text: () => t('light.forge.send'),
    guess: guessOf('forge.send'),
    button: t('light.forge.send.button'),
    async act() {
      if (forged === undefined) return;
      // Somebody else may have mined meanwhile.
      if (await phone.hasUndone(forged.payment.id)) throw new Error(t('money.paying.unexpected'));
      believedCents = phone.balanceCents;
      const verdicts = [
        await askEveryNode(t('light.forge.payment'), postableOf(forged.payment)),
        { ...(await sendOwnBlock(forged.block)), label: t('light.forge.block') },
      ];
      attempts.value = verdicts;
      for (const attempt of verdicts) checkAnswer(attempt, NO_SUCH_OUTPUT);
    },
    hasHappened: () => phone.look(),
  };
  const overtake: Step = {
    text: () => t('light.forge.overtake'),
    button: t('light.forge.overtake.button', { n: HONEST_BLOCKS }),
    act: () => mineTo(node, node.nodeId, HONEST_BLOCKS),
    waiting: () => t('light.mining'),
    hasHappened: async () => (await isInStep(node)) && phone.hasUndone(forged?.payment.id),
  };

  return {
    steps: [mine, show, overtake],
    subject: () => (
      <PhoneStage phone={phone}>
        <Verdicts attempts={attempts.value} />
      </PhoneStage>
    ),
    facts: () => [notFollowed(forged!.block.hash), owns(node, phone.wallet, phone.balanceCents)],
    explain: () => [
      t('light.forge.believed', { before: amountText(believedCents), after: amountText(phone.balanceCents) }),
      t('light.forge.full'),
      t('light.forge.why'),
    ],
  };
}

/** Returns a payment that Eve has signed correctly, and whose input is 32 random bytes. */
function inventCoins({ wallet }: Phone, genesis: string): Payment {
  const eve = practiceWallet('eve');
  const inputs = [{ id: keyOf(randomWallet()), index: 0 }];
  const outputs = [{ amountCents: INVENTED_CENTS, owner: wallet.key }];
  return signPayment({ payer: eve.key, inputs, outputs }, genesis, eve.sign);
}
