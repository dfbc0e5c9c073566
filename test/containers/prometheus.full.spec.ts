import { resolve } from 'node:path';
import { afterAll, beforeAll, expect, inject, it } from 'vitest';
import {
  alertQueries,
  dashboardQueries,
  HOME_DASHBOARD,
  loadDashboards,
  type Panel,
} from '../support/dashboard-queries.js';
import { DockerCluster } from '../support/docker-cluster.js';
import { HardenedContainer, runToEnd } from '../support/docker-container.js';
import { checkClusterInvariants } from '../support/docker-invariants.js';
import { PostStream } from '../support/docker-perturbations.js';
import { DockerPrometheus, PROMETHEUS_IMAGE, type Series } from '../support/docker-prometheus.js';
import { PromQuery } from '../support/promql.js';
import { waitFor } from '../support/wait.js';
import { describeWithEngine, imageUnderTest } from './cluster.js';
import { firing } from './firing-alerts.js';
import { MEMBERS, createMembersCluster, startMembers } from './monitored-members.js';

const INSTANCES = ['node1:8091', 'node2:8091', 'node3:8091'];
/** Series appear with the second scrape, and some lag slightly behind the events that they measure. */
const TIMEOUT_MS = 60_000;
/** Prefixes of the metrics that only a network with members has. */
const MEMBER_METRICS = [
  'minichain_checkpoint_',
  'minichain_final_height',
  'minichain_finality_obstacle',
  'minichain_log_state',
  'minichain_member',
  'minichain_not_final_seconds',
  'minichain_post_to_final_seconds',
  'minichain_proposer_rule_on',
];
/** Prefixes of the metrics that plain nodes lack. Queries for these metrics return no data. */
const DISABLED_METRICS = [
  'minichain_coins_',
  'minichain_lab_links',
  'minichain_rpc_calls_total',
  'minichain_desk_',
  'minichain_token_',
  ...MEMBER_METRICS,
];
const NETWORK_DASHBOARD = 'deploy/grafana/dashboards/network.json';
const MEMBERS_DASHBOARD = 'deploy/grafana/dashboards/members.json';

describeWithEngine("Prometheus, with the project's configuration", () => {
  let cluster: DockerCluster;
  let prometheus: DockerPrometheus;

  beforeAll(async () => {
    cluster = await DockerCluster.create(inject('run'), { image: imageUnderTest() });
    // Only node-1 mines. On a busy machine, a race of three such fast miners can rightly raise MinichainDeepReorg.
    const follower = { bootstrap: ['node-1'], settings: { BLOCKCHAIN_AUTO_MINE: 'false' } };
    [prometheus] = await Promise.all([
      DockerPrometheus.start(cluster),
      cluster.add('node-1', { bootstrap: [] }),
      cluster.add('node-2', follower),
      cluster.add('node-3', follower),
    ]);
    await cluster.meshed();
    await waitFor('all nodes are scraped', async () => String(await prometheus.up()) === String(INSTANCES), TIMEOUT_MS);
  });
  afterAll(async () => {
    await cluster.end();
    prometheus.remove();
  });

  // This test comes first, because it needs a cluster without blocks.
  it.each([HOME_DASHBOARD, NETWORK_DASHBOARD])(
    'has data for every panel of %s in a new cluster, unless the panel says why it is empty',
    async (file) => {
      const queries = dashboardQueries().filter(({ source }) => source === file);
      const isBlank = async ({ type, title, fieldConfig }: Panel): Promise<boolean> => {
        const own = queries.filter(({ panel }) => panel === title);
        const series = (await Promise.all(own.map(({ expr }) => prometheus.query(expr)))).flat();
        const values = series.map(({ value }) => Number(value[1]));
        // A heatmap draws no zeros, and has no option for a message.
        if (type === 'heatmap') return !values.some((value) => value > 0) && !title.includes('empty');
        // A series of NaN draws nothing, but suppresses the message.
        return values.length === 0 ? fieldConfig?.defaults.noValue === undefined : !values.some(Number.isFinite);
      };
      const { panels } = loadDashboards().get(file)!;
      const blankTitles = async (): Promise<string[]> => {
        const titles: string[] = [];
        for (const panel of panels) if (panel.type !== 'row' && (await isBlank(panel))) titles.push(panel.title);
        return titles;
      };
      await expect.poll(blankTitles, { timeout: TIMEOUT_MS, interval: 250 }).toEqual([]);
    },
  );

  it('has data for every dashboard and alert query of an enabled feature, and raises no alert', async () => {
    const stream = new PostStream(cluster);
    await stream.more(60);
    await stream.stop();
    await checkClusterInvariants(cluster);
    const queries = [
      ...dashboardQueries(cluster.nodes.map((node) => node.nodeId)).map(({ source, panel, expr }) => ({
        what: `${source}, ${panel}: ${expr}`,
        // A ranking of faults is empty in a healthy cluster, unless its threshold is removed.
        expr: expr.startsWith('topk(') ? new PromQuery(expr).measured : expr,
      })),
      ...alertQueries().map(({ alert, measured }) => ({ what: `${alert}: ${measured}`, expr: measured })),
    ];
    expect(queries.length).toBeGreaterThan(20);
    const isOff = ({ expr }: { expr: string }): boolean =>
      // The panel Agreement only adds the lab's metrics to others.
      !expr.includes('_block_mark') && DISABLED_METRICS.some((name) => expr.includes(name));
    const expectedEmpty = queries.filter(isOff).map(({ what }) => what);
    for (const name of DISABLED_METRICS) expect(expectedEmpty.join()).toContain(name);
    let empty: string[] = [];
    const allHaveData = waitFor(
      'every query has data',
      async () => {
        const results = await Promise.all(
          queries.map(({ expr }): Promise<readonly Series[]> => prometheus.query(expr)),
        );
        empty = queries.filter((_, index) => results[index]!.length === 0).map(({ what }) => what);
        return String(empty) === String(expectedEmpty);
      },
      TIMEOUT_MS,
    );
    await allHaveData.catch(() => expect(empty).toEqual(expectedEmpty));
    const isQuiet = async (): Promise<boolean> => {
      expect((await prometheus.alerts()).map(({ labels }) => labels['alertname'])).toEqual([]);
      return true;
    };
    await waitFor('no alert is left', isQuiet, TIMEOUT_MS);
  });

  it('alerts while a node is down, and resolves the alert when the node is back', async () => {
    const node = cluster.node('node-2');
    await node.kill();
    await waitFor(
      'the alert fires',
      async () => String(await firing(prometheus, 'MinichainNodeDown', 'node')) === 'node-2',
    );
    await (await node.start()).ready();
    await waitFor(
      'the alert is resolved',
      async () => (await firing(prometheus, 'MinichainNodeDown', 'instance')).length === 0,
      TIMEOUT_MS,
    );
  });
});

describeWithEngine('Prometheus, with three members', () => {
  const queries = dashboardQueries(['node-1', 'node-2', 'node-3']);
  const POLL = { timeout: TIMEOUT_MS, interval: 250 };
  const POSTS = 5;
  let cluster: DockerCluster;
  let prometheus: DockerPrometheus;

  beforeAll(async () => {
    cluster = await createMembersCluster(inject('run'), imageUnderTest());
    [prometheus] = await Promise.all([DockerPrometheus.start(cluster), startMembers(cluster, imageUnderTest())]);
    await waitFor('all nodes are scraped', async () => String(await prometheus.up()) === String(INSTANCES), TIMEOUT_MS);
    for (let count = 0; count < POSTS; count++) {
      await cluster.node('node-1').post('/blocks?wait=final', { data: `entry ${count}` });
    }
  });
  afterAll(async () => {
    await cluster.end();
    prometheus.remove();
  });

  /** Returns the series of the panel with this title on the members dashboard. */
  const seriesOf = async (title: string): Promise<Series[]> => {
    const own = queries.filter(({ source, panel }) => source === MEMBERS_DASHBOARD && panel === title);
    return (await Promise.all(own.map(({ expr }) => prometheus.query(expr)))).flat();
  };
  const valuesOf = async (title: string): Promise<number[]> =>
    (await seriesOf(title)).map(({ value }) => Number(value[1]));
  const namedBy = async (title: string, label = 'member'): Promise<string[]> =>
    (await seriesOf(title)).flatMap(({ metric, value }) => (value[1] === '1' ? [metric[label]!] : [])).toSorted();

  it('returns a number for every query about members', async () => {
    const exprs = [...queries.map(({ expr }) => expr), ...alertQueries().map(({ measured }) => measured)].filter(
      (expr) => MEMBER_METRICS.some((name) => expr.includes(name)),
    );
    exprs.push(...queries.filter(({ source }) => source === MEMBERS_DASHBOARD).map(({ expr }) => expr));
    expect(exprs.length).toBeGreaterThan(20);
    const withoutNumber = async (): Promise<string[]> => {
      const results = await Promise.all(exprs.map((expr) => prometheus.query(expr)));
      return exprs.filter((_, index) => !results[index]!.some(({ value }) => Number.isFinite(Number(value[1]))));
    };
    await expect.poll(withoutNumber, POLL).toEqual([]);
  });

  it('shows an idle, signed log and which members vote and mine, and counts each post once', async () => {
    await expect.poll(() => valuesOf('Signed log'), POLL).toEqual([0]);
    await expect.poll(() => valuesOf('Members that vote'), POLL).toEqual([3, 2]);
    await expect.poll(() => valuesOf('List version'), POLL).toEqual([1, 1]);
    await expect.poll(() => namedBy('Who mines'), POLL).toHaveLength(1);
    expect(await namedBy('Who votes')).toEqual(MEMBERS);
    // Besides the posts of this test, each member has posted its approval of the list.
    const uncounted = async (): Promise<string[]> => {
      const posted = 'minichain_mempool_added_total{source="post"}';
      const series = await prometheus.query(`${posted} - on (node) minichain_post_to_final_seconds_count`);
      return series.map(({ value }) => value[1]);
    };
    await expect.poll(uncounted, POLL).toEqual(['0', '0', '0']);
  });

  it('shows who is missing and why nothing becomes final when the quorum is lost', async () => {
    await Promise.all(['node-2', 'node-3'].map((nodeId) => cluster.node(nodeId).kill()));
    await cluster.post(cluster.node('node-1'), 'not final');
    await expect.poll(() => namedBy('Who is missing'), POLL).toEqual(['bob', 'carol']);
    await expect.poll(() => namedBy('Obstacles', 'reason'), POLL).toContain('unreachable');
    await expect.poll(() => valuesOf('Members that vote'), POLL).toEqual([1, 2]);
    for (const title of ['Signed log', 'Blocks not final', 'Oldest block not final']) {
      expect((await valuesOf(title))[0], title).toBeGreaterThan(0);
    }
  });
});

describeWithEngine('promtool', () => {
  it.each([
    ['check', 'config', '/p/prometheus.yml'],
    ['test', 'rules', '/p/alerts.test.yml'],
  ])('passes: %s %s', async (...command) => {
    const promtool = new HardenedContainer(PROMETHEUS_IMAGE, inject('run'), `${inject('run')}-promtool-${command[0]}`)
      .withEntrypoint(['promtool'])
      .withCommand(command)
      .withBindMounts([{ source: resolve('deploy/prometheus'), target: '/p', mode: 'ro' }]);
    const { exitCode, stdout, stderr } = await runToEnd(promtool, 8 * TIMEOUT_MS);
    expect(exitCode, stdout + stderr).toBe(0);
  });
});
