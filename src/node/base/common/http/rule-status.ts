import type { RuleCode } from '../../../../consensus/rule-error.js';

const STATUS_OF_RULE: Readonly<Partial<Record<RuleCode, number>>> = {
  'bad-header-encoding': 400,
  'bad-blk-encoding': 400,
  'bad-txn-encoding': 400,
  'bad-txn-data-empty': 400,
  'bad-txn-data-encoding': 400,
  'bad-txns-vin-empty': 400,
  'bad-txns-vout-empty': 400,
  'bad-txns-inputs-missingorspent': 409,
  'bad-txns-premature-spend-of-coinbase': 409,
  'bad-blk-count': 413,
  'bad-blk-length': 413,
  'bad-blk-weight': 413,
  'bad-txn-data-length': 413,
  'bad-txns-oversize': 413,
};

/** 400 for malformed input, 409 for a payment that another tip might allow, 413 for oversized input, and otherwise 422. */
export function statusOfRule(code: RuleCode): number {
  return STATUS_OF_RULE[code] ?? 422;
}
