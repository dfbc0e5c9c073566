// Writes dist/tab/minichain.html. Node.js runs this folder directly, without a compiler.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { htmlOf } from './html.ts';
import { buildWorkerScript } from './worker-script.ts';

const sqlite = readFileSync(new URL(import.meta.resolve('@sqlite.org/sqlite-wasm/sqlite3.wasm')));
const html = await htmlOf({ ...(await buildWorkerScript()), sqlite });
mkdirSync('dist/tab', { recursive: true });
writeFileSync('dist/tab/minichain.html', html);
