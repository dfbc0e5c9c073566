import { sumOf } from '../../../consensus/coins/money.js';
import type { Wallet } from '../../../consensus/coins/wallet.js';
import { postValid } from '../money/hand-out.js';
import { fund, signAs } from '../money/purse.js';
import type { LiveNode } from '../world.js';

/**
 * Posts a payment without a fee. A payer who lacks the coins earns them by mining first.
 * @returns the payment's id.
 * @throws MinichainError, or an Error for the reader.
 */
export async function pay(node: LiveNode, from: Wallet, to: Wallet, amountCents: number): Promise<string> {
  const inputs = await fund(node, from, amountCents);
  const outputs = [
    { amountCents, owner: to.key },
    { amountCents: sumOf(inputs) - amountCents, owner: from.key },
  ].filter((output) => output.amountCents > 0);
  const payment = await signAs(node, from, { payer: from.key, inputs, outputs });
  await postValid(node, payment);
  return payment.id;
}
