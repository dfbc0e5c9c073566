import { hasPrivateKey } from '../../common/text/has-private-key.js';
import { MAX_MONEY_CENTS } from '../../consensus/coins/amount.js';
import { practiceWallet } from '../../consensus/coins/wallet.js';
import { bytesToSign } from '../../consensus/ssh-signature.js';
import type { Acknowledgement, NetworkView, WalletView } from '../answers.js';
import { checkArgument, checkOptions } from '../arguments.js';
import { buildPayment, type CheckedOrder, type PreparedPayment } from './build-payment.js';
import { hexOf, randomId } from '../bytes.js';
import { OUTPUTS_PER_PAGE } from './choose-inputs.js';
import type { KeyOption, RequestOptions } from '../http/http.js';
import { MinichainError, isTokenRefusal, type ClientCode } from '../minichain-error.js';
import { doubtAboutFee, doubtAboutRecipient, practiceWallets, type NamedWallet } from './mistakes.js';
import type { FailoverOptions } from '../http/nodes.js';
import { outcomeAfter, withOutcome, type PaymentOutcome } from './payment-outcome.js';
import { pause, retry, sharedLimit, timeLeft, type RetryOptions } from '../http/retry.js';
import type { AnswerOf, InputOf, QueryOf, Route } from '../routes.js';
import { badKey, readSigningKey, type Signer, type SigningKey } from '../entries/signing-key.js';
import { unlessAborted } from '../http/unless-aborted.js';
import { isPracticeName, parseWallet, shortKey, walletKeyOf } from './wallets.js';

export const DEFAULT_FEE_CENTS = 1;
const PAY_TIMEOUT_MS = 30_000;
/** Longer than a node waits for the first headers of a silent peer, so that an empty claim fails no call. */
export const MAX_LAG_WAIT_MS = 7_000;
const LAG_POLL_MS = 200;
const MAX_PREPARED_IDS = 10_000;
const MAX_USED_KEYS = 100;
const ORDER_FIELDS: ReadonlySet<string> = new Set(['from', 'to', 'amountCents', 'feeCents']);
/** Texts that may be a node's id without being a name. Only they are worth asking the node about. */
const MAYBE_NODE_ID = /^[\w.-]{1,64}$/;
const HEX_DIGITS = /^(0x)?[0-9a-f]+$/i;

export interface PaymentOrder {
  /** A practice wallet's name, a node's id, the content of a private key file, or an external SigningKey. */
  readonly from: string | SigningKey;
  /** A practice wallet's name, a node's id, or a public key. */
  readonly to: string;
  readonly amountCents: number;
  /** What the miner gets, on top of the amount. The default is 1. */
  readonly feeCents?: number | undefined;
}

/** A prepared payment, or the `problem` of an error that an earlier post of it has thrown. */
export type PaymentToPost = Pick<PreparedPayment, 'id' | 'body'> & KeyOption & { readonly mayHaveArrived?: boolean };

/** Without `wasRepeated`, `wasKnown` means that `postPayment` added no payment, and `pay` throws instead. */
export type Posted = Acknowledgement;

export type Paid = Posted & Pick<PreparedPayment, 'feeCents' | 'changeCents'>;

/** `timeoutMs` covers the whole call and defaults to 30 s. */
export type PayOptions = Partial<RetryOptions>;

export interface ForceOption {
  /** Go ahead although the recipient or the fee is probably a mistake. */
  readonly force?: boolean | undefined;
}

export interface OrderOptions extends PayOptions, ForceOption {
  /** Choose the inputs even from a node that is behind. */
  readonly stale?: boolean | undefined;
}

export type BalanceOptions = QueryOf<'GET /wallets/:key'> & RequestOptions;

type Call = <R extends Route>(route: R, input: InputOf<R>, options?: FailoverOptions) => Promise<AnswerOf<R>>;

/** Implements the payment methods of MinichainClient, where their behaviour is documented. */
export class Payments {
  readonly #call: Call;
  readonly #warn: (warning: string) => void;
  /** For each key with a payment under way: settles when all its earlier calls of `pay` have ended. */
  readonly #lastTurn = new Map<string, Promise<unknown>>();
  readonly #preparedIds = new Set<string>();
  /** The keys of recent orders. With the practice wallets, they are what a mistyped key is recognised by. */
  readonly #usedKeys = new Set<string>();
  #practiceWallets: readonly NamedWallet[] | undefined;

  constructor(call: Call, warn: (warning: string) => void = () => undefined) {
    this.#warn = warn;
    this.#call = call;
  }

  async keyOf(wallet: string, request: () => RequestOptions): Promise<string> {
    checkArgument('wallet', wallet, 'a string');
    return walletKeyOf(wallet, await this.#nodeIdsFor([wallet], request));
  }

  /** Like `keyOf`, for a wallet that is to receive coins. */
  async recipientKeyOf(wallet: string, { force }: ForceOption, request: () => RequestOptions): Promise<string> {
    checkArgument('wallet', wallet, 'a string');
    const nodeIds = await this.#nodeIdsFor([wallet], request);
    const key = walletKeyOf(wallet, nodeIds);
    if (force !== true) await this.#checkRecipient(wallet, nodeIds, request);
    remember(this.#usedKeys, key, MAX_USED_KEYS);
    return key;
  }

  async balance(wallet: string, given: BalanceOptions): Promise<WalletView> {
    const { limit, cursor, ...options } = checkOptions(given);
    const request = sharedLimit(options);
    const key = await this.keyOf(wallet, request);
    return this.#call('GET /wallets/:key', { params: { key }, query: { limit, cursor } }, request());
  }

  async pay(order: PaymentOrder, options: OrderOptions): Promise<Paid> {
    const limit = startLimit(options);
    try {
      const checked = await this.#check(order, options, limit);
      // The node leaves out what its pending payments spend, so taking turns keeps two calls from choosing one output.
      return await this.#inTurn(checked.payerKey, limit(), async () => {
        const payment = await this.#sign(checked, options, limit);
        const { id, body, feeCents, changeCents } = payment;
        const posted = await this.post(payment, limit());
        if (!posted.wasKnown || posted.wasRepeated) return { ...posted, feeCents, changeCents };
        const detail = 'the node already had an equal payment, so this call added none';
        throw withOutcome(new MinichainError({ code: 'payment-known', detail }), 'refused', { id, body });
      });
    } catch (error) {
      const isBeforePost = error instanceof MinichainError && error.problem['outcome'] === undefined;
      throw isBeforePost ? withOutcome(error, 'not-sent') : error;
    }
  }

  async prepare(order: PaymentOrder, options: OrderOptions): Promise<PreparedPayment> {
    const limit = startLimit(options);
    const payment = await this.#sign(await this.#check(order, options, limit), options, limit);
    const { id, body } = payment;
    if (this.#preparedIds.has(id)) {
      const detail = `this client has already prepared the equal payment ${id}, and posting both would pay once`;
      const advice = 'post that payment before you prepare the next';
      throw new MinichainError({ code: 'payment-prepared', detail, advice, problem: { id, body } });
    }
    remember(this.#preparedIds, id, MAX_PREPARED_IDS);
    return payment;
  }

  async post(payment: PaymentToPost, options: PayOptions): Promise<Posted> {
    checkArgument('payment', payment, 'a result of preparePayment');
    const limit = startLimit(options);
    const { id, body, idempotencyKey = randomId() } = payment;
    let outcome: PaymentOutcome = payment.mayHaveArrived === true ? 'uncertain' : 'not-sent';
    const attempt = async (request: RequestOptions): Promise<Posted> => {
      let isReported = false;
      const onFailure = (error: MinichainError, isSent: boolean): void => {
        isReported = true;
        if (isSent) outcome = outcomeAfter(outcome, error);
      };
      try {
        return await this.#call('POST /payments', { body }, { ...request, idempotencyKey, onFailure });
      } catch (error) {
        // Only a client of several nodes reports its failures. With a single node, the error is that of the post.
        if (error instanceof MinichainError && !isReported) onFailure(error, true);
        throw error;
      }
    };
    try {
      const posted = await retrying(attempt, limit());
      if (!posted.wasKnown || posted.wasRepeated || outcome !== 'uncertain') return posted;
      // Keys are not shared, so the post without a verdict may still have arrived first, through another node.
      const detail =
        "the node has this payment, but cannot tell whether it is this caller's or an equal one of another";
      throw new MinichainError({ code: 'payment-known', detail });
    } catch (error) {
      throw error instanceof MinichainError ? withOutcome(error, outcome, { id, body, idempotencyKey }) : error;
    }
  }

  async #check(order: PaymentOrder, { force }: ForceOption, limit: () => RetryOptions): Promise<CheckedOrder> {
    checkArgument('order', order, 'an object');
    const { from, to, amountCents, feeCents = DEFAULT_FEE_CENTS } = order;
    checkArgument('from', from, 'a string', 'an object');
    checkArgument('to', to, 'a string');
    checkCents('amountCents', amountCents, 1);
    checkCents('feeCents', feeCents, 0);
    // Programs may pass a record with fields of their own, so an unknown field is not an error.
    const unknown = Object.keys(order).find((field) => !ORDER_FIELDS.has(field));
    if (unknown !== undefined && order.feeCents === undefined) {
      const fee = `the fee is set by \`feeCents\`, and defaults to ${DEFAULT_FEE_CENTS}`;
      this.#warn(`the field ${JSON.stringify(unknown)} of a payment order is ignored; ${fee}`);
    }
    const texts = typeof from === 'string' ? [from, to] : [to];
    const nodeIds = await retrying((request) => this.#nodeIdsFor(texts, sharedLimit(request)), limit());
    const recipientKey = walletKeyOf(to, nodeIds);
    const signer = signerOfPayer(from, nodeIds);
    const sign: CheckedOrder['sign'] = (message, namespace) => signer.sign(bytesToSign(message, namespace));
    const payerKey = hexOf(signer.publicKey);
    remember(this.#usedKeys, payerKey, MAX_USED_KEYS);
    if (force !== true) {
      checkNoDoubt('high-fee', doubtAboutFee(amountCents, feeCents));
      await retrying((request) => this.#checkRecipient(to, nodeIds, sharedLimit(request)), limit());
    }
    remember(this.#usedKeys, recipientKey, MAX_USED_KEYS);
    return { payerKey, recipientKey, amountCents, feeCents, sign };
  }

  async #checkRecipient(text: string, nodeIds: readonly string[], request: () => RequestOptions): Promise<void> {
    // Only hex digits or a key's line can be a damaged key, so an ordinary name costs no request.
    if (isPracticeName(text, nodeIds) && !HEX_DIGITS.test(text)) return;
    // A token that may only mine cannot read the nodes' ids, and a proxy may publish only some routes.
    this.#practiceWallets ??= await this.#readNodeIds(request).then(practiceWallets, (error: unknown) => {
      if (isTokenRefusal(error) || (error instanceof MinichainError && error.status === 404))
        return practiceWallets([]);
      throw error;
    });
    const wallet = parseWallet(text, [...nodeIds, ...this.#practiceWallets.map(({ name }) => name)]);
    if (wallet.kind === 'none') return;
    const used = Array.from(this.#usedKeys, (key) => ({ name: shortKey(key), key }));
    const recipient = { ...wallet, name: text, isPractice: wallet.kind === 'practice' };
    checkNoDoubt('doubtful-recipient', doubtAboutRecipient(recipient, [...this.#practiceWallets, ...used]));
  }

  async #sign(order: CheckedOrder, { stale }: OrderOptions, limit: () => RetryOptions): Promise<PreparedPayment> {
    const { genesis } = await retrying<NetworkView>((request) => this.#call('GET /network', {}, request), limit());
    return buildPayment(order, genesis, (cursor) => {
      const input = { params: { key: order.payerKey }, query: { cursor, limit: OUTPUTS_PER_PAGE } };
      const read = (): Promise<WalletView> =>
        retrying((request) => this.#call('GET /wallets/:key', input, request), limit());
      return stale === true ? read() : readCurrent(read, limit());
    });
  }

  /** Returns the ids of the node and its peers, but only if one of the texts could not be a wallet otherwise. */
  async #nodeIdsFor(texts: readonly string[], request: () => RequestOptions): Promise<string[]> {
    const needsIds = (text: string): boolean =>
      MAYBE_NODE_ID.test(text) && !isPracticeName(text) && isPracticeName(text, [text]);
    return texts.some(needsIds) ? this.#readNodeIds(request) : [];
  }

  async #readNodeIds(request: () => RequestOptions): Promise<string[]> {
    const { nodeId } = await this.#call('GET /status', {}, request());
    const { peers } = await this.#call('GET /peers', {}, request());
    return [nodeId, ...peers.flatMap(({ id }) => id ?? [])];
  }

  #inTurn<T>(key: string, limit: RetryOptions, work: () => Promise<T>): Promise<T> {
    const earlier = this.#lastTurn.get(key);
    const result = earlier === undefined ? work() : untilEnded(earlier, limit).then(work);
    const turn: Promise<unknown> = Promise.allSettled([earlier, result]).then(
      () => this.#lastTurn.get(key) === turn && this.#lastTurn.delete(key),
    );
    this.#lastTurn.set(key, turn);
    return result;
  }
}

/** Starts the time limit of a call. The result gives the options for each of its steps. */
function startLimit(options: PayOptions): () => RetryOptions {
  const { timeoutMs, signal, onRetry } = checkOptions(options);
  const leftMs = timeLeft(timeoutMs ?? PAY_TIMEOUT_MS);
  return () => ({ timeoutMs: leftMs(), signal, onRetry });
}

function retrying<T>(send: (request: RequestOptions) => Promise<T>, limit: RetryOptions): Promise<T> {
  return retry((timeoutMs) => send({ signal: limit.signal, timeoutMs }), limit);
}

/**
 * Waits briefly for a node that is behind. Its wallet may lack coins, or list outputs that are already spent, from which
 * an earlier payment would be signed again.
 */
function readCurrent(read: () => Promise<WalletView>, { timeoutMs, signal }: RetryOptions): Promise<WalletView> {
  let behind: MinichainError | undefined;
  const attempt = async (): Promise<WalletView> => {
    const page = await read().catch((error: unknown) => {
      // The last read gets only what is left of the call's time, so its timeout says nothing about the node.
      throw error instanceof MinichainError && error.code === 'timeout' ? (behind ?? error) : error;
    });
    if (!page.isCatchingUp) return page;
    const advice = 'try again later, use another node, or pass the option `stale: true`';
    behind = new MinichainError({ code: 'node-behind', detail: 'the node lacks blocks that other nodes have', advice });
    throw behind;
  };
  const limit = { timeoutMs: Math.min(timeoutMs, MAX_LAG_WAIT_MS), signal };
  return retry(attempt, limit, { shouldRetry: ({ code }) => code === 'node-behind', maxBackOffMs: LAG_POLL_MS });
}

async function untilEnded(earlier: Promise<unknown>, { timeoutMs, signal }: RetryOptions): Promise<void> {
  const timer = new AbortController();
  const expiry = pause(timeoutMs, timer.signal).then(() => {
    const detail = 'an earlier payment of this wallet did not end in time';
    throw new MinichainError({ code: 'timeout', detail });
  });
  await unlessAborted(Promise.race([earlier, expiry]), signal).finally(() => timer.abort());
}

function checkNoDoubt(code: ClientCode, doubt: string | undefined): void {
  if (doubt === undefined) return;
  throw new MinichainError({ code, detail: doubt, advice: 'if you mean it, pass the option `force: true`' });
}

/** Adds a value as the newest, and forgets the oldest if there are more than `max`. */
function remember(values: Set<string>, value: string, max: number): void {
  values.delete(value);
  values.add(value);
  const [oldest = value] = values;
  if (values.size > max) values.delete(oldest);
}

function checkCents(name: string, cents: number, min: number): void {
  checkArgument(name, cents, 'a number');
  if (Number.isInteger(cents) && cents >= min && cents <= MAX_MONEY_CENTS) return;
  const detail = `\`${name}\` must be a whole number of cents from ${min} to ${MAX_MONEY_CENTS}, not ${cents}`;
  throw new MinichainError({ code: 'bad-amount', detail });
}

function signerOfPayer(from: string | SigningKey, nodeIds: readonly string[]): Signer {
  if (typeof from !== 'string' || hasPrivateKey(from)) return readSigningKey(from);
  // Throws if the text is no wallet at all.
  walletKeyOf(from, nodeIds);
  if (!isPracticeName(from, nodeIds)) throw badKey('it is a public key, and paying needs the private one');
  const { key, sign } = practiceWallet(from);
  return readSigningKey({ publicKey: key, sign });
}
