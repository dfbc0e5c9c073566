import { SETTLED } from '../../../../consensus/params.js';
import { amountText } from '../../../../page/model/amount.js';
import { t } from '../../../../page/model/format.js';
import { cutOff } from '../../../lab/page/calls.js';
import { arrange } from '../../arrange.js';
import type { Chapter, Play, Step } from '../../chapter.js';
import { endsAt, mined } from '../../facts.js';
import { handOut, postValid, signSpend, type HeldShare } from '../../money/hand-out.js';
import { isInStep, mineTo, signAs, type Postable } from '../../money/purse.js';
import { practiceWallet } from '../../../../consensus/coins/wallet.js';
import { waitUntil } from '../../watched-step.js';
import { branchOf, heightOf } from '../../world.js';
import { guessOf, twoNodes } from '../chapter-parts.js';
import { PhoneStage } from '../phone-picture.jsx';
import { honest, Phone } from '../phone.js';

const PRICE_CENTS = 1_000;

export const cut: Chapter = { mining: 'off', storySource: 'https://eprint.iacr.org/2015/263', play };

function play(): Play {
  const [near, far] = twoNodes();
  const names = { near: near.nodeId, far: far.nodeId };
  const phone = new Phone('shop', honest(near));
  let inputs: readonly HeldShare[] = [];
  let payment: Postable;
  let rival: Postable;
  /** What the phone showed while it asked only one node. */
  let alone = { n: 0, height: 0 };

  const isolate: Step = {
    text: () => t('light.cut.isolate', names),
    button: t('light.cut.isolate.button', names),
    async act(ended) {
      inputs = (await handOut(near, [{ name: 'eve', amountCents: PRICE_CENTS }])).held;
      await waitUntil(() => isInStep(near), ended);
      await arrange(cutOff(near.nodeId));
    },
    hasHappened: () => phone.look(),
  };
  const buy: Step = {
    text: () => t('light.cut.buy', { ...names, amount: amountText(PRICE_CENTS), n: SETTLED }),
    button: t('light.cut.buy.button'),
    async act() {
      const outputs = [{ amountCents: PRICE_CENTS, owner: phone.wallet.key }];
      payment = await signAs(near, 'eve', { payer: practiceWallet('eve').key, inputs, outputs });
      await postValid(near, payment);
      await mineTo(near, 'eve', SETTLED);
    },
    waiting: () => t('light.mining'),
    hasHappened: () => phone.counts(payment.id, SETTLED),
  };
  const spendAgain: Step = {
    text: () => t('light.cut.again', { n: phone.confirmationsOf(payment.id) }),
    button: t('light.cut.again.button'),
    async act() {
      rival = await signSpend(far, 'eve', inputs, { name: 'eve', amountCents: PRICE_CENTS });
      await postValid(far, rival);
      await mineTo(far, far.nodeId, Math.max(1, phone.height + 1 - (await branchOf(far)).height));
    },
    waiting: () => t('light.mining'),
    hasHappened: async () => heightOf(far) > phone.height && phone.counts(payment.id),
  };
  const askAnother: Step = {
    text: () => t('light.cut.ask', names),
    guess: guessOf('cut.ask'),
    button: t('light.cut.ask.button', names),
    act() {
      alone = { n: phone.confirmationsOf(payment.id), height: phone.height };
      phone.alsoAsk(honest(far));
      return Promise.resolve();
    },
    hasHappened: () => phone.hasUndone(payment.id),
  };

  return {
    steps: [isolate, buy, spendAgain, askAnother],
    subject: () => <PhoneStage phone={phone} />,
    facts: () => [
      mined(payment.id, {}, [near]),
      mined(rival.id, {}, [far]),
      endsAt(near, alone.height),
      endsAt(far, phone.height),
    ],
    explain: () => [t('light.cut.undone', { ...names, ...alone, best: phone.height }), t('light.cut.why', names)],
  };
}
