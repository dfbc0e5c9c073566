import { isAbsolute, relative, resolve, sep } from 'node:path';

/**
 * Like `resolve`, but keeps a path relative if the working directory's name is not UTF-8. Node.js decodes such a name
 * with replacement characters, so the absolute path would not exist.
 */
export function usablePath(path: string): string {
  return isAbsolute(path) || !process.cwd().includes('\uFFFD') ? resolve(path) : `.${sep}${relative('.', path)}`;
}
