// Runs the recovery runbooks of docs/log/recovery.md against real nodes, each in a directory of its own.
import { execFile } from 'node:child_process';
import { copyFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeEach, describe, expect, it } from 'vitest';
import { MINICHAIN } from '../support/launcher.js';
import { fencesOf } from '../support/manual.js';
import { memberFolder, writeMembers } from '../support/members.js';
import type { NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { scaled } from '../support/scale.js';
import { waitFor } from '../support/wait.js';

const EXAMPLE_HEIGHT = '120';
const MONTH_MS = 30 * 86_400_000;
const TIMEOUT_MS = 180_000;

interface Company {
  readonly node: NodeProcess;
  readonly home: string;
}

describe('the recovery runbooks', () => {
  const processes = useNodeProcesses();
  let companies: Map<string, Company>;
  beforeEach(() => void (companies = new Map()));

  const company = (name: string): Company => companies.get(name)!;
  const nodesOf = (names: readonly string[]): NodeProcess[] => names.map((name) => company(name).node);

  async function add(name: string, members: readonly string[]): Promise<void> {
    const home = join(processes.path, `home of ${name}`);
    mkdirSync(home);
    const [list, folder] = [writeMembers(home, members), memberFolder(home, 'member', name)];
    const preload = join(home, 'clock.cjs');
    writeFileSync(preload, '');
    const settings = { NETWORK_NAME: 'ours', BLOCKCHAIN_DIFFICULTY: '1', MEMBERS_LIST: list, MEMBERS_FOLDER: folder };
    const node = await processes.create(name, settings, ['env', `NODE_OPTIONS=--require ${JSON.stringify(preload)}`]);
    const toml = `node = { node_id = "${name}", data_dir = ${JSON.stringify(node.dataDir)} }
      network = { name = "ours" }
      blockchain = { difficulty = 1 }
      members = { list = "members.txt", folder = "member" }`;
    writeFileSync(join(home, 'node.toml'), toml);
    companies.set(name, { node, home });
  }

  async function start(...names: readonly string[]): Promise<void> {
    const all = nodesOf([...companies.keys()]);
    await Promise.all(nodesOf(names).map((node) => node.spawn(all.filter((other) => other !== node)).ready()));
  }

  async function stop(...names: readonly string[]): Promise<void> {
    await Promise.all(nodesOf(names).map((node) => node.kill()));
  }

  async function createNetwork(...names: readonly string[]): Promise<void> {
    for (const name of names) await add(name, names);
    await start(...names);
    for (const node of nodesOf(names)) await waitFor('version 1', () => text(node, '/members/export'));
  }

  async function text(node: NodeProcess, path: string): Promise<string | undefined> {
    const response = await fetch(node.url + path);
    return response.ok ? response.text() : undefined;
  }

  async function untilFinal(id: string, names: readonly string[]): Promise<void> {
    for (const node of nodesOf(names)) {
      const isFinal = async (): Promise<boolean> => (await node.get<{ final: boolean }>(`/transactions/${id}`)).final;
      await waitFor(`${id} is final on ${node.nodeId}`, isFinal);
    }
  }

  /** Posts an entry on the first node, and keeps its proof as DATA.tlog-proof. */
  async function prove(data: string, ...names: readonly [string, ...string[]]): Promise<string> {
    const { node } = company(names[0]);
    const id = await node.submit(data);
    await untilFinal(id, names);
    const proof = await waitFor(`a proof of ${data}`, () => text(node, `/transactions/${id}/proof?format=tlog`));
    writeFileSync(join(processes.path, `${data}.tlog-proof`), proof);
    return id;
  }

  async function finalHeight(name: string): Promise<number> {
    return (await company(name).node.get<{ final: { height: number } }>('/status')).final.height;
  }

  async function shell(name: string, command: string): Promise<string> {
    const { home, node } = company(name);
    const env = { PATH: process.env['PATH'], MINICHAIN_URL: node.url };
    const script = `minichain() { ${MINICHAIN} "$@"; }\n${command}`;
    return (await promisify(execFile)('sh', ['-c', script], { cwd: home, env })).stdout;
  }

  function fenceWith(words: string): string {
    return fencesOf('docs/log/recovery.md').find((fence) => fence.text.includes(words))!.text;
  }

  /**
   * Runs each command for the companies that the sentence above the block names, and passes the plan from one
   * company to the next.
   * @returns the output that each company saw.
   */
  async function runRunbook(words: string, height = 0): Promise<Record<string, string>> {
    const shown: Record<string, string> = {};
    let plan: string | undefined;
    const commands = fenceWith(words);
    const [before] = readFileSync('docs/log/recovery.md', 'utf8').split(commands);
    const [, ...places] = /Create the plan on (.*), sign it on (.*), and install it on (.*):\n\n```sh\n$/.exec(
      before!,
    )!;
    for (const [step, command] of commands.trimEnd().split('\n').entries()) {
      for (const name of places[step]!.split(/, | and /)) {
        const copy = join(company(name).home, 'recovery.json');
        if (plan !== undefined && plan !== copy) copyFileSync(plan, copy);
        const output = await shell(name, `${command.replace(EXAMPLE_HEIGHT, String(height))} --yes`);
        shown[name] = (shown[name] ?? '') + output;
        plan = copy;
      }
    }
    return shown;
  }

  /** Starts the nodes, and checks that new entries and the `dropped` ones become final and all proofs verify. */
  async function resume(names: [string, ...string[]], dropped: readonly string[], proofs: string[]): Promise<void> {
    await start(...names);
    for (const name of names) await shell(name, fenceWith('member export'));
    const exports = names.map((name) => readFileSync(join(company(name).home, 'members.txt'), 'utf8'));
    expect(new Set(exports).size).toBe(1);
    expect(exports[0]).toContain('#| recover ');
    for (const id of dropped) await untilFinal(id, names);
    await prove('after', ...names);
    for (const proof of [...proofs, 'after']) {
      // Members that the recovery removed may have signed the older proofs.
      const weak = proof === 'after' ? '' : ' --allow-weak';
      await shell(names[0], `minichain verify ../${proof}.tlog-proof --members members.txt${weak}`);
    }
    for (const node of nodesOf(names)) expect(await node.get('/members')).toMatchObject({ alarms: [] });
  }

  it('resume after a lost quorum', { timeout: TIMEOUT_MS }, async () => {
    await createNetwork('acme', 'bolt', 'corp', 'dora');
    await prove('before', 'acme', 'bolt');
    await stop('corp', 'dora');
    const waiting = await company('acme').node.submit('without a quorum');
    await stop('acme', 'bolt');
    const shown = await runRunbook('--without corp,dora');
    expect(shown['bolt']).toContain('This node loses no final block.');
    await resume(['acme', 'bolt'], [waiting], ['before']);
  });

  // These runbooks differ only in their options, which test/sim covers in every run.
  describe.each(scaled([], ['in the long form']))('%s', () => {
    it('resume after contradicting final blocks', { timeout: TIMEOUT_MS }, async () => {
      await createNetwork('acme', 'bolt', 'corp');
      await prove('before', 'acme', 'bolt', 'corp');
      await stop('bolt', 'corp');
      await add('twin', ['acme', 'bolt', 'corp']);
      cpSync(join(company('bolt').home, 'member'), join(company('twin').home, 'member'), { recursive: true });
      cpSync(company('bolt').node.dataDir, company('twin').node.dataDir, { recursive: true });
      await start('bolt');
      await prove('chosen', 'acme', 'bolt');
      const height = await finalHeight('acme');
      await stop('acme', 'bolt');
      await start('corp', 'twin');
      // The losing branch has more work.
      const dropped = [await prove('losing', 'corp', 'twin'), await prove('losing-too', 'corp', 'twin')];
      await stop('twin');
      await start('acme');
      const { node } = company('corp');
      await waitFor('the alarm', async () => (await text(node, '/members'))?.includes('contradicts'));
      await stop('acme', 'corp');
      const shown = await runRunbook('--at', height);
      expect(shown['corp']).toMatch(/drops its final blocks \d+ to \d+, with 2 entries\. .* Monitors will report/);
      await resume(['acme', 'corp'], dropped, ['before', 'chosen', 'losing', 'losing-too']);
    });

    it('resume after final blocks from the future', { timeout: TIMEOUT_MS }, async () => {
      const setClocks = (script: string): void => {
        for (const name of ['acme', 'bolt']) writeFileSync(join(company(name).home, 'clock.cjs'), script);
      };
      await createNetwork('acme', 'bolt', 'corp');
      await prove('before', 'acme', 'bolt', 'corp');
      const height = await finalHeight('acme');
      await stop('acme', 'bolt');
      setClocks(`const { now } = Date; Date.now = () => now() + ${MONTH_MS};`);
      await start('acme', 'bolt');
      await company('acme').node.post('/mine', { blocks: 7 });
      // An entry would take the place of the empty blocks that are not final yet.
      await waitFor('the blocks are final', async () => (await finalHeight('acme')) >= height + 7);
      const dropped = await prove('future', 'acme', 'bolt');
      await stop('acme', 'bolt', 'corp');
      setClocks('');
      const shown = await runRunbook('--before', height + 1);
      expect(shown['bolt']).toMatch(new RegExp(`drops its final blocks ${height + 1} to \\d+, with 1 entry`));
      await resume(['acme', 'bolt', 'corp'], [dropped], ['before', 'future']);
    });
  });
});
