// Runs a rule from my-rule.ts. That code is a learner's, and `npm run start:dev` does not check its types.
import { inspect } from 'node:util';
import { list } from '../../../common/text/words.js';
import type { Hash } from '../../../consensus/codec.js';
import { isPoolable, type Poolable, type Transaction } from '../../../consensus/transaction.js';
import { BoundedMap } from '../../../node/base/common/limits/bounded-map.js';
import type { Logger } from '../../../node/base/common/logging/logger.js';
import type { OwnRule } from '../../../node/core/chain/branches/own-rule.js';
import { MY_RULES, type MyRule, type RuleInput } from './my-rule.js';

const FILE = 'src/playground/lab/in-node/my-rule.ts';
const MAX_RESULTS = 100_000;

export interface LoadedRule extends OwnRule {
  readonly name: string;
}

/** Returns this node's rule in a form that never throws. An incomplete rule is reported, and ignored. */
export function loadMyRule(nodeId: string, log: Logger): LoadedRule | undefined {
  if (!Object.hasOwn(MY_RULES, nodeId)) return undefined;
  const rule = MY_RULES[nodeId]!;
  const lack = lackOf(rule);
  if (lack !== undefined) {
    log.error(`This node ignores its rule in ${FILE}, which needs ${lack}`);
    return undefined;
  }
  const { name, fromHeight } = rule;
  // With one result per transaction, even a rule that keeps state cannot make the node refuse the block it just mined.
  const results = new BoundedMap<Hash, boolean>(MAX_RESULTS);
  let hasFailed = false;

  function judge(transaction: Poolable): boolean {
    try {
      const result: unknown = rule.allows(inputOf(transaction));
      if (typeof result === 'boolean') return result;
      // An unhandled rejection would stop the node.
      if (result instanceof Promise) result.catch(() => undefined);
      report(`returned ${result instanceof Promise ? 'a promise' : describe(result)} instead of true or false`);
    } catch (error) {
      report(`threw ${describe(error)}`);
    }
    return true;
  }

  function report(failure: string): void {
    if (hasFailed) return;
    hasFailed = true;
    log.error(`The rule "${name}" in ${FILE} ${failure}. This node allows every transaction on which the rule fails`);
  }

  function reasonToRefuse(transaction: Transaction): string | undefined {
    if (!isPoolable(transaction)) return undefined;
    const isAllowed = results.get(transaction.id) ?? judge(transaction);
    results.set(transaction.id, isAllowed);
    if (isAllowed) return undefined;
    return `${transaction.kind === 'payment' ? 'a payment' : 'an entry'} in it breaks the rule "${name}"`;
  }

  log.info(`This node has the rule "${name}" from block ${fromHeight} on`);
  return { name, fromHeight, reasonToRefuse };
}

/** Only the first node warns, because all nodes of a cluster share one terminal. */
export function warnOfUnknownIds(ownId: string, clusterIds: readonly string[], log: Logger): void {
  if (clusterIds[0] !== ownId) return;
  for (const id of Object.keys(MY_RULES).filter((ruleId) => !clusterIds.includes(ruleId))) {
    log.warn(`${FILE} has a rule for "${id}", but the nodes are ${list(clusterIds)}`);
  }
}

function lackOf(rule: Partial<MyRule> | null | undefined): string | undefined {
  const { name, fromHeight = 0, allows } = rule ?? {};
  if (typeof name !== 'string' || name === '') return 'a "name"';
  if (!Number.isSafeInteger(fromHeight) || fromHeight < 1) return 'a whole number from 1 as its "fromHeight"';
  return typeof allows === 'function' ? undefined : 'a function "allows"';
}

function inputOf(transaction: Poolable): RuleInput {
  const { freeze } = Object;
  if (transaction.kind !== 'payment') {
    const signer = transaction.kind === 'signed' ? transaction.publicKey.toString('hex') : undefined;
    return freeze({ kind: 'entry', text: transaction.data, signer, outputs: freeze([]) });
  }
  const outputs = transaction.outputs.map(({ owner, amountCents }) =>
    freeze({ owner: owner.toString('hex'), amountCents }),
  );
  return freeze({ kind: 'payment', text: '', signer: transaction.payer.toString('hex'), outputs: freeze(outputs) });
}

function describe(value: unknown): string {
  return value instanceof Error ? String(value) : inspect(value, { breakLength: Infinity, maxStringLength: 80 });
}
