import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vite';
import { BROWSERS } from '../../../common/browsers.js';
import { languageFiles } from '../../../page/language/language-files.js';
import { unstartedNotice } from '../../../page/language/unstarted-notice.js';

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** File names contain no content hash, because the room server serves a fixed list of files. */
const names = { entryFileNames: '[name].js', chunkFileNames: '[name].js', assetFileNames: '[name][extname]' };

/** Builds the page for phones into dist/phones. */
export default defineConfig({
  root: here('.'),
  base: './',
  oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
  plugins: [unstartedNotice('phones', 'unstarted.js'), languageFiles({ first: /^(language|phone|both)\./ })],
  worker: { format: 'es', rolldownOptions: { output: names, checks: { bundlerTimings: false } } },
  build: {
    outDir: here('../../../../dist/phones'),
    emptyOutDir: true,
    target: BROWSERS.phones,
    modulePreload: { polyfill: false },
    assetsInlineLimit: 0,
    license: { fileName: 'LICENSES.md' },
    reportCompressedSize: false,
    rolldownOptions: { input: { app: here('index.html') }, output: names, checks: { bundlerTimings: false } },
  },
});
