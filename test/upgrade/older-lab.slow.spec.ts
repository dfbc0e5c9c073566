// The lab's commands meet a node of the last release. test/integration/lab-absences.full.spec.ts has the other absences.
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { LabView } from '../../src/client/answers.js';
import { buildLastRelease } from '../compat/released-program.js';
import { runLab, startLab } from '../support/lab-of.js';
import type { NodeProcess } from '../support/node-process.js';
import { useSharedProcesses } from '../support/node-processes.js';
import { needOf } from '../support/programs.js';

const git = needOf('git');

describe.skipIf(git.isMissing)(`a lab with a node of the last release${git.note}`, () => {
  const processes = useSharedProcesses({ BLOCKCHAIN_DIFFICULTY: '1' });
  let nodes: Record<'newer' | 'older', NodeProcess>;

  beforeAll(async () => {
    nodes = await startLab(processes, { newer: {}, older: { launcher: buildLastRelease(processes.path) } });
  });
  beforeEach(async () => {
    await nodes.newer.post('/lab/reset', {});
    await nodes.newer.connectedTo(nodes.older);
  });

  describe.each([
    ['older', 'newer'],
    ['newer', 'older'],
  ] as const)('addressed at the %s node', (addressed, other) => {
    async function lab(words: string): Promise<string> {
      const { code, out, err } = await runLab(nodes[addressed], words);
      expect([code, err]).toEqual([0, '']);
      return out;
    }

    it("shows the other node's fault, and heals it", async () => {
      await nodes[other].post(`/lab/links/${addressed}`, { cut: true });
      expect(await lab('status')).toContain(`The link of ${other} with ${addressed} is cut`);
      expect(await lab('heal')).toBe(`Ended: The link of ${other} with ${addressed} is cut\n`);
    });

    it('cheats, and lifts the ban', async () => {
      expect(await lab('cheat little-work')).toContain(`${other} refused it`);
      expect(await lab('heal')).toBe(`Ended: ${other} has banned ${addressed}\n`);
    });

    it("joins both nodes' messages", async () => {
      expect(await lab('messages --json')).toMatch(/"sentMs":\d+,"receivedMs":\d+/);
    });
  });

  it('sets the mining and the limit of both nodes through the newer one', async () => {
    for (const words of ['mining off', 'limit 2']) expect((await runLab(nodes.newer, words)).code).toBe(0);
    for (const node of Object.values(nodes)) {
      expect(await node.get<LabView>('/lab')).toMatchObject({ mining: { mode: 'off' }, limit: { max: 2 } });
    }
  });

  it('says that the older node needs an upgrade to pass such a change on', async () => {
    const result = await runLab(nodes.older, 'mining off');
    expect(result).toMatchObject({ code: 1, err: expect.stringContaining('needs an upgrade') });
  });
});
