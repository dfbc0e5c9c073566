import { HttpProblem } from '../../../base/common/http/http-problem.js';

/** @param where describes where the node searched, such as "in the mempool". */
export function transactionNotFound(id: string, where: string): HttpProblem {
  const hint = 'a coinbase is found in its block: GET /blocks/:id';
  return new HttpProblem(404, 'transaction-not-found', `no entry ${id} ${where}; ${hint}`);
}
