import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { shortKey } from '../../../../client/payments/wallets.js';
import { practiceWallet } from '../../../../consensus/coins/wallet.js';
import { amountText } from '../../../../page/model/amount.js';
import { rich, t } from '../../../../page/model/format.js';
import type { Chapter, Play, Step } from '../../chapter.js';
import { mined } from '../../facts.js';
import { balanceAt, isInStep, mineTo, owns } from '../../money/purse.js';
import { heightOf, liveNode, liveNodes, namesOf } from '../../world.js';
import { guessOf } from '../chapter-parts.js';
import { hidingNode } from '../lying-node.js';
import { pay } from '../pay.js';
import { AskedName, PhoneStage } from '../phone-picture.jsx';
import { EVES_NODE, honest, Phone, walletNodeOf } from '../phone.js';

const GIFT_CENTS = 2_000;
const PRICE_CENTS = 1_500;

export const hide: Chapter = { mining: 'off', storySource: 'https://eprint.iacr.org/2014/763', play };

function play(): Play {
  const node = liveNode();
  const others = liveNodes();
  const hidden = new Set<string>();
  const phone = new Phone('you', [EVES_NODE, hidingNode(walletNodeOf(node), hidden)]);
  /** The balance that a full node finds for the phone's key. */
  const trueCents = signal(0);
  let giftId = '';
  let purchaseId = '';
  let believedCents = 0;

  async function isUpToDate(): Promise<boolean> {
    if (!(await isInStep(node))) return false;
    trueCents.value = (await balanceAt(node, phone.wallet)).spendableCents;
    return (await phone.counts(giftId)) && phone.height === heightOf(node);
  }

  const receive: Step = {
    text: () => t('light.hide.receive'),
    button: t('light.receive', { amount: amountText(GIFT_CENTS) }),
    async act() {
      giftId = await pay(node, practiceWallet('alice'), phone.wallet, GIFT_CENTS);
      await mineTo(node, node.nodeId);
    },
    hasHappened: isUpToDate,
  };
  const spend: Step = {
    text: () => t('light.hide.spend', { amount: amountText(PRICE_CENTS) }),
    guess: guessOf('hide.spend'),
    button: t('light.hide.spend.button'),
    async act() {
      purchaseId = await pay(node, phone.wallet, practiceWallet('shop'), PRICE_CENTS);
      hidden.add(purchaseId);
      await mineTo(node, node.nodeId);
    },
    hasHappened: isUpToDate,
  };
  const askAll: Step = {
    text: () => t('light.hide.all'),
    button: t('light.hide.all.button'),
    act() {
      believedCents = phone.balanceCents;
      phone.alsoAsk(...others.map(honest));
      return Promise.resolve();
    },
    hasHappened: () => phone.counts(purchaseId),
  };

  return {
    steps: [receive, spend, askAll],
    subject: () => (
      <PhoneStage phone={phone}>
        <Knowledge phone={phone} names={[EVES_NODE, ...namesOf(others)]} cents={trueCents.value} />
      </PhoneStage>
    ),
    facts: () => [mined(purchaseId), owns(node, phone.wallet, phone.balanceCents)],
    explain: () => [
      t('light.hide.found', {
        before: amountText(believedCents),
        after: amountText(phone.balanceCents),
        n: phone.toldNodes.peek().size,
      }),
      t('light.end.checks'),
      t('light.end.trusts'),
    ],
    more: () => <p>{rich('light.end.own', { command: <code>./minichain wallet watch alice</code> })}</p>,
  };
}

interface KnowledgeProps {
  readonly phone: Phone;
  readonly names: readonly string[];
  readonly cents: number;
}

function Knowledge({ phone, names, cents }: KnowledgeProps): JSX.Element {
  const knows = t('light.hide.knows', { key: shortKey(phone.key), amount: amountText(cents) });
  return (
    <section class="panel phone-facts" aria-label={t('light.hide.learnt')}>
      <h2>{t('light.hide.learnt')}</h2>
      <dl>
        {names.map((name) => (
          <div key={name}>
            <dt>
              <AskedName name={name} />
            </dt>
            {phone.toldNodes.value.has(name) ? <dd>{knows}</dd> : <dd class="faint">{t('light.hide.nothing')}</dd>}
          </div>
        ))}
      </dl>
    </section>
  );
}
