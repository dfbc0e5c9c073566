import type { Chapter } from './chapter.js';
import { block } from './chapters/block.jsx';
import { cheating } from './chapters/cheating.jsx';
import { cut } from './chapters/cut.js';
import { fork } from './chapters/fork.js';
import { news } from './chapters/news.jsx';
import { pace } from './chapters/pace.jsx';
import { past } from './chapters/past.js';
import { proof } from './chapters/proof.jsx';
import { winner } from './chapters/winner.js';
import { work } from './chapters/work.jsx';

/** The chapters in reading order. Each can also be played on its own. */
export const CHAPTERS: readonly Chapter[] = [block, work, past, news, fork, winner, cut, cheating, proof, pace];
