import { HttpProblem } from '../../base/common/http/http-problem.js';

/** A node does not know the user's other chains, so this names no command that always opens an empty one. */
export const WAYS_TO_COINS =
  'if `minichain lab chains` lists no chain with coins, use `npm start -- --coins`, deploy/compose.coins.yml, ' +
  'or the setting coins.enabled and another data folder';

/** The response of a network without coins to a request that needs them. */
export function noCoins(): HttpProblem {
  const detail = `this network has no coins, and an existing network cannot get them; ${WAYS_TO_COINS}`;
  return new HttpProblem(409, 'no-coins', detail);
}
