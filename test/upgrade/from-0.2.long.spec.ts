// Upgrades networks of minichain 0.2, which read their member list from a file. The tests of a suite build on each other.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { verifyTlogProof } from '../../src/client/verify.js';
import { signatureNamespace } from '../../src/consensus/ssh-signature.js';
import { buildCommit } from '../compat/released-program.js';
import { LAUNCHER as CURRENT } from '../support/launcher.js';
import { useSharedProcesses } from '../support/node-processes.js';
import { needOf } from '../support/programs.js';
import { removableDirectory } from '../support/removable-directory.js';
import { armourOf, testKey } from '../support/signing.js';
import { ssh } from '../support/ssh.js';
import { waitFor } from '../support/wait.js';
import { lineOf, MixedNetwork, TIMEOUT_MS } from './mixed-network.js';
import { SteadyWriter } from './steady-writer.js';
import { expectProofsToVerify, restartUnderLoad, runCommand, skipAfterFailure } from './steps.js';

const RELEASE_COMMIT = 'f2afe4c4c6d32ed1d01961775f37963f19d11ef6';
const SETTINGS = { NETWORK_NAME: 'upgrade', BLOCKCHAIN_DIFFICULTY: '2' };
const FOUNDERS = ['acme', 'bolt', 'corp'];

const tools = needOf('git', 'ssh-keygen');

describe.skipIf(tools.isMissing)(`a network of minichain 0.2${tools.note}`, () => {
  let released: string;
  let directory: string;
  let network: MixedNetwork;
  let writer: SteadyWriter;

  beforeAll(() => {
    const temporary = removableDirectory();
    directory = temporary.path;
    released = buildCommit('0.2.0', RELEASE_COMMIT, directory);
    return () => temporary.remove();
  });

  /** Starts a network of the released version and a writer for the enclosing suite. */
  function useReleasedNetwork(list: string, followers: readonly string[]): void {
    const processes = useSharedProcesses(SETTINGS);
    beforeAll(async () => {
      network = new MixedNetwork(processes);
      writer = new SteadyWriter(network);
      for (const name of FOUNDERS) await network.create(name, 'member', list);
      for (const name of followers) await network.create(name, 'follower', list);
      await network.start(released, ...FOUNDERS, ...followers);
      writer.start();
      await writer.proveNewEntry();
    });
    skipAfterFailure();
    afterEach(() => network.expectNoTrouble());
    afterAll(() => writer.stop());
  }

  const switchProgram = (name: string, launcher: string): Promise<void> =>
    restartUnderLoad(network, writer, name, launcher);

  function save(name: string, text: string): string {
    writeFileSync(join(directory, name), text);
    return join(directory, name);
  }

  function awaitNote(name: string, pattern: RegExp): Promise<void> {
    return network.awaitStatus(name, `notes ${pattern}`, ({ notes = [] }) => notes.some((note) => pattern.test(note)));
  }

  async function expectVersionZero(name: string, members: readonly string[]): Promise<void> {
    const { versions } = await network.statusOf(name);
    expect(versions).toMatchObject([{ number: 0 }]);
    expect(versions?.[0]?.members.map((member) => member.name).toSorted()).toEqual(members);
  }

  describe('that is upgraded one node at a time', () => {
    const MEMBERS = [...FOUNDERS, 'dora'];
    let list = FOUNDERS.map((name) => lineOf(name)).join('');
    useReleasedNetwork(list, ['watcher']);

    it('stays in version 0 while it is mixed, and names the old peers', async () => {
      await switchProgram('acme', CURRENT);
      await awaitNote('acme', /upgrade (?=.*bolt)(?=.*corp)(?=.*watcher)/);
      await switchProgram('bolt', CURRENT);
      await awaitNote('acme', /upgrade (?!.*bolt)(?=.*corp)(?=.*watcher)/);
      for (const name of ['acme', 'bolt']) await expectVersionZero(name, FOUNDERS);
    });

    it('lets a member go back to the release in version 0', async () => {
      await switchProgram('acme', released);
      await switchProgram('corp', released);
    });

    it('adds a member by the released procedure while it is mixed', async () => {
      const path = network.listPathOf('corp');
      const options = ['--members', path, '--url', network.node('corp').url];
      // The command refuses until all members have responded to the node.
      await network.awaitStatus('corp', 'has all responses', ({ members }) =>
        members.every((one) => one.hasFinalBlock),
      );
      await runCommand(released, 'member', 'add', ...options, lineOf('dora').trim());
      list = readFileSync(path, 'utf8');
      await network.create('dora', 'member', list);
      await network.start(CURRENT, 'dora');
      for (const name of ['bolt', 'acme', 'corp', 'watcher']) {
        network.giveList(list, name);
        await network.stop(name);
        await network.start(network.node(name).launcher, name);
        await writer.proveNewEntry(FOUNDERS.map((founder) => network.node(founder)));
      }
      await writer.proveNewEntry();
      for (const name of ['bolt', 'dora']) await expectVersionZero(name, MEMBERS);
    });

    it('names a member whose file differs in a date, and does not migrate with it', async () => {
      await switchProgram('acme', CURRENT);
      network.giveList(list.replace(/valid-after="\w+"/, 'valid-after="20200101Z"'), 'corp');
      await switchProgram('corp', CURRENT);
      await awaitNote('acme', /members\.txt of corp differs/);
      await awaitNote('acme', /upgrade watcher;/);
      for (const name of MEMBERS) {
        const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' };
        expect((await fetch(`${network.node(name).url}/members/migrate`, init)).status).toBe(200);
      }
      await network.awaitStatus('acme', 'has the approvals of both files', ({ pending = [] }) => {
        return pending.map(({ approved }) => approved.length).join() === '3,1';
      });
      await writer.proveNewEntry();
      for (const name of MEMBERS) await expectVersionZero(name, MEMBERS);
    });

    it('migrates once the files agree', async () => {
      network.giveList(list, 'corp');
      await network.awaitVersion(1, MEMBERS);
      await writer.proveNewEntry(MEMBERS.map((name) => network.node(name)));
    });

    it('sends blocks to a released follower, which sees finality again after its upgrade', async () => {
      const { id } = await writer.proveNewEntry(MEMBERS.map((name) => network.node(name)));
      const readEntry = (): Promise<{ block: unknown; final: boolean }> =>
        network.node('watcher').get(`/transactions/${id}`);
      await waitFor('the follower has the block', async () => (await readEntry()).block !== null, TIMEOUT_MS);
      expect((await readEntry()).final).toBe(false);
      await network.expectNoTrouble();
      await switchProgram('watcher', CURRENT);
      await network.awaitVersion(1, [...MEMBERS, 'watcher']);
      expect((await readEntry()).final).toBe(true);
    });

    it('does not let a member go back to the release after the migration', async () => {
      const node = network.node('acme');
      await network.stop('acme');
      await expect(network.start(released, 'acme')).rejects.toThrow(/votes\.json is damaged, or the record of another/);
      expect(node.exit).not.toBe(0);
      await network.start(CURRENT, 'acme');
      await network.stop('bolt');
      await writer.proveNewEntry();
      await network.start(CURRENT, 'bolt');
    });

    it('has issued only proofs that verify with the export', async () => {
      await writer.finish();
      expectProofsToVerify(writer.proofs, await network.awaitVersion(1, MEMBERS));
    });

    it('exports a file that the released verifier and ssh-keygen read', async () => {
      const exported = await network.awaitVersion(1, MEMBERS);
      const exportPath = save('export.txt', exported);
      const newest = await writer.proveNewEntry();
      for (const { id, text } of [writer.proofs[0]!, newest]) {
        const verdict = await runCommand(
          released,
          'verify',
          save('entry.tlog-proof', text),
          '--members',
          exportPath,
          '--json',
        );
        expect(verdict).toContain(id);
      }
      const { genesis } = verifyTlogProof(newest.text, exported).network;
      const namespace = signatureNamespace(genesis);
      for (const name of MEMBERS) {
        const signature = save('message.sig', armourOf('text', genesis, testKey(name)));
        const args = ['-Y', 'verify', '-f', exportPath, '-I', name, '-n', namespace, '-s', signature];
        expect(ssh('ssh-keygen', args, 'text')).toMatchObject({ code: 0, err: '' });
      }
    });
  });

  describe('with dates in its list', () => {
    const unchanged =
      lineOf('acme') + lineOf('corp', 'valid-after="20210101Z"') + lineOf('gone', 'valid-before="20220101Z"');
    useReleasedNetwork(unchanged + lineOf('bolt'), []);

    it('waits in version 0 when all nodes are upgraded', async () => {
      for (const name of FOUNDERS) await switchProgram(name, CURRENT);
      for (const name of FOUNDERS) {
        await awaitNote(name, /moves into the log in \d+ min/);
        await expectVersionZero(name, FOUNDERS);
      }
    });

    it('migrates without the wait when it adds a member and replaces a key', async () => {
      const now = new Date().toISOString().replaceAll(/[-:T]|\.\d+/g, '');
      const joining = ['bolt-2', 'dora'];
      const newLines = joining.map((name) => lineOf(name, `valid-after="${now}"`)).join('');
      const list = unchanged + lineOf('bolt', `valid-before="${now}"`) + newLines;
      network.giveList(list, ...FOUNDERS);
      for (const name of joining) await network.create(name, 'member', list);
      await network.start(CURRENT, ...joining);
      const exported = await network.awaitVersion(1, [...FOUNDERS, ...joining]);
      await writer.finish();

      // The quorum now needs both new keys.
      for (const name of ['bolt', 'corp']) await network.stop(name);
      const { text } = await writer.proveNewEntry();
      expect(verifyTlogProof(text, exported)).toMatchObject({
        grade: 'full',
        signed: ['acme', 'bolt', 'dora'].map((name) => ({ name, isRetired: false })),
      });
      expectProofsToVerify(writer.proofs, exported);
    });
  });
});
