import { fileURLToPath } from 'node:url';
import { defineConfig, normalizePath, type Plugin } from 'vite';
import { BROWSERS } from '../common/browsers.js';
import { languageFiles } from './language/language-files.js';
import { unstartedNotice } from './language/unstarted-notice.js';

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
const SOURCES = normalizePath(here('../'));

/** Small lazy modules that are used together. As separate files, they would mostly consist of imports. */
const SMALL_PARTS = {
  'shared-parts':
    /page\/(ui\/(final-tag|entry-text|safety-text|download-link|token-form)|history\/key-links|coins\/payment-lazy)\./,
  'payment-parts': /page\/coins\/(payment-(details|picture|flow|safety)|origin-(link|reward))\./,
  cheats: /cheats\/(rules|page\/(verdicts|cheat-panel|send-cheat))\.tsx?$|client\/lab-limits\./,
  'wallet-names': /page\/coins\/(names|payment-line)\./,
};

/**
 * Bundles the scripts that the page loads at startup into one file, which compresses better than several. The plugin
 * does not apply to verify.html, which is built in library mode and has no chunks.
 */
const fewScripts: Plugin = {
  name: 'few-scripts',
  apply: (config) => config.build?.lib === undefined,
  config() {
    const small = Object.entries(SMALL_PARTS).map(([name, pattern]) => ({
      name,
      test: (id: string) => pattern.test(normalizePath(id)),
      includeDependenciesRecursively: false,
    }));
    const groups = [{ name: 'first', tags: ['$initial' as const] }, ...small];
    return { build: { rolldownOptions: { output: { codeSplitting: { groups } } } } };
  },
};

/** Lists the files that the page may load after its start, for model/parts.ts. */
const partList: Plugin = {
  name: 'part-list',
  apply: (config) => config.build?.lib === undefined,
  enforce: 'post',
  generateBundle(_options, bundle) {
    const common: string[] = [];
    const byLanguage: Record<string, string[]> = {};
    for (const file of Object.values(bundle).filter(({ fileName }) => /\.(js|css)$/.test(fileName))) {
      const source = file.type === 'chunk' ? file.facadeModuleId : null;
      const language = /virtual:languages\/\w+-(.+)$/.exec(source ?? '')?.[1];
      (language === undefined ? common : (byLanguage[language] ??= [])).push(file.fileName);
    }
    this.emitFile({ type: 'asset', fileName: 'assets/parts.json', source: JSON.stringify({ common, byLanguage }) });
  },
};

/**
 * Makes each module of src that uses the global Buffer import its replacement. The bundler groups modules into
 * shared chunks, so an import at the top of a lazy part does not ensure that the replacement is evaluated first.
 */
export const bufferFirst: Plugin = {
  name: 'buffer-first',
  transform(code, id) {
    if (!id.startsWith(SOURCES) || id.includes('/consensus/browser/') || !/\bBuffer\./.test(code)) return undefined;
    return { code: `import ${JSON.stringify(here('../consensus/browser/buffer.ts'))};${code}`, map: null };
  },
};

/** The names of the texts that only the lazily loaded parts show. The exceptions appear in the first view. */
const LATER = String.raw`(learn|proof|class|sheet|history|log|search|past|wire|messages|map|cheat|limit)\.|entry\.(?!author|private$)|block\.(?!more$)|header\.(?!(hash|previous)$)`;

/** Builds the page into dist/page. `scripts/compress-page.mjs` then adds compressed copies of the files. */
export default defineConfig({
  root: here('.'),
  base: './',
  oxc: { jsx: { runtime: 'automatic', importSource: 'preact' } },
  // The code in src/consensus uses Node's Buffer and hash functions, which need replacements in a browser.
  resolve: { alias: { 'node:crypto': here('../consensus/browser/crypto.ts') } },
  plugins: [
    unstartedNotice('page', 'assets/unstarted-[hash].js'),
    fewScripts,
    partList,
    bufferFirst,
    languageFiles({
      first: new RegExp(String.raw`^(?!about|phone\.|tab\.|money\.|rules\.|net\.|light\.|${LATER})`),
      later: new RegExp(`^(${LATER})`),
      money: /^(money|rules|net|light)\./,
    }),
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
    // On a busy machine, the warning about slow plugins would be the first thing that a new user reads.
    rolldownOptions: { checks: { bundlerTimings: false } },
  },
});
