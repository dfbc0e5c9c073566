import type { TransactionView, WalletOutput, WalletView } from '../../client/answers.js';
import { CENTS_PER_COIN, formatAmount } from '../../consensus/coins/amount.js';
import { fitColumns, joinCells, type Fit } from '../kit/output/fit-columns.js';
import { count, plural, printable, shortHash } from '../kit/output/format.js';
import type { NameOf } from '../kit/wallets/coin-network.js';

/** A number is an amount in cents, and null is an unknown amount. */
type Cell = string | number | null;

export interface NamedWallet extends WalletView {
  readonly name: string;
}

export function showBalances(wallets: readonly NamedWallet[], width: number): string {
  const rows = wallets.map((one) => [
    one.name,
    one.spendableCents,
    one.pendingCents,
    one.immatureCents,
    one.totalCents,
    one.pendingNetCents,
  ]);
  const heading = ['wallet', 'spendable', 'pending', 'immature', 'total', 'net pending'];
  return amountTable(heading, rows, { width, cuts: { wallet: 'middle' }, drops: ['net pending', 'total'] });
}

export function showUnspent(outputs: readonly WalletOutput[], width: number): string {
  const rows = outputs.map(({ id, index, amountCents, height, isReward, status, blocksToMature }) => [
    outpointText(id, index, width),
    amountCents,
    isReward ? 'reward' : 'payment',
    height === null ? '' : count(height),
    status === 'immature' ? `immature for ${plural(blocksToMature, 'block')}` : printable(status),
  ]);
  return amountTable(['output', 'amount', 'from', 'block', 'state'], rows, { width, drops: ['from', 'block'] });
}

/** Lists the inputs, outputs and fee of a payment, or the output of a coinbase. */
export function showFlow(transaction: TransactionView, nameOf: NameOf, width: number): string {
  const { payer, inputs = [], outputs = [], feeCents } = transaction;
  const roleOf = (owner: string, index: number): string => {
    if (payer === undefined) return 'reward and fees';
    // The first output of a wallet that pays itself is the payment.
    return owner === payer && index > 0 ? 'change' : '';
  };
  const rows: Cell[][] = [
    ...inputs.map(({ id, index, amountCents }) => [
      'input',
      nameOf(payer ?? ''),
      amountCents,
      `spends ${outpointText(id, index, width)}`,
    ]),
    ...outputs.map(({ owner, amountCents }, index) => [
      `output ${index}`,
      nameOf(owner),
      amountCents,
      roleOf(owner, index),
    ]),
    ...(feeCents === undefined ? [] : [['fee', '', feeCents, 'for the miner']]),
  ];
  return amountTable(['', 'wallet', 'amount', ''], rows, { width, cuts: { wallet: 'end' } });
}

function outpointText(id: string, index: number, width: number): string {
  return `${width === Infinity ? printable(id) : shortHash(id)}:${index}`;
}

/** Like `table`. Amounts are right-aligned, and those of one column have the same number of decimals. */
export function amountTable(heading: readonly string[], rows: readonly (readonly Cell[])[], fit: Fit): string {
  const columns = heading.map((_, column) => rows.map((row) => row[column]));
  const isAmount = columns.map((cells) => cells.some((cell) => typeof cell !== 'string'));
  const hasDecimals = columns.map((cells) =>
    cells.some((cell) => typeof cell === 'number' && cell % CENTS_PER_COIN !== 0),
  );
  const textOf = (cell: Cell, column: number): string => {
    if (typeof cell !== 'number') return cell ?? '?';
    return hasDecimals[column] && cell % CENTS_PER_COIN === 0 ? `${formatAmount(cell)}.00` : formatAmount(cell);
  };
  return fitColumns([heading, ...rows.map((row) => row.map(textOf))], isAmount, fit)
    .map((cells) => `${joinCells(cells).trimEnd()}\n`)
    .join('');
}
