import { signal } from '@preact/signals';
import { paymentBytes } from '../../../../common/chain-words/payment-size.js';
import { amountText } from '../../../../page/model/amount.js';
import { t } from '../../../../page/model/format.js';
import { rereader } from '../../../../page/model/rereader.js';
import { setMining } from '../../../lab/page/calls.js';
import { arrange } from '../../arrange.js';
import type { Chapter, Play } from '../../chapter.js';
import { mayChoose } from '../../chapter-runner.js';
import { mined } from '../../facts.js';
import { Slider } from '../../slider.jsx';
import { blockOf, branchOf, liveNode } from '../../world.js';
import { FeeQueue, readQueue, type Priced, type Queue } from '../fee-queue.jsx';
import { countAhead, lowestFeeCents } from '../fee-rate.js';
import { handOut, postValid, signSpend, type HeldShare, type Share } from '../hand-out.js';
import { keyOf, mineTo, type Postable } from '../purse.js';

/** The payments that the miners take into one block. */
const ROOM = 2;
const PRICE_CENTS = 100;
const MAX_FEE_CENTS = 50;
/** Every fee leaves some change, so the size of the reader's payment does not depend on it. */
const PURSE: Share = { name: 'alice', amountCents: 200 };

interface Plan {
  readonly from: string;
  readonly to: string;
  readonly amountCents: number;
  readonly feeCents: number;
  /** The number of outputs that it spends, which decides its size. It must divide the amount plus the fee. */
  readonly inputs: number;
}

/** Of the others' payments, this has the highest fee, but only the third highest per byte. */
const LARGE: Plan = { from: 'dave', to: 'carol', amountCents: 200, feeCents: 40, inputs: 8 };
const OTHERS: readonly Plan[] = [
  { from: 'bob', to: 'dave', amountCents: 300, feeCents: 10, inputs: 1 },
  LARGE,
  { from: 'eve', to: 'bob', amountCents: 200, feeCents: 20, inputs: 1 },
  { from: 'carol', to: 'dave', amountCents: 100, feeCents: 30, inputs: 1 },
];

export const fees: Chapter = {
  introValues: () => ({ room: ROOM }),
  mining: 'off',
  storySource: 'https://www.pcgamer.com/valve-drops-bitcoin-as-a-steam-payment-option/',
  play,
};

function play(): Play {
  const node = liveNode();
  const queue = signal<Queue>({ blocks: [], waiting: [] });
  const feeCents = signal(10);
  /** The output that the reader's payment spends. */
  const purse = signal<readonly HeldShare[]>([]);
  const signed = signal<Postable | undefined>(undefined);
  /** The height of the tip when the others paid. */
  let queuedAt: number | undefined;
  const outcome = { sentAt: 0, minedAt: 0, enoughCents: 0 };

  const refresh = rereader(async () => {
    queue.value = await readQueue(node, queuedAt).catch(() => queue.peek());
  });

  const payer = keyOf(PURSE.name);
  const outputs = (): Share[] => [
    { name: 'shop', amountCents: PRICE_CENTS },
    { name: PURSE.name, amountCents: PURSE.amountCents - PRICE_CENTS - feeCents.value },
  ];

  const draft = (): Priced => ({
    id: signed.value?.id ?? 'draft',
    line: `${PURSE.name} → shop ${amountText(PRICE_CENTS)}`,
    feeCents: feeCents.value,
    // All keys have the same size, and deriving the shop's would slow the slider down.
    bytes: paymentBytes({
      payer,
      inputs: purse.value,
      outputs: outputs().map(({ amountCents }) => ({ owner: payer, amountCents })),
    }),
  });

  const others = (): Priced[] => queue.value.waiting.filter(({ id }) => id !== signed.value?.id);

  const isListed = (): boolean => {
    const { blocks, waiting } = queue.value;
    return [...waiting, ...blocks.flatMap(({ payments }) => payments)].some(({ id }) => id === signed.value?.id);
  };

  const letOthersPay = async (ended: AbortSignal): Promise<void> => {
    const { held } = await handOut(node, [...OTHERS.flatMap(inputsOf), PURSE]);
    // Mining the funds takes a while, and another tab's lesson may own the lab by now.
    ended.throwIfAborted();
    await arrange(setMining({ maxPayments: ROOM, nodes: 'all' }));
    queuedAt = (await branchOf(node)).height;
    for (const { from, to, amountCents, inputs } of OTHERS) {
      await postValid(node, await signSpend(node, from, held.splice(0, inputs), { name: to, amountCents }));
    }
    await refresh();
    purse.value = held;
  };

  const pay = async (): Promise<void> => {
    signed.value = await signSpend(node, PURSE.name, purse.peek(), ...outputs());
    outcome.enoughCents = lowestFeeCents(others(), draft().bytes, ROOM);
    outcome.sentAt = (await branchOf(node)).height;
    await postValid(node, signed.value);
    await refresh();
  };

  return {
    steps: [
      {
        text: () => t('money.fees.others'),
        guess: {
          question: t('money.fees.order.question'),
          answers: [t('money.fees.order.first'), t('money.fees.order.amount'), t('money.fees.order.rate')],
          right: 2,
        },
        button: t('money.fees.letOthersPay'),
        act: letOthersPay,
        hasHappened: () => true,
      },
      {
        text: () =>
          t('money.fees.choose', {
            fee: amountText(LARGE.feeCents),
            inputs: LARGE.inputs,
            amount: amountText(PRICE_CENTS),
          }),
        view: () => (
          <Slider
            label={t('money.fees.yourFee')}
            min={1}
            max={MAX_FEE_CENTS}
            value={feeCents.value}
            valueText={t('money.fees.place', {
              fee: amountText(feeCents.value),
              place: countAhead(others(), draft()) + 1,
            })}
            disabled={!mayChoose()}
            onInput={(cents) => (feeCents.value = cents)}
          />
        ),
        button: t('money.fees.send'),
        act: pay,
        hasHappened: () => true,
      },
      {
        text: () => t('money.fees.mineOn'),
        button: t('money.fees.mine'),
        isRepeated: true,
        act: () => mineTo(node, node.nodeId),
        async hasHappened() {
          const block = await blockOf(node, draft().id);
          await refresh();
          if (block !== undefined) outcome.minedAt = block.height;
          return block !== undefined;
        },
      },
    ],
    facts: () => [
      mined(draft().id, { height: outcome.minedAt }, [node]),
      () => queue.value.blocks.every(({ miner, payments }) => miner === node.nodeId && payments.length <= ROOM),
    ],
    explain: () => {
      const paid = queue.value.blocks.flatMap(({ payments }) => payments);
      const earnedCents = paid.reduce((sum, payment) => sum + payment.feeCents, 0);
      return [
        t('money.fees.took', {
          fee: amountText(feeCents.value),
          blocks: outcome.minedAt - outcome.sentAt,
          enough: amountText(outcome.enoughCents),
        }),
        t('money.fees.earned', { node: node.nodeId, fees: amountText(earnedCents) }),
        t('money.fees.policy', { room: ROOM }),
      ];
    },
    subject() {
      const { blocks, waiting } = queue.value;
      const own = draft();
      const isDraft = purse.value.length > 0 && outcome.minedAt === 0 && !isListed();
      return (
        <FeeQueue
          node={node}
          queue={{ blocks, waiting: isDraft ? waiting.toSpliced(countAhead(waiting, own), 0, own) : waiting }}
          room={ROOM}
          own={own.id}
          isDraft={isDraft}
          refresh={refresh}
        />
      );
    },
  };
}

function inputsOf({ from, amountCents, feeCents, inputs }: Plan): Share[] {
  return Array.from({ length: inputs }, () => ({ name: from, amountCents: (amountCents + feeCents) / inputs }));
}
