import { encodeUnsigned, type Outpoint } from '../../consensus/coins/payment.js';
import { SIGNATURE_BYTES } from '../../consensus/ed25519.js';

/** The fields of a payment in REST that its size depends on. */
interface PaymentFields {
  readonly payer?: string | undefined;
  readonly inputs?: readonly Outpoint[] | undefined;
  readonly outputs?: readonly { readonly owner: string; readonly amountCents: number }[] | undefined;
}

/** The encoded size of a payment, by which miners divide its fee. */
export function paymentBytes({ payer = '', inputs = [], outputs = [] }: PaymentFields): number {
  const encodable = outputs.map(({ owner, amountCents }) => ({ owner: Buffer.from(owner, 'hex'), amountCents }));
  return encodeUnsigned({ payer: Buffer.from(payer, 'hex'), inputs, outputs: encodable }).length + SIGNATURE_BYTES;
}
