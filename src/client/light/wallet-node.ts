// The requests of a light wallet. A node may answer anything, so each has a limit and its answer is checked.
import type { Hash } from '../../consensus/codec.js';
import { HEADER_BYTES } from '../../consensus/header.js';
import type { ConsensusParams } from '../../consensus/params.js';
import { fieldsOf, hash, hex, integer, list, string } from '../../consensus/proofs/work/json-fields.js';
import { parseNetwork } from '../../consensus/proofs/work/json-proof.js';
import { paramsOfNetwork } from '../../consensus/proofs/work/network-rules.js';
import { PAGE_HEADERS, readNetwork } from '../../consensus/proofs/work/read-headers.js';
import type { NetworkView } from '../answers.js';
import type { RequestOptions } from '../http/http.js';
import { unlessAborted } from '../http/unless-aborted.js';
import type { MinichainClient } from '../minichain-client.js';
import type { TransactionProof } from './light-wallet.js';

export const REQUEST_MS = 20_000;
/** Several times the longest page of an honest node. */
const MAX_ANSWER_BYTES = 16 * 1024 * 1024;

export type WalletNode = Pick<MinichainClient, 'network' | 'headers' | 'activity'>;

export interface NodeNetwork {
  readonly view: NetworkView;
  readonly params: ConsensusParams;
}

export interface Headers {
  /** The length that the node claims for its chain. */
  readonly length: number;
  readonly headers: readonly string[];
}

/** A node's claim that a transaction is in a block. */
export interface Claim {
  readonly height: number;
  readonly hash: Hash;
  readonly proof: TransactionProof;
}

export interface Claims {
  readonly tip: Hash;
  readonly isCatchingUp: boolean;
  /** Newest first. */
  readonly claims: readonly Claim[];
  readonly next: string | undefined;
}

/** @throws ProofError unless the node's parameters give the genesis that it names. */
export async function askNetwork(node: WalletNode, signal: AbortSignal): Promise<NodeNetwork> {
  const view = await unlessAborted(node.network(limits(signal)), signal);
  fieldsOf(view, 'its network');
  const network = await readNetwork({ network: () => Promise.resolve(view) });
  return { view, params: paramsOfNetwork(parseNetwork(network, 'its network')) };
}

export async function askHeaders(node: WalletNode, from: number, signal: AbortSignal): Promise<Headers> {
  const answer = await unlessAborted(node.headers({ from, limit: PAGE_HEADERS }, limits(signal)), signal);
  const { length, headers } = fieldsOf(answer, 'its answer');
  return { length: integer(length, 'length'), headers: list(hex(HEADER_BYTES))(headers, 'headers') };
}

/** Leaves out everything that has no proof, such as the node's amounts and its pending payments. */
export async function askClaims(
  node: WalletNode,
  key: string,
  page: { readonly limit: number; readonly cursor: string | undefined },
  signal: AbortSignal,
): Promise<Claims> {
  const answer = await unlessAborted(node.activity(key, { proofs: true, ...page, ...limits(signal) }), signal);
  const { tip, isCatchingUp, items, next } = fieldsOf(answer, 'its answer');
  const confirmed = list(fieldsOf)(items, 'items').filter(({ block }) => block !== null);
  return {
    tip: hash(tip, 'tip'),
    isCatchingUp: isCatchingUp === true,
    claims: confirmed.map(claimOf),
    next: next === null ? undefined : string(next, 'next'),
  };
}

/** A node can fall behind without a new block or item, so this needs a question of its own. */
export async function askIsCatchingUp(node: WalletNode, key: string, signal: AbortSignal): Promise<boolean> {
  const answer = await unlessAborted(node.activity(key, { limit: 1, ...limits(signal) }), signal);
  return fieldsOf(answer, 'its answer')['isCatchingUp'] === true;
}

function claimOf(item: Readonly<Record<string, unknown>>): Claim {
  const block = fieldsOf(item['block'], "an item's block");
  const { transaction, merkle, pos } = fieldsOf(item['proof'], "an item's proof");
  return {
    height: integer(block['index'], 'block.index'),
    hash: hash(block['hash'], 'block.hash'),
    proof: {
      transaction: hex()(transaction, 'proof.transaction'),
      merkle: list(hash)(merkle, 'proof.merkle'),
      pos: integer(pos, 'proof.pos'),
    },
  };
}

function limits(signal: AbortSignal): RequestOptions {
  return { signal, timeoutMs: REQUEST_MS, maxBytes: MAX_ANSWER_BYTES };
}
