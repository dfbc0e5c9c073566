import { setImmediate } from 'node:timers';
import { Turns } from '../time/turns.js';

/** Shared by all long responses, so that only one of them gets a time slice in each event-loop iteration. */
export const longAnswerTurns = new Turns((task) => void setImmediate(task));
