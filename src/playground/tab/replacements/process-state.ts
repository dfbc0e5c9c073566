// Replaces base/common/http/long-answer-turns.ts and api/ops/process-metrics.ts. Both keep state for a whole process,
// with a timer that would stop for all nodes when the node that started it is paused or killed.
import { setImmediate } from 'node:timers';
import type * as metrics from '../../../node/api/ops/process-metrics.js';
import { Turns } from '../../../node/base/common/time/turns.js';

/** The responses need no queue, because each immediate has a turn of its own here. */
export const longAnswerTurns: Pick<Turns, keyof Turns> = {
  next: (signal) => new Turns((task) => void setImmediate(task)).next(signal),
};

export const registerProcessMetrics: typeof metrics.registerProcessMetrics = () => undefined;
