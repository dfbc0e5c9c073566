import { sumOf } from '../../../consensus/coins/money.js';
import type { Wallet } from '../../../consensus/coins/wallet.js';
import { postValid } from '../money/hand-out.js';
import { fund, signAs, type Postable } from '../money/purse.js';
import type { LiveNode } from '../world.js';

/**
 * Returns a function that posts a payment without a fee, and resolves to its id. A payer who lacks the coins earns them
 * by mining first. The payment is signed only once, so a step that is repeated after a failure does not pay twice.
 */
export function onePayment(node: LiveNode, from: Wallet, to: Wallet, amountCents: number): () => Promise<string> {
  async function sign(): Promise<Postable> {
    const inputs = await fund(node, from, amountCents);
    const outputs = [
      { amountCents, owner: to.key },
      { amountCents: sumOf(inputs) - amountCents, owner: from.key },
    ].filter((output) => output.amountCents > 0);
    return signAs(node, from, { payer: from.key, inputs, outputs });
  }

  let payment: Postable | undefined;
  return async () => {
    payment ??= await sign();
    await postValid(node, payment);
    return payment.id;
  };
}
