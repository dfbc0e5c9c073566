// Writes dist/auditor/verify.html, a single file that works without a server. Its script is not minified, so that an
// auditor can read it.
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { build } from 'vite';

const [{ output }] = await build({
  configFile: 'src/page/vite.config.ts',
  logLevel: 'warn',
  build: {
    write: false,
    minify: false,
    lib: { entry: resolve('src/page/auditor/verify.tsx'), formats: ['iife'], name: 'verify' },
  },
});
const script = output[0].code.replaceAll(/<(?=\/script|!--)/gi, '\\x3c').replaceAll('\r', '');
const licences = output.find(({ fileName }) => fileName === 'LICENSES.md').source;
const page = readFileSync('src/page/auditor/verify.html', 'utf8')
  .replace('%HASH%', `sha256-${createHash('sha256').update(script).digest('base64')}`)
  .replace('/* %COLOURS% */', () => readFileSync('src/page/styles/colours.css', 'utf8'))
  .replace('<!-- %SCRIPT% -->', () => `<script>${script}</script>\n<!--\n${licences}\n-->`);
mkdirSync('dist/auditor', { recursive: true });
writeFileSync('dist/auditor/verify.html', page);
writeFileSync('dist/auditor/LICENSES.md', licences);
