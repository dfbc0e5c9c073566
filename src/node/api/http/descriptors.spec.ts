import { describe, expect, it } from 'vitest';
import { parseConfig } from '../../base/config/load-config.js';
import { connectionsOf, waitingRequestsOf } from './descriptors.js';

const config = parseConfig({ env: { MINICHAIN_NODE_NODE_ID: 'any' } });

describe('connectionsOf', () => {
  it.each([
    [1_048_576, 1_000],
    [undefined, 1_000],
    [1_024, 736],
    [256, 16],
  ])('with a limit of %s open files returns %i', (limit, expected) => {
    expect(connectionsOf(config, limit)).toBe(expected);
  });
});

it('waiting requests leave a third of the connections free', () => {
  expect([waitingRequestsOf(config, 1_048_576), waitingRequestsOf(config, 1_024)]).toEqual([600, 490]);
});
