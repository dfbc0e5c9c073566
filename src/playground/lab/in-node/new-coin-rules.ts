import { DEFAULT_COIN_RULES, checkCoinRules, type CoinRules } from '../../../consensus/coins/money.js';
import { HttpProblem } from '../../../node/base/common/http/http-problem.js';
import type { NewChainRequest } from './lab-schemas.js';

/**
 * Returns the coin rules of a requested chain, or undefined if it has no coins.
 * @param inherited supplies what the request omits.
 * @throws HttpProblem
 */
export function newCoinRules(request: NewChainRequest, inherited: CoinRules | undefined): CoinRules | undefined {
  const hasParameter = (request.rewardCents ?? request.halvingInterval ?? request.maturity) !== undefined;
  if (request.coins === false && hasParameter) {
    throw new HttpProblem(400, 'invalid-request', 'a chain without coins has no reward, halving interval or maturity');
  }
  const hasCoins = request.coins ?? (hasParameter || inherited !== undefined);
  if (!hasCoins) return undefined;
  const base = inherited ?? DEFAULT_COIN_RULES;
  const rules = {
    rewardCents: request.rewardCents ?? base.rewardCents,
    halvingInterval: request.halvingInterval ?? base.halvingInterval,
    maturity: request.maturity ?? base.maturity,
  };
  try {
    checkCoinRules(rules);
  } catch (error) {
    throw error instanceof RangeError ? new HttpProblem(400, 'invalid-request', error.message) : error;
  }
  return rules;
}
