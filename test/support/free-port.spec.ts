import { expect, it } from 'vitest';
import { PORTS } from '../../src/playground/play/stage.js';
import { freePort, freeRow } from './free-port.js';

it.each([
  ['a single port', freePort],
  ['a row of ports', freeRow],
])('%s avoids the range from which a scenario could take it while its node is down', async (_, draw) => {
  for (let count = 0; count < 20; count++) expect(await draw()).toBeGreaterThanOrEqual(PORTS.first + PORTS.count);
});
