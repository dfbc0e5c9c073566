import { formatAmount } from '../../consensus/coins/amount.js';
import { sumOf } from '../../consensus/coins/money.js';
import { MAX_INPUTS } from '../../consensus/coins/payment.js';
import { plural } from '../../common/text/words.js';
import type { WalletOutput, WalletView } from '../answers.js';
import { MinichainError } from '../minichain-error.js';

/** The largest page that a node serves. */
export const OUTPUTS_PER_PAGE = 1_000;

export type ReadPage = (cursor: string | undefined) => Promise<WalletView>;

type Amount = Pick<WalletOutput, 'amountCents'>;

export interface Funds {
  /** The largest outputs that can be spent now, and as many as one payment can spend. */
  readonly largest: readonly WalletOutput[];
  /** Newest first. */
  readonly immature: readonly WalletOutput[];
  /** The sum of all outputs that can be spent now. */
  readonly availableCents: number;
  readonly height: number;
}

/**
 * Reads a wallet's pages until one payment can cover `neededCents`. Pending outputs are used only if the confirmed ones
 * do not suffice, because a payment is dropped together with the pending payment that it depends on.
 * @param feeCents the part of `neededCents` that is the fee.
 * @throws MinichainError `insufficient-funds`, `too-many-inputs`
 */
export async function chooseInputs(readPage: ReadPage, neededCents: number, feeCents = 0): Promise<WalletOutput[]> {
  let confirmed: WalletOutput[] = [];
  let pending: WalletOutput[] = [];
  let cursor: string | undefined;
  do {
    const page = await readPage(cursor);
    const availableCents = page.spendableCents + page.pendingCents;
    if (availableCents < neededCents) throw tooLittle(page, await readFunds(readPage), neededCents, feeCents);
    confirmed = largestOf([...confirmed, ...withStatus(page, 'spendable')]);
    pending = largestOf([...pending, ...withStatus(page, 'pending')]);
    cursor = page.next ?? undefined;
    const mayUsePending = page.spendableCents < neededCents || cursor === undefined;
    const candidates = mayUsePending ? largestOf([...confirmed, ...pending]) : confirmed;
    const inputs = cover(confirmed, neededCents) ?? cover(candidates, neededCents);
    if (inputs !== undefined) return inputs;
  } while (cursor !== undefined);
  throw tooManyInputs(largestOf([...confirmed, ...pending]), feeCents);
}

function withStatus({ outputs }: WalletView, wanted: WalletOutput['status']): WalletOutput[] {
  return outputs.filter(({ status }) => status === wanted);
}

/** As many outputs as one payment can spend, largest first. A new block can move an output to a later page. */
function largestOf(outputs: readonly WalletOutput[]): WalletOutput[] {
  const unique = new Map(outputs.map((output) => [`${output.id}:${output.index}`, output]));
  return [...unique.values()].sort(byAmount).slice(0, MAX_INPUTS);
}

/** Takes the smallest output that suffices alone, or else the fewest outputs. */
function cover(largestFirst: readonly WalletOutput[], neededCents: number): WalletOutput[] | undefined {
  const single = largestFirst.findLast(({ amountCents }) => amountCents >= neededCents);
  if (single !== undefined) return [single];
  let cents = 0;
  for (const [at, { amountCents }] of largestFirst.entries()) {
    cents += amountCents;
    if (cents >= neededCents) return largestFirst.slice(0, at + 1);
  }
  return undefined;
}

/** Reads all pages of a wallet. */
export async function readFunds(readPage: ReadPage): Promise<Funds> {
  let largest: WalletOutput[] = [];
  const immature: WalletOutput[] = [];
  for (let cursor: string | undefined; ;) {
    const page = await readPage(cursor);
    largest = largestOf([...largest, ...withStatus(page, 'spendable'), ...withStatus(page, 'pending')]);
    immature.push(...withStatus(page, 'immature'));
    if (page.next === null) {
      return { largest, immature, availableCents: page.spendableCents + page.pendingCents, height: page.height };
    }
    cursor = page.next;
  }
}

/** Returns the most that one payment from these outputs can give its recipient, which may be 0. */
export function maxAmountOf(outputs: readonly Amount[], feeCents: number): number {
  return Math.max(0, sumOf(outputs.toSorted(byAmount).slice(0, MAX_INPUTS)) - feeCents);
}

export function canPay(outputs: readonly Amount[], neededCents: number): boolean {
  return maxAmountOf(outputs, 0) >= neededCents;
}

function byAmount(one: Amount, other: Amount): number {
  return other.amountCents - one.amountCents;
}

function tooLittle(page: WalletView, funds: Funds, neededCents: number, feeCents: number): MinichainError {
  const { immatureCents } = page;
  const availableCents = page.spendableCents + page.pendingCents;
  const missingCents = neededCents - availableCents;
  const maxAmountCents = maxAmountOf(funds.largest, feeCents);
  const blocksToMature = blocksUntilMature(funds, neededCents);
  const [needed, available, missing] = [neededCents, availableCents, missingCents].map((cents) => formatAmount(cents));
  const most = maxAmountCents === 0 ? '' : `the wallet can pay at most ${formatAmount(maxAmountCents)}: `;
  const facts = `the payment needs ${needed} with its fee, but the wallet can spend ${available}, which is ${missing} too little`;
  const rewards =
    blocksToMature === null ? '' : `; its rewards cover that after ${plural(blocksToMature, 'more block')}`;
  const problem = { neededCents, availableCents, missingCents, maxAmountCents, immatureCents, blocksToMature };
  return new MinichainError({ code: 'insufficient-funds', detail: most + facts + rewards, problem });
}

/** Returns the number of blocks after which the wallet's rewards make the payment possible, or null if they never do. */
function blocksUntilMature({ largest, immature }: Funds, neededCents: number): number | null {
  const outputs = [...largest];
  for (const reward of immature.toReversed()) {
    outputs.push(reward);
    if (canPay(outputs, neededCents)) return reward.blocksToMature;
  }
  return null;
}

function tooManyInputs(largest: readonly WalletOutput[], feeCents: number): MinichainError {
  const maxAmountCents = maxAmountOf(largest, feeCents);
  const detail = `a payment can spend ${MAX_INPUTS} outputs, so this wallet can pay at most ${formatAmount(maxAmountCents)} besides the fee; pay in parts`;
  return new MinichainError({ code: 'too-many-inputs', detail, problem: { maxCents: sumOf(largest), maxAmountCents } });
}
