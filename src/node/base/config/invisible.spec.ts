import { expect, it } from 'vitest';
import { parseConfig } from './load-config.js';

it.each([
  ['http_port =\u00a08091', 'U+00A0'],
  ['\u00a0http_port = 8091', 'U+00A0'],
  ['http_port\u202f= 8091', 'U+202F'],
  ['http_port = 8091\u200b', 'U+200B'],
  ['http_port = 8091\u3000# the default', 'U+3000'],
  ['http\u00ad_port = 8091', 'U+00AD'],
  ['log_level = "info" \u200e', 'U+200E'],
  ['\ufeff[network]', 'U+FEFF'],
  ['[net\u200bwork]', 'U+200B'],
  ['p2p_host = "127.0.0.1\u200b"', '\\u200b'],
  ['log_level = "info\u3000"', '\\u3000'],
  ['log_level = „info“', 'quotes'],
  ['log_level = info', 'between quotes'],
])('the error for %j names the cause', (line, cause) => {
  expect(() => parseConfig({ toml: `[node]\nnode_id = "one"\n${line}\n` })).toThrow(cause);
});
