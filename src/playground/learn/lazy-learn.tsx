import { effect } from '@preact/signals';
import { lazy } from '../../page/ui/lazy.jsx';
import { currentChain, lab } from '../lab/page/lab.js';
import { loadSandbox } from './lazy-sandbox.jsx';
import { isSandbox } from './own-chains.js';

/** Loads the notice that offers the way back, once the nodes run on another chain than the reader has chosen. */
export function watchLessonChain(): void {
  effect(() => {
    const chain = currentChain.value;
    if (chain?.isStarting !== false || !(chain.lesson || lab.value?.chains?.some(({ wasLast }) => wasLast))) return;
    void import('./chain-notice.jsx').then((notice) => notice.mount());
    if (isSandbox(chain)) void loadSandbox();
  });
}

/** The guided mode, loaded when the reader first opens it. */
export const LazyLearn = lazy('later', async () => (await import('./learn-panel.jsx')).LearnPanel);
