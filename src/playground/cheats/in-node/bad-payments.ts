// The transactions of the cheats with coins. All signatures are real, so only the rule in question is broken.
import { CENTS_PER_COIN } from '../../../consensus/coins/amount.js';
import { isMature, type Unspent } from '../../../consensus/coins/check-coins.js';
import { rewardAt, type CoinRules, type Output } from '../../../consensus/coins/money.js';
import { signPayment, type Payment } from '../../../consensus/coins/payment.js';
import { CAST, practiceWallet, type Wallet } from '../../../consensus/coins/wallet.js';
import { HttpProblem } from '../../../node/base/common/http/http-problem.js';
import type { ChainService } from '../../../node/core/chain/chain.service.js';
import { WAYS_TO_COINS } from '../../../node/core/coins/no-coins.js';

const THIEF = 'eve';
const NEW_CHAIN = '`minichain lab new-chain --coins`';

/**
 * Returns two payments in which an output's owner gives all of it to the shop, and again to Bob.
 * @throws HttpProblem
 */
export function spendTwice(chain: ChainService, nodeIds: readonly string[]): Payment[] {
  const { owner, output } = findOutput(chain, [...CAST, ...nodeIds]);
  return ['shop', 'bob'].map((recipient) => payAll(chain, owner, output, recipient));
}

/** @throws HttpProblem */
export function steal(chain: ChainService, nodeIds: readonly string[]): Payment {
  const victims = [...CAST, ...nodeIds].filter((name) => name.toLowerCase() !== THIEF);
  return payAll(chain, practiceWallet(THIEF), findOutput(chain, victims).output, THIEF);
}

/** @throws HttpProblem */
export function largeReward(chain: ChainService, miner: string): Output {
  const allowedCents = rewardAt(chain.tip.height + 1, coinRulesOf(chain));
  return { amountCents: allowedCents + CENTS_PER_COIN, owner: practiceWallet(miner).key };
}

function payAll(chain: ChainService, payer: Wallet, { id, index, amountCents }: Unspent, recipient: string): Payment {
  const outputs = [{ amountCents, owner: practiceWallet(recipient).key }];
  return signPayment({ payer: payer.key, inputs: [{ id, index }], outputs }, chain.genesis.hash, payer.sign);
}

/**
 * Finds an output of one of these practice wallets that the next block may spend.
 * @throws HttpProblem
 */
function findOutput(chain: ChainService, names: readonly string[]): { owner: Wallet; output: Unspent } {
  const rules = coinRulesOf(chain);
  const height = chain.tip.height + 1;
  const ledger = chain.ledger?.at(chain.tip);
  for (const owner of names.map(practiceWallet)) {
    for (const output of ledger?.outputsOf(owner.key) ?? []) {
      if (isMature(output, height, rules)) return { owner, output };
    }
  }
  const advice =
    rewardAt(height, rules) > 0
      ? `\`minichain mine ${rules.maturity} --to alice\` creates one`
      : `the rewards have ended, so pay something to alice, or start again with ${NEW_CHAIN}`;
  throw new HttpProblem(409, 'no-output', `this cheat needs a spendable output in a practice wallet; ${advice}`);
}

/** @throws HttpProblem */
function coinRulesOf({ params }: ChainService): CoinRules {
  if (params.coins !== undefined) return params.coins;
  const detail = `this cheat needs a network with coins; ${WAYS_TO_COINS}`;
  throw new HttpProblem(409, 'no-coins', detail);
}
