import { fileURLToPath } from 'node:url';
import { defineConfig, normalizePath, type Plugin } from 'vite';
import { BROWSERS } from '../../../common/browsers.js';
import { languageFiles } from '../../../page/language/language-files.js';
import { listLanguages, readLanguage } from '../../../page/language/language-folder.js';
import { unstartedNotice } from '../../../page/language/unstarted-notice.js';
import pageConfig, { bufferFirst } from '../../../page/vite.config.js';

const here = (path: string): string => normalizePath(fileURLToPath(new URL(path, import.meta.url)));

const REPLACEMENTS = new Map([
  [here('../../../common/text/texts.ts'), here('texts.ts')],
  [here('../../../page/model/capabilities.ts'), here('capabilities.ts')],
  [here('../../../page/streams/open-hub.ts'), here('open-hub.ts')],
]);

/** Resolves modules to their replacements, which may import the originals, and workers to their inline form. */
const replacements: Plugin = {
  name: 'replacements',
  enforce: 'pre',
  async resolveId(source, importer, options) {
    if (source.endsWith('?worker')) return this.resolve(`${source}&inline`, importer, options);
    const resolved = await this.resolve(source, importer, options);
    const replacement = REPLACEMENTS.get(resolved?.id ?? '');
    return replacement === undefined || replacement === importer ? resolved : replacement;
  },
};

/** The advice for a reader in whose preview no script runs, by language. */
const advice: Plugin = {
  name: 'advice',
  generateBundle() {
    const texts = ['en', ...listLanguages().codes].map((code) => [code, readLanguage(code)['tab.blocked']]);
    this.emitFile({ type: 'asset', fileName: 'advice.json', source: JSON.stringify(Object.fromEntries(texts)) });
  },
};

const NO_TEXT = /^$/;

/** Builds the page as one script and one style sheet, which build/html.ts puts into minichain.html. */
export default defineConfig({
  ...pageConfig,
  plugins: [
    replacements,
    unstartedNotice('page', 'unstarted.js'),
    advice,
    bufferFirst,
    languageFiles({ first: /^(?!about|phone\.)/, later: NO_TEXT, money: NO_TEXT }),
  ],
  // A file from disk may not start module workers.
  worker: { format: 'iife' },
  build: {
    write: false,
    rolldownOptions: { checks: { bundlerTimings: false } },
    target: BROWSERS.page,
    lib: { entry: here('main.tsx'), formats: ['iife'], name: 'tab', cssFileName: 'tab' },
  },
});
