/**
 * Adjusts the compiler's declaration files for the client library so that they work in every project, including
 * CommonJS projects and projects without the Node.js types.
 */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

const types = fileURLToPath(new URL('../dist/client/types', import.meta.url));

// The global `Buffer` exists only in projects with the Node.js types. Other projects get its base class, Uint8Array.
const BUFFER = `type Global = typeof globalThis;
export type Buffer = Global extends { Buffer: { prototype: infer B } } ? B : Uint8Array;
`;

for (const name of globSync('**/*.d.ts', { cwd: types })) {
  const path = join(types, name);
  const text = readFileSync(path, 'utf8');
  const code = text.replaceAll(/\/\*[^]*?\*\/|\/\/.*/g, '');
  if (!/\bBuffer\b/.test(code) || text.includes('/buffer.js')) continue;
  const from = relative(dirname(name), 'buffer.js').replaceAll('\\', '/');
  writeFileSync(path, `import type { Buffer } from '${from.startsWith('.') ? from : `./${from}`}';\n${text}`);
}
writeFileSync(join(types, 'buffer.d.ts'), BUFFER);

// With `module: node16`, CommonJS code cannot import the types of an ES module. CommonJS types can be imported from
// both.
writeFileSync(join(types, 'package.json'), '{ "type": "commonjs" }\n');
