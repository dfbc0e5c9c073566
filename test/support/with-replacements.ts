import { fileURLToPath } from 'node:url';
import { normalizePath, type Plugin } from 'vite';

const ROOT = normalizePath(fileURLToPath(new URL('../..', import.meta.url)));
const replacement = (name: string): string => JSON.stringify(`${ROOT}src/playground/tab/replacements/${name}.ts`);

/**
 * Gives src/consensus the Buffer and node:crypto that it has in a browser tab. Its tests and their helpers get the same
 * Buffer, because the methods that run are those of the input. They keep the real node:crypto, as a reference.
 */
export const withReplacements: Plugin = {
  name: 'with-replacements',
  transform(code, id) {
    const path = id.replace(ROOT, '');
    if (!/^(src\/(log\/)?consensus\/(?!browser\/)|test\/support\/)/.test(path)) return undefined;
    const isTestCode = /^test\/|\.spec\.ts$/.test(path);
    const replaced = isTestCode
      ? code
      : code.replaceAll(/["']node:(buffer|crypto)["']/g, (_, name: string) => replacement(name));
    const usesGlobal = /\bBuffer\./.test(code) && !code.includes('node:buffer');
    return { code: usesGlobal ? `import { Buffer } from ${replacement('buffer')};${replaced}` : replaced, map: null };
  },
};
