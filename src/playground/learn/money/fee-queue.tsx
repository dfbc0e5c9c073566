import { useEffect } from 'preact/hooks';
import type { JSX } from 'preact';
import type { TransactionView } from '../../../client/answers.js';
import { describePayment } from '../../../client/payments/wallets.js';
import { paymentBytes } from '../../../common/chain-words/payment-size.js';
import { amountText } from '../../../page/model/amount.js';
import { nameOf } from '../../../page/coins/names.js';
import { count, rich, t } from '../../../page/model/format.js';
import { nodes } from '../../../page/model/network.js';
import { request } from '../../../page/model/rest.js';
import { NodeName } from '../../../page/ui/node-badge.jsx';
import { branchOf, type LiveNode } from '../world.js';
import { rateOf, type Offer } from './fee-rate.js';
import './fee-queue.css';

/** The chapter mines up to three blocks. Somebody else may add any number. */
const MAX_BLOCKS = 6;
/** Fees per single byte would be fractions of a cent. */
const RATE_BYTES = 1_000;

export interface Priced extends Offer {
  readonly id: string;
  readonly line: string;
}

export interface Queue {
  readonly blocks: readonly { readonly height: number; readonly miner: string; readonly payments: readonly Priced[] }[];
  /** The payments in the mempool, in the order in which the node's miner takes them. */
  readonly waiting: readonly Priced[];
}

/**
 * Reads the node's mempool, and its first blocks after `afterHeight`.
 * @throws MinichainError
 */
export async function readQueue(node: LiveNode, afterHeight = Infinity): Promise<Queue> {
  const [{ height: tip }, { entries }] = await Promise.all([
    branchOf(node),
    request(node.url, 'GET /mempool', { query: { order: 'mining' } }),
  ]);
  const length = Math.max(0, Math.min(tip - afterHeight, MAX_BLOCKS));
  const blocks = Array.from({ length }, async (_, i) => {
    const { index, miner, transactions } = await request(node.url, 'GET /blocks/:id', {
      params: { id: String(afterHeight + 1 + i) },
    });
    return { height: index, miner, payments: pricedOf(transactions) };
  });
  return { blocks: await Promise.all(blocks), waiting: pricedOf(entries) };
}

function pricedOf(transactions: readonly TransactionView[]): Priced[] {
  const payments = transactions.filter(({ kind }) => kind === 'payment');
  return payments.map((view) => ({
    id: view.id,
    line: describePayment(view, nameOf),
    feeCents: view.feeCents ?? 0,
    bytes: paymentBytes(view),
  }));
}

interface FeeQueueProps {
  readonly node: LiveNode;
  readonly queue: Queue;
  /** The payments that the miner takes into one block. */
  readonly room: number;
  /** The id of the reader's payment. */
  readonly own: string;
  /** Whether that payment is only a preview, which no node has seen. */
  readonly isDraft: boolean;
  /** Called when the node's tip or mempool has changed. */
  readonly refresh: () => unknown;
}

/** Shows the payments in the order in which the miner takes them: those in blocks, the next ones, and the rest. */
export function FeeQueue({
  node,
  queue: { blocks, waiting },
  room,
  own,
  isDraft,
  refresh,
}: FeeQueueProps): JSX.Element {
  const state = nodes.value.find(({ nodeId }) => nodeId === node.nodeId);
  useEffect(() => void refresh(), [state?.tip?.hash, state?.mempool.transactions]);
  const groups = [
    ...blocks.map(({ height, payments }) => ({ kind: 'mined', title: t('money.fees.block', { height }), payments })),
    { kind: 'next', title: t('money.fees.next', { room }), payments: waiting.slice(0, room) },
    { kind: 'later', title: t('money.fees.later'), payments: waiting.slice(room) },
  ].filter(({ payments }) => payments.length > 0);
  const topRate = Math.max(Number.MIN_VALUE, ...groups.flatMap(({ payments }) => payments.map(rateOf)));
  return (
    <section class="panel fee-queue">
      <header>
        <h2>{rich('money.fees.queue', { node: <NodeName id={node.nodeId} /> })}</h2>
      </header>
      {groups.length === 0 ? (
        <p class="faint">{t('money.fees.empty')}</p>
      ) : (
        <table>
          <thead>
            <tr>
              <th scope="col">{t('payment.title')}</th>
              <th scope="col">{t('money.fees.fee')}</th>
              <th scope="col">{t('money.fees.bytes')}</th>
              {/* With a separator, "1,000" would look like an amount in some languages. */}
              <th scope="col">{t('money.fees.rate', { bytes: String(RATE_BYTES) })}</th>
            </tr>
          </thead>
          {groups.map(({ kind, title, payments }) => (
            <tbody key={title} class={`is-${kind}`}>
              <tr>
                <th scope="rowgroup" colSpan={4}>
                  {title}
                </th>
              </tr>
              {payments.map((payment) => (
                <Row
                  key={payment.id}
                  payment={payment}
                  isOwn={payment.id === own}
                  isDraft={isDraft}
                  topRate={topRate}
                />
              ))}
            </tbody>
          ))}
        </table>
      )}
    </section>
  );
}

interface RowProps {
  readonly payment: Priced;
  readonly isOwn: boolean;
  readonly isDraft: boolean;
  readonly topRate: number;
}

function Row({ payment, isOwn, isDraft, topRate }: RowProps): JSX.Element {
  const ownClass = isDraft ? 'is-own is-draft' : 'is-own';
  return (
    <tr class={isOwn ? ownClass : undefined}>
      <td>
        {payment.line} {isOwn && <span class="tag">{t(isDraft ? 'money.fees.draft' : 'money.fees.you')}</span>}
      </td>
      <td>{amountText(payment.feeCents)}</td>
      <td>{count(payment.bytes)}</td>
      <td class="fee-rate" style={{ '--filled': `${(100 * rateOf(payment)) / topRate}%` }}>
        {amountText(Math.round(RATE_BYTES * rateOf(payment)))}
      </td>
    </tr>
  );
}
