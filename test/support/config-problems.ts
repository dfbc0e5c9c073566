import { parseConfig, type ConfigInput } from '../../src/node/base/config/load-config.js';
import { ConfigError } from '../../src/node/base/config/node-config.js';

/** Returns the problems in a configuration, or an empty list if it is valid. */
export function problemsOf(input: ConfigInput): readonly string[] {
  try {
    parseConfig(input);
  } catch (error) {
    if (error instanceof ConfigError) return error.problems;
    throw error;
  }
  return [];
}
