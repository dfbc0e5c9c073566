import { describe, expect, it } from 'vitest';
import { buildLastRelease } from '../compat/released-program.js';
import { converged, entriesOf } from '../support/node-process.js';
import { useSharedProcesses } from '../support/node-processes.js';
import { needOf } from '../support/programs.js';
import { waitFor } from '../support/wait.js';

const git = needOf('git');

describe.skipIf(git.isMissing)(`a node of the last release${git.note}`, () => {
  const processes = useSharedProcesses({ BLOCKCHAIN_DIFFICULTY: '1', BLOCKCHAIN_AUTO_MINE: 'false' });

  it('gives a late joiner its chain, fetches the blocks that it has missed, and relays entries', async () => {
    const older = await processes.create('older', {}, [], buildLastRelease(processes.path));
    const newer = await processes.create('newer');
    await processes.start([older]);
    await older.submit('from the release');
    await older.post('/mine', { blocks: 20 });
    await processes.start([newer], () => [older]);
    expect(await converged([older, newer])).toMatchObject({ length: 21 });

    await older.kill();
    await newer.submit('while it was down');
    await newer.post('/mine', { blocks: 20 });
    await processes.start([older], () => [newer]);
    expect(await converged([older, newer])).toMatchObject({ length: 41 });

    for (const [from, to] of [
      [older, newer],
      [newer, older],
    ] as const) {
      const id = await from.submit(`relayed by ${from.nodeId}`);
      await waitFor(`${to.nodeId} has the entry`, () => to.get(`/transactions/${id}`));
      await to.post('/mine', { blocks: 1 });
      await converged([older, newer]);
    }
    const texts = ['from the release', 'while it was down', 'relayed by older', 'relayed by newer'];
    expect(entriesOf(await older.chain())).toEqual(texts);
  });
});
