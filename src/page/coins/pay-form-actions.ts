// What the buttons of the payment form do. Payments are signed here, and a node receives only the result.
import type { PreparedPayment } from '../../client/payments/build-payment.js';
import { mineBlocks } from '../../client/entries/mine.js';
import { findCheaperPayment, findSimilarWallet, isHighFee, isShortenedKey } from '../../client/payments/mistakes.js';
import { DEFAULT_FEE_CENTS } from '../../client/payments/payments.js';
import { parseWallet, shortKey, type WalletReading } from '../../client/payments/wallets.js';
import { amountText } from '../model/amount.js';
import { t } from '../model/format.js';
import type { NodeState } from '../model/network.js';
import { MinichainError, reasonOf, request, send } from '../model/rest.js';
import { hasName, namedWallets, nameOf, nodeIds, rememberName } from './names.js';
import { OWN_PREFIX, ownWalletLabelled, ownWalletNamed } from './own-wallets.js';
import { isUncertain, paymentsAt, postOwn, stopIfSilent, whyNotPaid } from './post-payment.js';
import { readAmount } from './read-amount.js';

export type Action = 'pay' | 'mine';
export type Field = 'from' | 'to' | 'amount' | 'fee';
export type Draft = Readonly<Record<Field, string>>;

export type Outcome =
  | { readonly kind: 'paid'; readonly text: string; readonly id: string; readonly url: string; readonly line: string }
  /** The payment was accepted, but has since been dropped or lost. */
  | { readonly kind: 'gone'; readonly text: string; readonly id: string }
  | { readonly kind: 'mined'; readonly text: string }
  /** Nothing was done. The reader can insist on the same action. */
  | { readonly kind: 'warning'; readonly text: string; readonly action: Action }
  /** The same order has since gone to another node, whose outcome counts. */
  | { readonly kind: 'replaced'; readonly text: '' }
  | { readonly kind: 'error'; readonly text: string; readonly field?: Field };

type OwnReading = { readonly kind: 'own'; readonly key: string; readonly secretText: string };
type Wallet = (Exclude<WalletReading, { kind: 'none' }> | OwnReading) & { readonly text: string };

interface Order {
  readonly from: Wallet;
  readonly to: Wallet;
  readonly amountCents: number;
  readonly feeCents: number;
}

/** With these HTTP statuses, a node refuses the payment itself, so sending it again would not help. */
const VERDICTS: ReadonlySet<number | undefined> = new Set([409, 422]);

class FieldError extends Error {
  readonly field: Field;

  constructor(field: Field, message: string) {
    super(message);
    this.field = field;
  }
}

/**
 * The payments that have no verdict yet, at most one for each order that was typed. The same order sends these bytes again,
 * so that it cannot pay twice.
 */
const unanswered = new Map<string, { readonly payment: PreparedPayment; readonly firstUrl: string }>();
/** For each order, the node that was given it last. The reader can turn to another node while the first is silent. */
const lastNode = new Map<string, string>();
const REPLACED: Outcome = { kind: 'replaced', text: '' };

/** @param isWarned whether the reader has seen the warning about this order. */
export async function pay(node: NodeState, draft: Draft, isWarned: boolean): Promise<Outcome> {
  let orderText: string | undefined;
  try {
    const order = {
      from: readPayer(draft),
      to: readRecipient(draft),
      amountCents: readCents(draft, 'amount'),
      feeCents: readCents(draft, 'fee'),
    };
    const { from, to, amountCents, feeCents } = order;
    orderText = JSON.stringify([node.status?.genesis, from.key, to.key, amountCents, feeCents]);
    lastNode.set(orderText, node.url);
    const earlier = unanswered.get(orderText);
    if (earlier !== undefined) return await post(node, order, orderText, earlier.payment);
    const doubts = [from, to].flatMap((wallet) => doubtAbout(wallet) ?? []);
    if (!isWarned && (await hasCheaperPayment(node.url, order))) doubts.push(t('money.pay.cheaperPending'));
    if (isReplaced(node, orderText)) return REPLACED;
    if (!isWarned && doubts.length > 0) return warning(order, doubts.join(' '));
    const payment = await paymentsAt(node.url).prepare(
      { from: from.kind === 'own' ? from.secretText : from.text, to: to.key, amountCents, feeCents },
      { onRetry: stopIfSilent, force: true },
    );
    const isUnknown = !isWarned && (await isStranger(node.url, to.key));
    if (isReplaced(node, orderText)) return REPLACED;
    if (isUnknown) {
      const name = to.kind === 'practice' ? to.text : shortKey(to.key);
      return warning(order, t('money.pay.unknown', { name }));
    }
    if (!isWarned && isHighFee(amountCents, feeCents)) return warning(order);
    return await post(node, order, orderText, payment);
  } catch (error) {
    if (orderText !== undefined && isReplaced(node, orderText)) return REPLACED;
    const isBehind = error instanceof MinichainError && error.code === 'node-behind';
    const failure = failureOf(isBehind ? new Error(t('state.lacksBlocks', { node: node.nodeId })) : error, draft);
    return { ...failure, text: t('money.pay.notSent', { reason: failure.text }) };
  }
}

function isReplaced({ url }: NodeState, orderText: string): boolean {
  return lastNode.get(orderText) !== url;
}

/** The reader is asked only once, so a warning about a wallet also mentions a high fee. */
function warning({ amountCents, feeCents }: Order, aboutWallet = ''): Outcome {
  const amounts = { amount: amountText(amountCents), fee: amountText(feeCents) };
  const aboutFee = isHighFee(amountCents, feeCents) ? t('money.pay.highFee', amounts) : '';
  return { kind: 'warning', action: 'pay', text: `${aboutWallet} ${aboutFee}`.trim() };
}

async function post(node: NodeState, order: Order, orderText: string, payment: PreparedPayment): Promise<Outcome> {
  const { from, to, amountCents } = order;
  const { firstUrl = node.url } = unanswered.get(orderText) ?? {};
  unanswered.set(orderText, { payment, firstUrl });
  try {
    const { wasKnown, wasDropped, isForbidden } = await postOwn(node.url, payment);
    if (isReplaced(node, orderText)) return REPLACED;
    unanswered.delete(orderText);
    if (from.kind === 'practice') rememberName(from.text);
    if (to.kind === 'practice') rememberName(to.text);
    else if (!hasName(to.key)) rememberName(shortKey(to.key), to.key);
    const line = `${from.text} → ${nameOf(to.key)} ${amountText(amountCents)}`;
    const sentences = [
      t('money.pay.accepted', { node: node.nodeId, payment: line }),
      wasKnown && t('money.pay.repeated'),
      wasDropped && t('money.pay.revived'),
      isForbidden && t('money.pay.forbidden'),
    ];
    return { kind: 'paid', id: payment.id, url: node.url, line, text: sentences.filter(Boolean).join(' ') };
  } catch (error) {
    if (isReplaced(node, orderText)) return REPLACED;
    const isRefusedNow = error instanceof MinichainError && VERDICTS.has(error.status);
    // Only the first node can tell whether this page has made the payment.
    const isKnown = error instanceof MinichainError && error.code === 'payment-known' && node.url === firstUrl;
    if (isUncertain(error) && !isRefusedNow && !isKnown) return { kind: 'error', text: t('money.pay.unanswered') };
    unanswered.delete(orderText);
    return {
      kind: 'error',
      text: isUncertain(error) && isRefusedNow ? t('money.pay.refusedLater') : whyNotPaid(error),
    };
  }
}

/** Mines one block whose reward goes to the payer. */
export async function mine({ url, nodeId }: NodeState, draft: Draft, isWarned = false): Promise<Outcome> {
  try {
    const payer = readPayer(draft);
    const doubt = doubtAbout(payer);
    if (!isWarned && doubt !== undefined) return { kind: 'warning', action: 'mine', text: doubt };
    const { blocks } = await mineBlocks((body) => send(url, 'POST /mine', { body: { ...body, to: payer.key } }), 1);
    const [block] = blocks;
    if (block === undefined) return { kind: 'error', text: t('money.pay.notMined', { node: nodeId }) };
    if (payer.kind === 'practice') rememberName(payer.text);
    return { kind: 'mined', text: t('money.pay.mined', { node: nodeId, height: block.index, name: payer.text }) };
  } catch (error) {
    return failureOf(error, draft);
  }
}

async function isStranger(url: string, key: string): Promise<boolean> {
  if (hasName(key)) return false;
  const { isKnown, pendingCents } = await request(url, 'GET /wallets/:key', { params: { key }, query: { limit: 1 } });
  return !isKnown && pendingCents === 0;
}

async function hasCheaperPayment(url: string, { from, to, amountCents, feeCents }: Order): Promise<boolean> {
  const cheaper = await findCheaperPayment({ recipientKey: to.key, amountCents, feeCents }, (cursor) =>
    request(url, 'GET /wallets/:key/activity', { params: { key: from.key }, query: { cursor } }),
  );
  return cheaper !== undefined;
}

function doubtAbout(wallet: Wallet): string | undefined {
  if (wallet.kind === 'practice') {
    const namesake = ownWalletLabelled(wallet.text);
    if (namesake !== undefined) return t('money.pay.notOwn', { name: wallet.text, own: namesake.name });
    const isShortened = isShortenedKey({ ...wallet, name: wallet.text, isPractice: true }, namedWallets.value);
    return isShortened ? t('money.pay.shortKey', { name: wallet.text }) : undefined;
  }
  const meant = findSimilarWallet(wallet.key, namedWallets.value);
  return meant && t('money.pay.similarKey', { name: meant.name });
}

function readPayer(draft: Draft): Wallet {
  const text = draft.from.trim();
  if (text.startsWith(OWN_PREFIX)) return readOwn('from', text);
  const wallet = parseWallet(text, nodeIds.value);
  if (wallet.kind !== 'practice') throw new FieldError('from', t('money.pay.badPayer'));
  return { ...wallet, text };
}

function readRecipient(draft: Draft): Wallet {
  const text = draft.to.trim();
  if (text.startsWith(OWN_PREFIX)) return readOwn('to', text);
  const wallet = parseWallet(text, nodeIds.value);
  if (wallet.kind === 'none') throw new FieldError('to', t('money.pay.badRecipient'));
  return { ...wallet, text };
}

function readOwn(field: Field, text: string): Wallet {
  const wallet = ownWalletNamed(text);
  if (wallet === undefined) throw new FieldError(field, t('money.pay.noKey', { name: text }));
  return { kind: 'own', key: wallet.key, secretText: wallet.secretText, text: wallet.name };
}

function readCents(draft: Draft, field: 'amount' | 'fee'): number {
  const isFee = field === 'fee';
  if (isFee && draft.fee.trim() === '') return DEFAULT_FEE_CENTS;
  const reading = readAmount(draft[field], { isFee });
  if ('problem' in reading) throw new FieldError(field, reading.problem);
  return reading.cents;
}

function failureOf(error: unknown, draft: Draft): Extract<Outcome, { kind: 'error' }> {
  if (error instanceof FieldError) return { kind: 'error', text: error.message, field: error.field };
  return { kind: 'error', text: error instanceof MinichainError ? explain(error, draft.from.trim()) : reasonOf(error) };
}

function explain(error: MinichainError, name: string): string {
  const { code, problem } = error;
  const amountIn = (field: string): string => amountText(Number(problem[field]));
  if (code === 'too-many-inputs') return t('money.pay.tooManyInputs', { amount: amountIn('maxAmountCents') });
  if (code !== 'insufficient-funds') return reasonOf(error);
  const { blocksToMature, maxAmountCents } = problem;
  const shortage =
    typeof blocksToMature === 'number'
      ? t('money.pay.immature', { name, n: blocksToMature })
      : t('money.pay.tooLittle', { name, available: amountIn('availableCents'), needed: amountIn('neededCents') });
  if (maxAmountCents === 0) return shortage;
  return `${shortage} ${t('money.pay.atMost', { name, amount: amountIn('maxAmountCents') })}`;
}
