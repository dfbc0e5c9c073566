import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vite';
import { BROWSERS } from '../common/browsers.js';
import { languageFiles } from './language/language-files.js';

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** Builds the page into dist/page; `scripts/compress-page.mjs` then adds the compressed files beside. */
export default defineConfig({
  root: here('.'),
  base: './',
  oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
  // The rules of consensus/ use Node's Buffer and hash; in a browser these stand in for them.
  resolve: { alias: { 'node:crypto': here('../consensus/browser/crypto.ts') } },
  plugins: [
    languageFiles({ first: /^(?!about|(phone|learn|proof|class|sheet)\.)/, later: /^(learn|proof|class|sheet)\./ }),
  ],
  worker: { format: 'es' },
  build: {
    outDir: here('../../dist/page'),
    emptyOutDir: true,
    target: BROWSERS.page,
    modulePreload: { polyfill: false },
    assetsInlineLimit: 0,
    license: { fileName: 'LICENSES.md' },
    reportCompressedSize: false,
  },
});
