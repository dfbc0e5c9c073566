import type { NodeConfig } from './node-config.js';
import { readTokenFile, strayPunctuationWarnings } from './token-file.js';

/** Points out likely typos, and the tokens that can control the node only because they have no scope. */
export function tokenWarnings({ http }: NodeConfig): string[] {
  const { writeToken, writeTokensFile: path } = http;
  const tokens = path === undefined ? [] : readTokenFile(path);
  if (typeof tokens === 'string') return [];
  const risk = 'has no scope, so it can also control the node';
  const names = new Set(tokens.filter(({ scope }) => scope === undefined).map(({ name }) => name));
  const warnings = [...names].map((name) => `the token "${name}" ${risk}: add scope=write to its line in ${path}`);
  if (writeToken !== undefined && !tokens.some(({ spellings }) => spellings.includes(writeToken))) {
    warnings.push(`http.write_token ${risk}: give programs their own tokens with \`minichain token add\``);
  }
  return [...strayPunctuationWarnings(tokens), ...warnings];
}
