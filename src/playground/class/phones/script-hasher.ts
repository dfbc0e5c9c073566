const ROUNDS = 64;
const WORDS = 8;
const HEADER_BITS = 640;
const HASH_BITS = 256;
/** The 1 bit that SHA-256 appends to every message. */
const PADDING = 1 << 31;
/** Index of the nonce among the words of the header's second SHA-256 block. */
const NONCE_WORD = 3;

const rounds = new Int32Array(ROUNDS);
const initial = new Int32Array(WORDS);
// FIPS 180-4 defines the constants as the fractional parts of the square and cube roots of the first primes.
for (let candidate = 2, found = 0; found < ROUNDS; candidate++) {
  if (!isPrime(candidate)) continue;
  if (found < WORDS) initial[found] = fractionBits(Math.sqrt(candidate));
  rounds[found++] = fractionBits(Math.cbrt(candidate));
}

function isPrime(value: number): boolean {
  for (let divisor = 2; divisor * divisor <= value; divisor++) if (value % divisor === 0) return false;
  return true;
}

function fractionBits(value: number): number {
  return (value % 1) * 2 ** 32;
}

/** Searches the nonces of one header, like the node's mining kernels. */
export interface Hasher {
  /**
   * @param header 80 bytes; its nonce is ignored.
   * @param target 32 bytes, little endian.
   */
  setJob(header: Uint8Array, target: Uint8Array): void;
  /** Offset of the first nonce in start..start+count-1 (modulo 2^32) that meets the target, or -1. */
  scan(start: number, count: number): number;
}

/**
 * Creates a hasher in plain JavaScript for browsers without WebAssembly, such as Safari on an iPhone in Lockdown Mode.
 * The extra method `hashOf` returns the hash for one nonce, as 64 hex digits.
 */
export function createScriptHasher(): Hasher & { hashOf(nonce: number): string } {
  const midstate = new Int32Array(WORDS);
  /** The header's second SHA-256 block. */
  const tail = new Int32Array(16);
  const schedule = new Int32Array(ROUNDS);
  const hash = new Int32Array(WORDS);
  /** The target as 32-bit words, least significant first. */
  const limit = new Uint32Array(WORDS);

  const tryNonce = (nonce: number): void => {
    schedule.set(tail);
    schedule[NONCE_WORD] = swapped(nonce);
    compress(schedule, midstate, hash);
    schedule.fill(0, WORDS, 15);
    schedule.set(hash);
    schedule[WORDS] = PADDING;
    schedule[15] = HASH_BITS;
    compress(schedule, initial, hash);
  };
  const isAtMostLimit = (): boolean => {
    for (let i = WORDS - 1; i >= 0; i--) {
      const word = swapped(hash[i]!);
      if (word !== limit[i]) return word < limit[i]!;
    }
    return true;
  };
  return {
    setJob(header, target) {
      const words = new DataView(header.buffer, header.byteOffset);
      for (let i = 0; i < 16; i++) schedule[i] = words.getInt32(4 * i);
      compress(schedule, initial, midstate);
      for (let i = 0; i < NONCE_WORD; i++) tail[i] = words.getInt32(64 + 4 * i);
      tail[NONCE_WORD + 1] = PADDING;
      tail[15] = HEADER_BITS;
      const number = new DataView(target.buffer, target.byteOffset);
      for (let i = 0; i < WORDS; i++) limit[i] = number.getUint32(4 * i, true);
    },
    scan(start, count) {
      for (let offset = 0; offset < count; offset++) {
        tryNonce(start + offset);
        if (isAtMostLimit()) return offset;
      }
      return -1;
    },
    hashOf(nonce) {
      tryNonce(nonce);
      return Array.from(hash, (word) => swapped(word).toString(16).padStart(8, '0'))
        .reverse()
        .join('');
    },
  };
}

function swapped(word: number): number {
  return ((word << 24) | ((word & 0xff00) << 8) | ((word >>> 8) & 0xff00) | (word >>> 24)) >>> 0;
}

/**
 * Applies the SHA-256 compression function to one block. The message is in the first 16 words of `schedule`; the
 * remaining words are overwritten.
 */
function compress(schedule: Int32Array, state: Int32Array, result: Int32Array): void {
  for (let i = 16; i < ROUNDS; i++) {
    const x = schedule[i - 15]!;
    const y = schedule[i - 2]!;
    const s0 = ((x >>> 7) | (x << 25)) ^ ((x >>> 18) | (x << 14)) ^ (x >>> 3);
    const s1 = ((y >>> 17) | (y << 15)) ^ ((y >>> 19) | (y << 13)) ^ (y >>> 10);
    schedule[i] = schedule[i - 16]! + s0 + schedule[i - 7]! + s1;
  }
  let a = state[0]!;
  let b = state[1]!;
  let c = state[2]!;
  let d = state[3]!;
  let e = state[4]!;
  let f = state[5]!;
  let g = state[6]!;
  let h = state[7]!;
  for (let i = 0; i < ROUNDS; i++) {
    const sum1 = ((e >>> 6) | (e << 26)) ^ ((e >>> 11) | (e << 21)) ^ ((e >>> 25) | (e << 7));
    const sum0 = ((a >>> 2) | (a << 30)) ^ ((a >>> 13) | (a << 19)) ^ ((a >>> 22) | (a << 10));
    const t1 = (h + sum1 + (g ^ (e & (f ^ g))) + rounds[i]! + schedule[i]!) | 0;
    const t2 = (sum0 + ((a & b) | (c & (a | b)))) | 0;
    h = g;
    g = f;
    f = e;
    e = (d + t1) | 0;
    d = c;
    c = b;
    b = a;
    a = (t1 + t2) | 0;
  }
  result[0] = state[0]! + a;
  result[1] = state[1]! + b;
  result[2] = state[2]! + c;
  result[3] = state[3]! + d;
  result[4] = state[4]! + e;
  result[5] = state[5]! + f;
  result[6] = state[6]! + g;
  result[7] = state[7]! + h;
}
