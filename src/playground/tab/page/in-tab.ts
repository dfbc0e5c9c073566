// Replaces src/page/in-tab.ts.
import type * as original from '../../../page/in-tab.js';

export const IS_IN_TAB: typeof original.IS_IN_TAB = true;
