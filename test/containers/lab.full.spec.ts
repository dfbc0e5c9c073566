import { expect, it } from 'vitest';
import type { LabView, Status } from '../../src/client/answers.js';
import { describeWithEngine } from './cluster.js';
import { ComposeProject, NODES, type NodeName } from './compose-project.js';

const POLL = { timeout: 90_000, interval: 250 };

async function expectSoon(read: () => Promise<unknown>, expected: unknown): Promise<void> {
  await expect.poll(read, POLL).toEqual(expected);
}

class Lab {
  private constructor(readonly project: ComposeProject) {}

  static async up(name: string, services = ''): Promise<Lab> {
    const project = await ComposeProject.create(name);
    project.variables['MINICHAIN_BLOCKCHAIN_DIFFICULTY'] = '2';
    await project.run(`docker compose up -d ${services}`);
    return new Lab(project);
  }

  compose(command: string): Promise<string> {
    return this.project.run(`docker compose ${command} 2>&1`);
  }

  minichain(command: string): Promise<string> {
    return this.project.run(`docker compose exec -T node1 minichain ${command}`);
  }

  /** The nodes' states as node-1 knows them, or undefined while it has no lab. */
  async states(): Promise<string[] | undefined> {
    return (await this.project.get<LabView>('node1', '/lab')).cluster?.nodes.map(({ state }) => state);
  }

  async expectStates(...states: string[]): Promise<void> {
    await expectSoon(() => this.states(), states);
  }

  async expectAllRunning(): Promise<void> {
    await this.expectStates('running', 'running', 'running');
    await this.expectPeers(2, 2, 2);
  }

  async expectPeers(...counts: number[]): Promise<void> {
    await expectSoon(async () => (await this.statuses()).map(({ peers }) => peers.connected), counts);
  }

  statuses(nodes: readonly NodeName[] = NODES): Promise<Status[]> {
    return Promise.all(nodes.map((node) => this.project.get<Status>(node, '/status')));
  }

  async expectOnChain(name: string | undefined): Promise<void> {
    await expectSoon(async () => (await this.statuses()).map(({ network }) => network), [name, name, name]);
    await this.expectPeers(2, 2, 2);
  }

  /** How often the nodes' processes have started. */
  async startCount(): Promise<number> {
    return [...(await this.compose('logs node1 node2 node3')).matchAll(/The lab is on/g)].length;
  }

  async chain(): Promise<string | undefined> {
    return (await this.project.get<LabView>('node1', '/lab')).chains?.find(({ isCurrent }) => isCurrent)?.name;
  }

  /** The number of targets that Prometheus has, and of those that are up. */
  async scraped(): Promise<number[]> {
    type Targets = { data: { activeTargets: { health: string }[] } };
    const targets = (await this.project.get<Targets>('prometheus', '/api/v1/targets')).data.activeTargets;
    return [targets.length, targets.filter(({ health }) => health === 'up').length];
  }
}

describeWithEngine("Compose's service lab", () => {
  it("follows Compose's commands, and names those that only Compose can run", async () => {
    const lab = await Lab.up('follows', 'node1 node2 lab');
    await lab.expectStates('running', 'running', 'ended');
    await expect(lab.minichain('lab start node-3')).rejects.toThrow('run `docker compose up -d node3`');

    await lab.minichain('lab new-chain --coins');
    await lab.compose('up -d node3');
    await lab.expectAllRunning();

    await lab.compose('pause node2');
    await lab.expectStates('running', 'paused', 'running');
    await expect(lab.minichain('lab resume node-2')).rejects.toThrow('run `docker compose unpause node2`');
    await expect(lab.minichain('lab chain minichain')).rejects.toThrow('run `docker compose unpause node2`');
    await lab.compose('unpause node2');
    await lab.expectAllRunning();

    await lab.compose('kill node2');
    await lab.compose('stop node3');
    await lab.expectStates('running', 'ended', 'ended');
    await expect(lab.minichain('lab reset')).rejects.toThrow('run `docker compose start node2`');
    await lab.compose('start node2 node3');
    await lab.expectAllRunning();

    await lab.minichain('lab kill node-2');
    await lab.compose('restart node2');
    await lab.expectAllRunning();
    await lab.minichain('lab kill node-2');
    await lab.minichain('lab pause node-3');
    await lab.compose('up -d --wait node1 node2 node3 lab');
    expect(await lab.states()).toEqual(['running', 'running', 'running']);
    expect(await lab.chain()).toMatch(/^lab-/);

    // As under `npm start`, a new start opens the first chain.
    await lab.compose('stop node1 node2 node3');
    await lab.compose('start node1 node2 node3');
    await lab.expectAllRunning();
    expect(await lab.chain()).toBe('minichain');
  });

  it('leaves no node down and loses no entry when it is killed, and takes over again', async () => {
    const lab = await Lab.up('killed');
    await lab.expectAllRunning();
    await lab.minichain('submit "before the kill" --wait');
    await lab.minichain('lab add');
    await expect.poll(() => lab.scraped(), POLL).toEqual([4, 4]);
    await expect(lab.project.run('docker compose exec -T prometheus ls /lab/data')).rejects.toThrow(
      'Permission denied',
    );
    await lab.minichain('lab shape line');
    await lab.minichain('lab kill node-2');
    await lab.minichain('lab pause node-3');
    await lab.minichain('submit "only on node-4" --node node-4');

    await lab.compose('kill lab');
    await lab.expectPeers(2, 2, 2);
    await expect(lab.minichain('lab add')).rejects.toThrow('run `docker compose up -d lab`');
    await expect.poll(() => lab.scraped(), POLL).toEqual([3, 3]);

    await lab.compose('up -d lab');
    await lab.expectAllRunning();
    expect(await lab.minichain('lab status')).toMatch(/^node-4 +stopped/m);
    expect(await lab.scraped()).toEqual([3, 3]);
    await lab.minichain('lab start node-4');
    await expect.poll(() => lab.minichain('search "only on"'), POLL).toContain('only on node-4');
    await lab.minichain('lab remove node-4');
    await expect.poll(() => lab.scraped(), POLL).toEqual([3, 3]);

    // The response comes before the nodes stop, so the kill hits the change.
    const response = await fetch(`${lab.project.url('node1')}/lab/new-chain`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: '{}',
    });
    expect(response.ok).toBe(true);
    await lab.compose('kill lab');
    await expect.poll(async () => (await lab.statuses()).length, POLL).toBe(3);
    await lab.compose('up -d lab');
    await lab.expectAllRunning();
    await lab.minichain('lab chain minichain');
    expect(await lab.minichain('search "before the"')).toContain('before the kill');
  });

  it('keeps the nodes on the recorded chain without the lab, until all have ended or the chain is deleted', async () => {
    const lab = await Lab.up('record', 'node1 node2 node3 lab');
    await lab.expectAllRunning();
    await lab.minichain('lab new-chain');
    const own = await lab.chain();
    await fetch(`${lab.project.url('node1')}/lab/new-chain`, { method: 'POST', body: '{"forLesson":true}' });
    await expect.poll(() => lab.minichain('lab chains --json'), POLL).not.toMatch(/"isStarting": ?true/);
    const lesson = await lab.chain();

    await lab.compose('kill lab');
    await lab.compose('restart node2 node3');
    await lab.expectOnChain(lesson);
    const starts = await lab.startCount();
    await lab.compose('up -d lab');
    await lab.expectAllRunning();
    expect(await lab.startCount()).toBe(starts);
    const { chains } = await lab.project.get<LabView>('node1', '/lab');
    expect(chains?.find(({ isCurrent }) => isCurrent)).toMatchObject({ name: lesson, lesson: { returnsTo: own } });

    await lab.compose(`exec -T lab rm -r /lab/data/chains/${lesson}`);
    await lab.minichain('lab kill node-2');
    await expect(lab.minichain('lab start node-2')).rejects.toThrow('has been deleted');
    await lab.compose('kill lab');
    await lab.expectOnChain('minichain');
    expect(await lab.compose('exec -T node1 ls /lab/data/chains')).toBe(`${own}\n`);

    await lab.compose('up -d lab');
    await lab.expectAllRunning();
    await lab.minichain(`lab chain ${own}`);
    await lab.compose('restart');
    await lab.expectAllRunning();
    await lab.minichain(`lab chain ${own}`);
    await lab.compose('kill');
    await lab.compose('start node1 node2 node3');
    await lab.expectOnChain('minichain');
  });

  it("finds a lesson's chain kept that was written to while it was down", async () => {
    const lab = await Lab.up('owner', 'node1 node2 node3 lab');
    await lab.expectAllRunning();
    await fetch(`${lab.project.url('node1')}/lab/new-chain`, { method: 'POST', body: '{"forLesson":true}' });
    await expect.poll(() => lab.minichain('lab chains --json'), POLL).not.toMatch(/"isStarting": ?true/);
    const name = await lab.chain();
    await lab.compose('kill lab');
    await expect.poll(async () => (await lab.project.get<LabView>('node1', '/lab')).isLabDown, POLL).toBe(true);
    for (const text of ['mine', 'too']) expect(await lab.minichain(`submit ${text} 2>&1`)).toContain('It is now yours');
    await lab.compose('up -d --wait lab');
    const { chains } = await lab.project.get<LabView>('node1', '/lab');
    expect(chains?.map((chain) => [chain.name, chain.lesson, chain.wasLast])).toEqual([
      ['minichain', undefined, true],
      [name, undefined, undefined],
    ]);
  });

  it('becomes healthy although the nodes have their lab off', async () => {
    const project = await ComposeProject.create('off');
    await project.run('MINICHAIN_LAB_ENABLED=false docker compose up -d --wait node1 lab');
    await expect(project.get('node1', '/lab')).rejects.toThrow('404');
  });

  it('fails `up` if a node does not come back, and still starts afterwards', async () => {
    const lab = await Lab.up('wake', 'node1 node2 node3 lab');
    await lab.expectAllRunning();
    await lab.minichain('lab kill node-2');
    await lab.compose("exec -T node2 sh -c 'mv node.db kept.db && mkdir node.db'");

    await expect(lab.project.run('docker compose up -d lab')).rejects.toThrow(/"wake" didn't complete successfully/);
    expect(await lab.compose('logs wake')).toMatch(/node-2 has ended .*docker compose logs node2/);

    // A killed lab leaves its socket behind.
    await lab.compose('kill lab');
    await lab.compose('up -d lab');
    await lab.compose("run --rm --no-deps --entrypoint sh node2 -c 'rmdir node.db && mv kept.db node.db'");
    await lab.compose('restart node2');
    await lab.expectAllRunning();
  });

  it('takes its rules from the nodes, also when an overlay replaces them', async () => {
    const lab = await Lab.up('overlay', 'node1 node2 node3 lab');
    await lab.expectAllRunning();
    await lab.project.run(
      'CHAIN=second docker compose -f docker-compose.yml -f deploy/compose.chain.yml up -d node1 node2 node3',
    );
    await expect.poll(() => lab.chain(), POLL).toBe('second');
    await lab.expectAllRunning();
    await lab.minichain('lab add');
    await lab.expectPeers(3, 3, 3);
  });
});
