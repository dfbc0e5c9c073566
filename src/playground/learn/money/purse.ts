// What the chapters about money do with coins. Payments are signed in the browser, and every answer comes from a node.
import type { TransactionStatus, WalletOutput, WalletView } from '../../../client/answers.js';
import type { PreparedPayment } from '../../../client/payments/build-payment.js';
import { hexOf } from '../../../client/bytes.js';
import { chooseInputs } from '../../../client/payments/choose-inputs.js';
import { mineBlocks } from '../../../client/entries/mine.js';
import { rewardAt, type CoinRules } from '../../../consensus/coins/money.js';
import { signPayment, type Payment, type UnsignedPayment } from '../../../consensus/coins/payment.js';
import { practiceWallet, type Wallet } from '../../../consensus/coins/wallet.js';
import { publicKeyOf, signerOf } from '../../../consensus/ed25519.js';
import { loadNetwork } from '../../../page/model/network-params.js';
import { MinichainError, request, send } from '../../../page/model/rest.js';
import type { Fact } from '../chapter.js';
import { branchOf, heightOf, liveNodes, type LiveNode } from '../world.js';

/** The name of a practice wallet, a node's id, or a wallet with its own key. */
export type Owner = string | Wallet;

export type Postable = Pick<PreparedPayment, 'id' | 'body'>;

export type Verdict =
  | { readonly isAccepted: true }
  | {
      readonly isAccepted: false;
      /** The broken rule, such as `bad-sig` or `txn-mempool-conflict`. */
      readonly code: string;
      /** The node's own words, in English. */
      readonly detail: string;
      /** The payment that spends the same output, if any. */
      readonly conflictsWith: string | undefined;
    };

/** With these HTTP statuses, a node refuses the payment itself. */
const REFUSALS: ReadonlySet<number | undefined> = new Set([409, 422]);

/** Returns a wallet whose secret key exists only in this page. */
export function randomWallet(): Wallet {
  const seed = crypto.getRandomValues(new Uint8Array(32));
  return { key: publicKeyOf(seed), sign: signerOf(seed) };
}

function walletOf(owner: Owner): Wallet {
  return typeof owner === 'string' ? practiceWallet(owner) : owner;
}

/** Returns the public key in hex, as REST shows it. */
export function keyOf(owner: Owner): string {
  return hexOf(walletOf(owner).key);
}

/** @throws MinichainError */
export async function rulesAt({ url }: LiveNode): Promise<CoinRules> {
  const { coins } = await loadNetwork(url);
  if (coins === undefined) throw new MinichainError({ code: 'no-coins', detail: 'this network has no coins' });
  return coins;
}

/** @throws MinichainError */
export function balanceAt({ url }: LiveNode, wallet: Owner, cursor?: string): Promise<WalletView> {
  return request(url, 'GET /wallets/:key', { params: { key: keyOf(wallet) }, query: { cursor } });
}

/** The node finds this balance for the wallet. */
export function owns(node: LiveNode, wallet: Owner, cents: number): Fact {
  return async () => (await balanceAt(node, wallet)).spendableCents === cents;
}

/**
 * Has the node mine blocks whose rewards go to `wallet`.
 * @throws MinichainError
 */
export async function mineTo({ url }: LiveNode, wallet: Owner, blocks = 1): Promise<void> {
  const to = keyOf(wallet);
  await mineBlocks((body) => send(url, 'POST /mine', { body: { ...body, to } }), blocks);
}

/** Reports whether all nodes have this node's tip, and the page, which can be blocks behind them, shows it. */
export async function isInStep(node: LiveNode): Promise<boolean> {
  const [own, ...all] = await Promise.all([node, ...liveNodes()].map((one) => branchOf(one).catch(() => undefined)));
  return own !== undefined && heightOf(node) === own.height && all.every((branch) => branch?.tip === own.tip);
}

/**
 * Mines until the wallet can spend `cents` from confirmed outputs. Blocks that only let rewards mature pay the node.
 * @returns outputs that cover the amount.
 * @throws MinichainError, with the code `insufficient-funds` if the rewards end first.
 */
export async function fund(node: LiveNode, wallet: Owner, cents: number): Promise<WalletOutput[]> {
  await earn(node, wallet, cents);
  return chooseInputs((cursor) => balanceAt(node, wallet, cursor), cents);
}

async function earn(node: LiveNode, wallet: Owner, cents: number): Promise<void> {
  const rules = await rulesAt(node);
  for (;;) {
    const { height, spendableCents, pendingCents, immatureCents } = await balanceAt(node, wallet);
    if (spendableCents >= cents) return;
    const needsReward = spendableCents + pendingCents + immatureCents < cents;
    if (needsReward && rewardAt(height + 1, rules) === 0) return;
    await mineTo(node, needsReward ? wallet : node.nodeId);
  }
}

/**
 * Signs any payment without checking it, so that the nodes are the ones who judge it.
 * @throws MinichainError
 */
export async function signAs({ url }: LiveNode, signer: Owner, unsigned: UnsignedPayment): Promise<Postable> {
  const { genesis } = await loadNetwork(url);
  return postableOf(signPayment(unsigned, genesis, walletOf(signer).sign));
}

export function postableOf({ id, bytes }: Payment): Postable {
  return { id, body: { payment: hexOf(bytes) } };
}

/** @throws MinichainError if the node gives no verdict, for example because it is down. */
export async function postPayment({ url }: LiveNode, { body }: Postable): Promise<Verdict> {
  try {
    await send(url, 'POST /payments', { body });
    return { isAccepted: true };
  } catch (error) {
    if (!(error instanceof MinichainError) || !REFUSALS.has(error.status)) throw error;
    const { code, detail, problem } = error;
    const rival = problem['conflictsWith'];
    return { isAccepted: false, code, detail, conflictsWith: typeof rival === 'string' ? rival : undefined };
  }
}

/** Returns what the node knows about a payment, or undefined if it knows nothing or does not respond. */
export function statusOf({ url }: LiveNode, id: string): Promise<TransactionStatus | undefined> {
  return request(url, 'GET /transactions/:id', { params: { id } }).catch(() => undefined);
}
