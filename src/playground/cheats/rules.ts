// Explains a receiver's verdict. Everything here follows from what the receiver has reported.
import type { CheatVerdict } from '../../client/answers.js';
import { t } from '../../common/text/texts.js';
import type { RuleCode } from '../../consensus/rule-error.js';

/** The file in src that checks each rule. */
export const RULE_FILES: Readonly<Record<RuleCode, string>> = {
  'bad-header-encoding': 'consensus/header.ts',
  'high-hash': 'consensus/check-header.ts',
  'bad-prevblk': 'node/core/chain/block-validator.ts',
  'bad-diffbits': 'consensus/check-header.ts',
  'checkpoint-mismatch': 'consensus/check-header.ts',
  'time-too-old': 'consensus/check-header.ts',
  'time-too-new': 'consensus/check-header.ts',
  'bad-blk-encoding': 'consensus/block.ts',
  'bad-blk-count': 'consensus/block.ts',
  'bad-txn-encoding': 'consensus/transaction.ts',
  'bad-txn-kind': 'consensus/transaction.ts',
  'bad-txn-timestamp': 'consensus/data-transaction.ts',
  'bad-txn-data-encoding': 'consensus/data-field.ts',
  'bad-cb-miner': 'consensus/coinbase.ts',
  'bad-txnmrklroot': 'consensus/check-block.ts',
  'bad-txns-duplicate': 'consensus/check-block.ts',
  'bad-txn-64-bytes': 'consensus/transaction.ts',
  'bad-blk-length': 'consensus/check-block.ts',
  'bad-cb-missing': 'consensus/check-block.ts',
  'bad-cb-multiple': 'consensus/check-block.ts',
  'bad-cb-height': 'consensus/check-block.ts',
  'bad-txn-salt': 'consensus/data-transaction.ts',
  'bad-txn-data-empty': 'consensus/data-field.ts',
  'bad-txn-data-length': 'consensus/data-field.ts',
  'bad-sig-key': 'consensus/ed25519.ts',
  'bad-sig-encoding': 'consensus/ed25519.ts',
  'bad-sig': 'consensus/signed-entry.ts',
  'txn-already-in-chain': 'consensus/check-block.ts',
  'bad-blk-weight': 'consensus/coins/check-coins.ts',
  'bad-txns-vin-empty': 'consensus/coins/payment.ts',
  'bad-txns-vout-empty': 'consensus/coins/money.ts',
  'bad-txns-oversize': 'consensus/coins/payment.ts',
  'bad-txns-txouttotal-toolarge': 'consensus/coins/money.ts',
  'bad-txns-inputs-duplicate': 'consensus/coins/payment.ts',
  'bad-txns-inputs-missingorspent': 'consensus/coins/check-coins.ts',
  'bad-txns-inputs-owner': 'consensus/coins/check-coins.ts',
  'bad-txns-premature-spend-of-coinbase': 'consensus/coins/check-coins.ts',
  'bad-txns-in-belowout': 'consensus/coins/check-coins.ts',
  'bad-cb-amount': 'consensus/coins/check-coins.ts',
};

/** A receiver's own limit, and no rule of consensus. */
const FAR_BEHIND = 'too-little-chainwork';
const EXPLAINED = [
  'high-hash',
  'bad-diffbits',
  'time-too-new',
  'bad-txnmrklroot',
  'txn-already-in-chain',
  'bad-sig',
  'bad-txns-inputs-missingorspent',
  'bad-txns-inputs-owner',
  'bad-cb-amount',
  FAR_BEHIND,
] as const;

const isRule = (code: string): code is RuleCode => Object.hasOwn(RULE_FILES, code);

/** Names a broken rule in a few words. A newer node may send a code that this version does not know. */
export function ruleText(code: string): string {
  if (code === FAR_BEHIND) return t('cheat.farBehind');
  if (code === 'own-rule') return t('limit.verdict');
  return isRule(code) ? t(`past.rule.${code}`) : code;
}

export function sourceOf(code: string): string | undefined {
  if (code === FAR_BEHIND) return 'src/node/core/peers/defence/far-behind.ts';
  return isRule(code) ? `src/${RULE_FILES[code]}` : undefined;
}

/** Says what the receiver did with the block. */
export function outcomeText({ result, code, place, problem }: CheatVerdict): string {
  if (problem !== undefined) return t('cheat.leftOut', { reason: problem });
  if (result === 'rejected') return t('cheat.rejected', { rule: ruleText(code) });
  if (result === 'accepted') return t(place === 'side' ? 'cheat.side' : 'cheat.accepted');
  if (result === 'unreached' && place !== null) return t(place === 'none' ? 'cheat.noLink' : 'cheat.noLinkKnown');
  return t(`cheat.${result}`);
}

/** Says why, or returns undefined if the outcome needs no explanation. */
export function reasonText({ result, code, detail, place }: CheatVerdict): string | undefined {
  if (result === 'duplicate') return t('cheat.why.duplicate');
  if (result === 'accepted' && place === 'side') return t('cheat.why.side');
  // One code covers two checks: the hash against the block's own target, and that target against the network's limit.
  if (code === 'high-hash' && detail.includes('within the limit')) return t('cheat.why.limit');
  const explained = EXPLAINED.find((known) => known === code);
  return explained && t(`cheat.why.${explained}`);
}

/** Returns undefined if the receiver has not reported its penalty. */
export function penaltyText({ points, isBanned }: CheatVerdict, sender: string): string | undefined {
  if (points === null) return undefined;
  return t(isBanned ? 'cheat.banned' : 'cheat.points', { n: points, node: sender });
}
