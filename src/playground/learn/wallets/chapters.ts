import type { Chapter } from '../chapter.js';
import { bytes } from './chapters/bytes.jsx';
import { cut } from './chapters/cut.jsx';
import { forge } from './chapters/forge.jsx';
import { hide } from './chapters/hide.jsx';
import { keys } from './chapters/keys.jsx';

/** The chapters in reading order. Each can also be played on its own. */
export const CHAPTERS: readonly Chapter[] = [keys, bytes, cut, forge, hide];
