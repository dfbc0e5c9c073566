// The tests of this suite build on each other.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { buildLastRelease } from '../compat/released-program.js';
import { LAUNCHER as CURRENT } from '../support/launcher.js';
import { useSharedProcesses } from '../support/node-processes.js';
import { needOf } from '../support/programs.js';
import { scaled } from '../support/scale.js';
import { waitFor } from '../support/wait.js';
import { lineOf, MixedNetwork, TIMEOUT_MS } from './mixed-network.js';
import { SteadyWriter } from './steady-writer.js';
import { expectProofsToVerify, restartUnderLoad, runCommand, skipAfterFailure } from './steps.js';

const MEMBERS = ['acme', 'bolt', 'corp'];
const MIN_RELEASED_PROOFS = 30;

const git = needOf('git');

describe.skipIf(git.isMissing)(`a network of the last release under load${git.note}`, () => {
  const processes = useSharedProcesses({ NETWORK_NAME: 'upgrade', BLOCKCHAIN_DIFFICULTY: '2' });
  const network = new MixedNetwork(processes);
  const writer = new SteadyWriter(network);
  let released: string;
  let releasedExport: string;

  beforeAll(async () => {
    released = buildLastRelease(processes.path);
    const list = MEMBERS.map((name) => lineOf(name)).join('');
    for (const name of MEMBERS) await network.create(name, list);
    await network.start(released, ...MEMBERS);
    releasedExport = await network.awaitVersion(1, MEMBERS);
    writer.start();
    await waitFor('the release has issued proofs', () => writer.proofs.length >= MIN_RELEASED_PROOFS, TIMEOUT_MS);
  });
  skipAfterFailure();
  afterEach(() => network.expectNoTrouble());
  afterAll(() => writer.stop());

  it('keeps making entries final while acme is upgraded', async () => {
    await restartUnderLoad(network, writer, 'acme', CURRENT);
  });

  const forgetful: [string, string, () => string][] = [
    ['an upgraded', 'acme', () => CURRENT],
    ['a released', 'bolt', () => released],
  ];
  it.each(scaled(forgetful.slice(0, 1), forgetful))(
    'gets the votes of %s member that has lost its vote record',
    async (_, name, launcher) => {
      await network.stop(name);
      network.loseRecord(name);
      await network.start(launcher(), name);
      await network.awaitStatus(name, 'votes again', ({ problem }) => problem === null);
      await restartUnderLoad(network, writer, 'corp', released);
    },
  );

  it.each(['bolt', 'corp'])('keeps making entries final while %s is upgraded', async (name) => {
    await restartUnderLoad(network, writer, name, CURRENT);
  });

  const switches: [string, () => string][] = [
    ['goes back to the release', () => released],
    ['is upgraded again', () => CURRENT],
  ];
  it.each(scaled(switches.slice(0, 1), switches))('gets the votes of a member that %s', async (_, launcher) => {
    await restartUnderLoad(network, writer, 'acme', launcher());
    // Without bolt, the quorum needs acme.
    await restartUnderLoad(network, writer, 'bolt', CURRENT);
  });

  it('has every acknowledged entry in a final block on every member', async () => {
    await writer.finish();
    await writer.proveNewEntry();
    for (const node of network.running) {
      for (const id of writer.acknowledged) {
        expect(await node.get(`/transactions/${id}`), `${id} on ${node.nodeId}`).toMatchObject({ final: true });
      }
    }
  });

  it('still exports the same member list, which verifies the proofs of both versions', async () => {
    expect(await network.awaitVersion(1, MEMBERS)).toBe(releasedExport);
    expectProofsToVerify(writer.proofs, releasedExport);
  });

  it('has old and new proofs that `minichain verify` of both versions accepts', async () => {
    const listPath = join(processes.path, 'export.txt');
    const proofPath = join(processes.path, 'entry.tlog-proof');
    writeFileSync(listPath, releasedExport);
    for (const { id, text } of [writer.proofs[0]!, await writer.proveNewEntry()]) {
      writeFileSync(proofPath, text);
      for (const launcher of [released, CURRENT]) {
        expect(await runCommand(launcher, 'verify', proofPath, '--members', listPath, '--json')).toContain(id);
      }
    }
  });
});
