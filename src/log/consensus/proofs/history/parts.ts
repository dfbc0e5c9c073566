// The rules by which the statements of a history's parts add up to the whole.
import { comparePositions, type Position } from '../../history/line.js';
import { LOG_START, boundsOf, isLastPart, type HistoryStatement } from '../../history/statement.js';
import { ProofError } from '../../../../consensus/proofs/proof-error.js';

/**
 * @param previous undefined if `statement` must be about the first part.
 * @throws ProofError unless `statement` continues the same history exactly where `previous` ends.
 */
export function checkContinues(previous: HistoryStatement | undefined, statement: HistoryStatement): void {
  if (previous !== undefined) checkSameHistory(previous, statement);
  const expected = previous === undefined ? LOG_START : boundsOf(previous).end;
  const { start } = boundsOf(statement);
  const order = comparePositions(start, expected);
  if (order < 0) throw partsError(`the parts overlap before ${inWords(expected)}`);
  if (order === 0) return;
  throw partsError(
    previous === undefined
      ? `the first part is missing, so nothing before ${inWords(start)} is proven`
      : `a part is missing between ${inWords(expected)} and ${inWords(start)}`,
  );
}

/** @throws ProofError */
export function checkLast(statement: HistoryStatement): void {
  if (isLastPart(statement)) return;
  throw partsError(`the last part is missing, so nothing from ${inWords(boundsOf(statement).end)} on is proven`);
}

function checkSameHistory(one: HistoryStatement, other: HistoryStatement): void {
  const differs = (field: keyof HistoryStatement): boolean =>
    JSON.stringify(one[field]) !== JSON.stringify(other[field]);
  if (differs('query')) throw partsError('the parts are about different queries');
  if (differs('before') || differs('time') || differs('listVersion'))
    throw partsError('the parts have different cut-offs');
}

function inWords({ height, index }: Position): string {
  return `position ${index} in block ${height}`;
}

function partsError(problem: string): ProofError {
  return new ProofError('data', `${problem}: ask for all parts of one proof, in their original order`);
}
