import { ProofError } from '../../../consensus/proofs/proof-error.js';

export const UNPACK_YOURSELF = 'unpack it yourself, and check the folder';

export function zipError(problem: string, advice = 'ask for the original file'): ProofError {
  return new ProofError('format', `the zip ${problem}: ${advice}`);
}

/** For a zip from which another program might extract other files than those that we would check. */
export function ambiguous(cause: string): ProofError {
  return zipError(`${cause}, so programs may unpack it differently`, UNPACK_YOURSELF);
}

/** The kind of `ambiguous` that concerns a name. It fails even a zip that is only a stamped document. */
export class AmbiguousName extends ProofError {
  constructor(cause: string) {
    super('format', ambiguous(cause).message);
  }
}

export function unlistedBytes(): ProofError {
  return ambiguous('has data that its directory does not account for');
}

export function ensureIntact(isIntact: boolean): void {
  if (!isIntact) throw damaged();
}

/** Buffer throws for a read outside the file, and fflate for an invalid stream. */
export function unlessDamaged<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof ProofError ? error : damaged();
  }
}

function damaged(): ProofError {
  return zipError('is cut off or damaged', 'download it again, or ask for a new copy');
}
