import type { ActivityItem } from '../../client/answers.js';
import '../../common/english.js';
import { describeState } from '../../common/chain-words/payment-state.js';
import { count, printable, shortHash, wrapped } from '../kit/output/format.js';
import type { NameOf } from '../kit/wallets/coin-network.js';
import type { Activity } from './fetch-wallet.js';
import { amountTable } from './show-coins.js';

const HEADING = ['block', 'what', 'amount', 'fee', 'balance', 'id'];

export function showActivity(
  name: string,
  { activity, hasMoreActivity }: Activity,
  nameOf: NameOf,
  width: number,
): string {
  if (activity.length === 0) return `${name} has no activity\n`;
  const rows = activity.map((item, at) => {
    const { id, block, feeCents, balanceCents } = item;
    const isLastOfBlock = block?.hash !== activity[at - 1]?.block?.hash;
    return [
      block === null ? describeState(item).label : count(block.index),
      whatOf(item, nameOf),
      signedAmountOf(item),
      feeCents === 0 ? '' : feeCents && -feeCents,
      isLastOfBlock ? (balanceCents ?? '') : '',
      width === Infinity ? printable(id) : shortHash(id),
    ];
  });
  const table = amountTable(HEADING, rows, { width, cuts: { id: 'middle', what: 'end' }, drops: ['id'] });
  const rest = hasMoreActivity ? `the newest ${count(activity.length)} are shown: raise --limit to see more\n` : '';
  // These have the whole ids, which `tx` needs for a dropped payment.
  const drops = activity
    .filter(({ status }) => status === 'dropped')
    .map((item) => `\n${wrapped(printable(describeState(item, item.id).sentence, Infinity), width)}`);
  return [`activity of ${name}:\n`, table, rest, ...drops].join('');
}

function whatOf({ kind, payer, recipients }: ActivityItem, nameOf: NameOf): string {
  if (kind === 'reward') return 'reward';
  if (kind === 'self') return 'to itself';
  if (kind === 'received') return `from ${nameOf(payer ?? '')}`;
  return `to ${[...new Set(recipients.map(({ owner }) => nameOf(owner)))].join(', ')}`;
}

/** Together with the fee, this is the effect on the balance. */
function signedAmountOf({ kind, amountCents }: ActivityItem): number {
  if (kind === 'self') return 0;
  return kind === 'sent' ? -amountCents : amountCents;
}
