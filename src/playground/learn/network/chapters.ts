import type { Chapter } from '../chapter.js';
import { join } from './chapters/join.jsx';
import { stale } from './chapters/stale.jsx';
import { stop } from './chapters/stop.jsx';
import { travel } from './chapters/travel.jsx';

export const CHAPTERS: readonly Chapter[] = [travel, join, stop, stale];
