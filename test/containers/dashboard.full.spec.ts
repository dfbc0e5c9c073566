import { expect, it } from 'vitest';
import { annotationQueries, dashboardQueries, HOME_DASHBOARD, loadDashboards } from '../support/dashboard-queries.js';
import type { Series } from '../support/docker-prometheus.js';
import { tourCommands } from '../support/manual.js';
import { describeWithEngine } from './cluster.js';
import { ComposeProject } from './compose-project.js';

const POLL = { timeout: 90_000, interval: 100 };
const PROGRAM = 'docker compose exec -T node1 minichain';
const UP = 'Up (green)';
const THREE_UP = { 'node-1': UP, 'node-2': UP, 'node-3': UP };
const AGREE = 'All agree (green)';

interface Tiles {
  readonly agreement: string;
  readonly nodes: Record<string, string>;
}

/** Shows the home dashboard's first two panels as Grafana would, from a real Prometheus. */
class Home {
  /** What the first panel has shown since this was last cleared. */
  readonly seen = new Set<string>();

  constructor(private readonly project: ComposeProject) {}

  async query(expr: string): Promise<Series[]> {
    const path = `/api/v1/query?query=${encodeURIComponent(expr)}`;
    return (await this.project.get<{ data: { result: Series[] } }>('prometheus', path)).data.result;
  }

  async values(title: string): Promise<number[]> {
    return (await this.#seriesOf(title)).map(({ value }) => Number(value[1]));
  }

  async tiles(): Promise<Tiles> {
    const [agreement, nodes] = await Promise.all([this.#shown(0), this.#shown(1)]);
    const text = agreement.map(([, shown]) => shown).join();
    this.seen.add(text);
    return { agreement: text, nodes: Object.fromEntries(nodes) };
  }

  async #seriesOf(title: string): Promise<Series[]> {
    const { expr } = dashboardQueries().find(({ panel }) => panel === title)!;
    return this.query(expr);
  }

  async #shown(index: number): Promise<[node: string, shown: string][]> {
    const { title, fieldConfig } = loadDashboards().get(HOME_DASHBOARD)!.panels[index]!;
    const { options } = fieldConfig!.defaults.mappings!.find(({ type }) => type === 'value')!;
    return (await this.#seriesOf(title)).map(({ metric, value }) => {
      const { text, color } = (options as Record<string, { text: string; color: string }>)[value[1]]!;
      return [metric['node'] ?? '', `${text} (${color})`];
    });
  }
}

async function expectTiles(home: Home, agreement: string, nodes: Tiles['nodes'] = THREE_UP): Promise<void> {
  await expect.poll(() => home.tiles(), POLL).toEqual({ agreement, nodes });
}

describeWithEngine('the home dashboard', () => {
  it("shows each step of the README's tour, a lag, and a change of chain", async () => {
    const project = await ComposeProject.create('dashboard');
    project.variables['MINICHAIN_BLOCKCHAIN_DIFFICULTY'] = '1';
    await project.run("sed -i -E 's/(scrape_interval|scrape_timeout): .*/\\1: 1s/' deploy/prometheus/prometheus.yml");
    await project.run('docker compose up -d --wait node1 node2 node3 lab prometheus');
    const home = new Home(project);
    const run = (command: string): Promise<string> => project.run(`${PROGRAM} ${command}`);
    const tour = tourCommands(PROGRAM, project.url('node1'));
    const runTourThrough = async (start: string): Promise<void> => {
      const end = tour.findIndex((line) => line.startsWith(`${PROGRAM} ${start}`));
      expect(end, `the tour has "${start}"`).not.toBe(-1);
      for (const command of tour.splice(0, end + 1)) await project.run(command);
    };
    await expectTiles(home, AGREE);

    await runTourThrough('block 1');
    await expect.poll(() => home.values('Heights'), POLL).toSatisfy((all: number[]) => Math.min(...all) > 0);
    await expectTiles(home, AGREE);

    await runTourThrough('lab partition');
    await expectTiles(home, 'Split (orange)', { ...THREE_UP, 'node-1': 'No peers (orange)' });
    expect(await home.query(annotationQueries().find(({ panel }) => panel === 'Cuts')!.expr)).toHaveLength(1);
    await runTourThrough('mine');
    await expectTiles(home, 'Fork (red)', { ...THREE_UP, 'node-1': 'No peers (orange)' });
    await runTourThrough('lab heal');
    await expectTiles(home, AGREE);
    expect(await home.values('Blocks undone or refused')).not.toEqual([]);

    await runTourThrough('lab cheat');
    await expectTiles(home, 'Split (orange)', { ...THREE_UP, 'node-3': 'No peers (orange)' });
    await runTourThrough('lab heal');
    await expectTiles(home, AGREE);

    await runTourThrough('lab kill');
    await expectTiles(home, AGREE, { ...THREE_UP, 'node-2': 'Down (red)' });
    await runTourThrough('lab start');
    const fourUp = { ...THREE_UP, 'node-4': UP };
    await expectTiles(home, AGREE, fourUp);

    await run('lab partition node-1,node-2 / node-3,node-4');
    await expectTiles(home, 'Split (orange)', fourUp);
    await run('lab heal');
    await run('lab cut node-2');
    await expectTiles(home, 'Link cut (blue)', fourUp);
    await run('lab heal');

    // A node with a limit keeps its peers, but does not follow a larger block.
    await run('lab mining off');
    await run('lab limit 1 --on node-3');
    await run('submit one');
    await run('submit two');
    await expectTiles(home, AGREE, fourUp);
    home.seen.clear();
    await run('mine');
    await expectTiles(home, 'Behind (yellow)', { ...fourUp, 'node-3': 'Behind (yellow)' });
    await run('mine 70');
    await expectTiles(home, 'Far apart (yellow)', { ...fourUp, 'node-3': 'Behind (yellow)' });
    await run('lab kill node-4');
    await expectTiles(home, 'Far apart (yellow)', { ...THREE_UP, 'node-3': 'Behind (yellow)', 'node-4': 'Down (red)' });

    const suppliesWhileWatching = async (): Promise<number[]> => {
      await home.tiles();
      return home.values('Supply');
    };
    const expectNewChain = async (): Promise<void> => {
      await expect.poll(suppliesWhileWatching, POLL).toEqual([0, 0, 0]);
    };
    await Promise.all([run('lab new-chain --coins'), expectNewChain()]);
    expect((await home.tiles()).nodes).not.toHaveProperty('node-4');
    expect(home.seen).not.toContain('Fork (red)');

    await run('lab mining off');
    await run('mine 4 --to alice');
    await run('pay alice bob 5 --fee 0.25');
    await run('mine');
    await expect.poll(() => home.values('Supply'), POLL).toEqual([250, 250, 250]);
    expect(await home.values('Fees')).toEqual([0.25, 0.25, 0.25]);
    await expectTiles(home, AGREE);
    expect(await home.values('Difficulty')).toEqual([1, 1, 1]);
  });
});
