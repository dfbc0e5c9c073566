import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vite';

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** Bundles the client and its dependencies into one file for browsers, dist/client/browser.js. */
export default defineConfig({
  root: here('.'),
  // The code in consensus/ uses Node's Buffer and hash functions. The bundle substitutes browser versions.
  resolve: { alias: { 'node:crypto': here('../consensus/browser/crypto.ts') } },
  // Lets the bundler drop the Node.js transport.
  define: { 'globalThis.process': 'undefined' },
  build: {
    outDir: here('../../dist/client'),
    emptyOutDir: false,
    target: 'es2024',
    lib: { entry: here('client.ts'), formats: ['es'], fileName: () => 'browser.js' },
    rolldownOptions: {
      output: { minify: true },
      checks: { bundlerTimings: false },
      transform: { inject: { Buffer: [here('../consensus/browser/corrected-buffer.ts'), 'Buffer'] } },
    },
    license: { fileName: 'LICENSES.md' },
    reportCompressedSize: false,
  },
});
