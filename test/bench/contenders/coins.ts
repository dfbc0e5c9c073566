/** A transaction output that another transaction can spend. */
export interface Coin {
  readonly txid: string;
  readonly vout: number;
  /** Amount in the smallest unit, 1/100,000,000 of a coin. */
  readonly amount: bigint;
  /** The input script that spends it, in hex, if it needs no signature. */
  readonly unlock?: string;
}

/** Returns an unsigned transaction, in hex, that splits a coin into `count` equal outputs paid to `script` (hex). */
export function splitCoin(
  { txid, vout, amount, unlock = '' }: Coin,
  count: number,
  fee: bigint,
  script: string,
): string {
  const input = `01${Buffer.from(txid, 'hex').reverse().toString('hex')}${number(vout, 4)}${withLength(unlock)}ffffffff`;
  const output = `${number((amount - fee) / BigInt(count), 8)}${withLength(script)}`;
  const size = count < 0xfd ? number(count, 1) : `fd${number(count, 2)}`;
  return `${number(2, 4)}${input}${size}${output.repeat(count)}${number(0, 4)}`;
}

function withLength(script: string): string {
  return number(script.length / 2, 1) + script;
}

/** Encodes `value` as little-endian hex. */
function number(value: number | bigint, bytes: number): string {
  const buffer = Buffer.alloc(8);
  buffer.writeBigUInt64LE(BigInt(value));
  return buffer.toString('hex', 0, bytes);
}
