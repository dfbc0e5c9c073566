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
    lib: { entry: resolve('src/log/page/auditor/verify.tsx'), formats: ['iife'], name: 'verify' },
  },
});
const script = output[0].code.replaceAll(/<(?=\/script|!--)/gi, '\\x3c').replaceAll('\r', '');
// A script of its own, because an old browser may be unable to parse the other one.
const notice = output.find(({ fileName }) => fileName.includes('unstarted')).source;
const scripts = [notice, script];
const hashes = scripts.map((text) => `'sha256-${createHash('sha256').update(text).digest('base64')}'`);
const tags = scripts.map((text) => `<script>${text}</script>\n`);
const licences = output.find(({ fileName }) => fileName === 'LICENSES.md').source;
const page = readFileSync('src/log/page/auditor/verify.html', 'utf8')
  .replace('%HASHES%', hashes.join(' '))
  .replace('/* %COLOURS% */', () => readFileSync('src/page/styles/colours.css', 'utf8'))
  .replace('<!-- %SCRIPT% -->', () => `${tags.join('')}<!--\n${licences}\n-->`);
mkdirSync('dist/auditor', { recursive: true });
writeFileSync('dist/auditor/verify.html', page);
writeFileSync('dist/auditor/LICENSES.md', licences);
