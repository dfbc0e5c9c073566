import type { Hash } from '../../consensus/codec.js';
import { sumOf, type Output } from '../../consensus/coins/money.js';
import { encodeUnsigned, paymentNamespace, signPayment } from '../../consensus/coins/payment.js';
import { bytesOfHex, hexOf } from '../bytes.js';
import { chooseInputs, type ReadPage } from './choose-inputs.js';
import type { PostedPayment } from '../routes.js';
import { checkOwnSignature } from '../entries/signing-key.js';

/** A signed payment. Posting it any number of times pays once. */
export interface PreparedPayment {
  readonly id: Hash;
  /** The encoded payment. The id is the hash of these bytes. */
  readonly bytes: Uint8Array;
  /** The request body for POST /payments. */
  readonly body: PostedPayment;
  readonly feeCents: number;
  /** What the inputs hold beyond the amount and the fee. It returns to the payer. */
  readonly changeCents: number;
}

/** An order whose wallets are resolved to keys, in hex, and whose amounts are checked. */
export interface CheckedOrder {
  readonly payerKey: string;
  readonly recipientKey: string;
  readonly amountCents: number;
  readonly feeCents: number;
  /** Returns the 64 bytes of the payer's SSH signature. It gets the message and not its hash, as ssh-keygen needs. */
  readonly sign: (message: Uint8Array, namespace: string) => Promise<Uint8Array>;
}

/**
 * Chooses the inputs, adds the change as the last output, and signs.
 * @param readPage reads the payer's wallet.
 * @throws MinichainError `insufficient-funds`, `too-many-inputs`, `bad-sig`
 */
export async function buildPayment(
  { payerKey, recipientKey, amountCents, feeCents, sign }: CheckedOrder,
  genesis: Hash,
  readPage: ReadPage,
): Promise<PreparedPayment> {
  const spent = await chooseInputs(readPage, amountCents + feeCents, feeCents);
  const changeCents = sumOf(spent) - amountCents - feeCents;
  const payer = bufferOf(bytesOfHex(payerKey));
  const outputs = [{ amountCents, owner: bufferOf(bytesOfHex(recipientKey)) }];
  if (changeCents > 0) outputs.push({ amountCents: changeCents, owner: payer });
  const unsigned = { payer, inputs: spent.map(({ id, index }) => ({ id, index })), outputs };
  const signature = await sign(encodeUnsigned(unsigned), paymentNamespace(genesis));
  const { id, bytes } = signPayment(unsigned, genesis, () => bufferOf(signature));
  checkOwnSignature(bytes, genesis);
  return { id, bytes, body: { payment: hexOf(bytes) }, feeCents, changeCents };
}

/** The rules take keys and signatures as Buffers, which a bundle for browsers supplies together with the rules. */
function bufferOf(bytes: Uint8Array): Output['owner'] {
  // oxlint-disable-next-line no-restricted-globals
  return Buffer.from(bytes);
}
