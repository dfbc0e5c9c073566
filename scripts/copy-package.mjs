// node scripts/copy-package.mjs FOLDER: copies the package's files into FOLDER, much faster than `npm pack` lists them.
import { cpSync, globSync, readFileSync } from 'node:fs';
import { join, matchesGlob } from 'node:path';

/** @type {{ files: string[] }} */
const { files } = JSON.parse(readFileSync('package.json', 'utf8'));
const included = ['package.json', 'README.md', 'LICENSE', ...files.filter((file) => !file.startsWith('!'))];
const excluded = files.filter((file) => file.startsWith('!')).map((file) => file.slice(1));
/** @type {(file: string) => boolean} */
const filter = (file) => !excluded.some((pattern) => matchesGlob(file, pattern));
for (const file of globSync(included)) cpSync(file, join(process.argv[2], file), { recursive: true, filter });
