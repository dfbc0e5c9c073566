import { sumOf, type Output } from '../../../consensus/coins/money.js';
import type { Outpoint } from '../../../consensus/coins/payment.js';
import { practiceWallet } from '../../../consensus/coins/wallet.js';
import { postOwn, whyNotPaid } from '../../../page/coins/post-payment.js';
import type { LiveNode } from '../world.js';
import { fund, mineTo, signAs, type Postable } from './purse.js';

/** An output of a practice wallet. */
export interface Share {
  readonly name: string;
  readonly amountCents: number;
}

export type HeldShare = Share & Outpoint;

function outputOf({ name, amountCents }: Share): Output {
  return { amountCents, owner: practiceWallet(name).key };
}

/**
 * Has the node's miner create exactly these outputs from its rewards, in one payment, and mine a block. A chapter that
 * spends them knows the inputs and the size of its payments, whatever else the wallets hold.
 * @returns the payment's id, and the outputs in the order of `shares`.
 * @throws MinichainError
 */
export async function handOut(node: LiveNode, shares: readonly Share[]): Promise<{ id: string; held: HeldShare[] }> {
  const miner = node.nodeId;
  const outputs = shares.map(outputOf);
  const inputs = await fund(node, miner, sumOf(outputs));
  const change = outputOf({ name: miner, amountCents: sumOf(inputs) - sumOf(outputs) });
  if (change.amountCents > 0) outputs.push(change);
  const payment = await signAs(node, miner, { payer: change.owner, inputs, outputs });
  await postValid(node, payment);
  await mineTo(node, miner);
  return { id: payment.id, held: shares.map((share, index) => ({ ...share, id: payment.id, index })) };
}

/**
 * Signs a payment with exactly these outputs. What the inputs hold beyond them is its fee.
 * @throws MinichainError
 */
export function signSpend(
  node: LiveNode,
  from: string,
  inputs: readonly Outpoint[],
  ...to: readonly Share[]
): Promise<Postable> {
  return signAs(node, from, { payer: practiceWallet(from).key, inputs, outputs: to.map(outputOf) });
}

/** @throws Error for the reader, also if the node refuses the payment or has it from somebody else. */
export async function postValid({ url }: LiveNode, payment: Postable): Promise<void> {
  await postOwn(url, payment, { onRetry: giveUp }).catch((error: unknown) => {
    throw new Error(whyNotPaid(error), { cause: error });
  });
}

/** The client would otherwise keep trying for half a minute, during which no other chapter can begin. */
function giveUp(error: Error): never {
  throw error;
}
