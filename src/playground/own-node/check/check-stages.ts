import type { Attempt, Mark } from '../../assignments/solution.js';

export interface CheckOptions {
  readonly stage?: number;
  readonly verbose?: boolean;
  readonly save?: string;
  readonly json?: boolean;
}

export function checkStages(_attempt: Attempt & CheckOptions & { readonly seed: number }): Promise<Mark[]> {
  return Promise.reject(new Error('to be written'));
}
