import type { Hash } from '../../codec.js';
import { SETTLED } from '../../params.js';
import type { OwnKey } from '../../private-key.js';
import { bytesToSign, fingerprintOf, signatureNamespace, type KeyAndSignature } from '../../ssh-signature.js';
import type { BlockPlace } from '../work/header-tree.js';
import { statementOf } from './statement.js';

/** What a witness asks of a node: its own, or one beside it. */
export interface WitnessedChain {
  readonly genesis: Hash;
  height(): Promise<number>;
  /** Of the active chain's block there; undefined above the tip. */
  hashAt(height: number): Promise<Hash | undefined>;
  /** What the chain knows of the key with this fingerprint. */
  recordOf(author: string): Promise<WitnessRecord>;
  /** Has one of the blocks from `from` to `to` an entry that is no statement? */
  hasNews(from: number, to: number): Promise<boolean>;
  /** @returns the id of the entry. */
  submit(text: string, signed: KeyAndSignature): Promise<Hash>;
}

interface WitnessRecord {
  /** The highest block of the active chain that the key has signed. */
  readonly signed: BlockPlace | null;
  /** A block that it has signed, and that the active chain does not have. */
  readonly missing: BlockPlace | null;
}

/** The last block that a key has signed. It must outlive the program: without it, the key might sign two blocks of one height. */
export interface WitnessMemory {
  load(): BlockPlace | undefined;
  /** Returns once it is on disk. */
  save(block: BlockPlace): void;
  /** Up to this block nothing new was found. Lost with the program, it is found again. */
  quietTo?: BlockPlace | undefined;
}

export type Witnessed =
  | { readonly kind: 'signed'; readonly block: BlockPlace; readonly entry: Hash }
  /** No block is settled that has anything to sign. */
  | { readonly kind: 'nothing-new' }
  /** The chain no longer has a block that the key has signed. */
  | { readonly kind: 'alarm'; readonly block: BlockPlace };

/** Signs the newest settled block, if entries have come that the key has not vouched for. */
export async function signSettled(chain: WitnessedChain, memory: WitnessMemory, key: OwnKey): Promise<Witnessed> {
  const { signed, missing } = await chain.recordOf(fingerprintOf(key.publicKey));
  if (missing !== null) return { kind: 'alarm', block: missing };
  const last = higher(memory.load(), signed ?? undefined);
  const height = (await chain.height()) - SETTLED + 1;
  const hash = height > 0 ? await chain.hashAt(height) : undefined;
  const from = Math.max(last?.height ?? 0, await quietHeight(chain, memory)) + 1;
  // Signatures are entries too: to sign because of them would never end.
  const hasNews = height >= from && (await chain.hasNews(from, height));
  if (last !== undefined) {
    // Asked after the hash that is to be signed: both are of one chain.
    const found = await chain.hashAt(last.height);
    if (found !== undefined && found !== last.hash) return { kind: 'alarm', block: last };
    // A node that has to fetch its chain again.
    if (found === undefined) return { kind: 'nothing-new' };
  }
  if (hash === undefined || height < from) return { kind: 'nothing-new' };
  const block = { height, hash };
  if (!hasNews) {
    memory.quietTo = block;
    return { kind: 'nothing-new' };
  }
  // Kept first: a crash now costs a signature, not a second one for this height.
  memory.save(block);
  const text = statementOf(block);
  const signature = key.sign(bytesToSign(Buffer.from(text), signatureNamespace(chain.genesis)));
  return { kind: 'signed', block, entry: await chain.submit(text, { publicKey: key.publicKey, signature }) };
}

async function quietHeight(chain: WitnessedChain, { quietTo }: WitnessMemory): Promise<number> {
  return quietTo !== undefined && (await chain.hashAt(quietTo.height)) === quietTo.hash ? quietTo.height : 0;
}

function higher(one: BlockPlace | undefined, other: BlockPlace | undefined): BlockPlace | undefined {
  return (one?.height ?? -1) >= (other?.height ?? -1) ? one : other;
}

/** What happened, and what to do. */
export function alarmInWords({ height, hash }: BlockPlace): string {
  return `ALARM: the chain no longer has block ${height} (${hash}), which this key has signed; it signs nothing more (docs/proofs.md#after-an-alarm)`;
}
