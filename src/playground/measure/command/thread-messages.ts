import type { Action, RaceEvent } from '../../assignments/race.js';
import type { ExperimentName, Row, Values } from '../experiments.js';

export interface Task {
  readonly name: ExperimentName;
  readonly values: Values;
  readonly seed: number;
  readonly usesLinks: boolean;
  /** Whether the thread asks the command for Eve's actions. */
  readonly hasStrategy: boolean;
}

/** A thread measures one row at a time. */
export type ToThread = Task | Action | 'stop';

export type FromThread =
  | { readonly kind: 'progress'; readonly done: number }
  /** The strategy must start now. Each `event` then gets an action in response. */
  | { readonly kind: 'odds'; readonly alpha: number; readonly gamma: number }
  | { readonly kind: 'event'; readonly event: RaceEvent }
  | { readonly kind: 'row'; readonly row: Row };
