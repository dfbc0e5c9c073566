import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  alertQueries,
  annotationQueries,
  dashboardQueries,
  HOME_DASHBOARD,
  loadDashboards,
  panelsOf,
  queryVariablesOf,
  type Panel,
} from '../support/dashboard-queries.js';

const PROVISIONING = 'deploy/grafana/provisioning';
/** The dashboard schema version of Grafana 10.4 and 11. */
const MIN_SCHEMA = 39;
/**
 * The Grafana units that the dashboards use. Grafana accepts any other word too, but only prints it after the number.
 */
const UNITS = new Set(['none', 'short', 'string', 'hex', 'percentunit', 's', 'bytes', 'Bps', 'reqps', 'Hs']);

const dashboards = loadDashboards();

function provisioned<T>(kind: string): T[] {
  return readdirSync(`${PROVISIONING}/${kind}`).map(
    (name) => parse(readFileSync(`${PROVISIONING}/${kind}/${name}`, 'utf8')) as T,
  );
}

const datasources = provisioned<{ datasources: { url: string }[] }>('datasources').flatMap((file) => file.datasources);

type Services = Record<string, { volumes: string[]; command: string[]; environment: Record<string, string> }>;

function servicesOf(file: string): Services {
  return (parse(readFileSync(file, 'utf8')) as { services: Services }).services;
}

const services = servicesOf('docker-compose.yml');

describe('provisioning', () => {
  it('uses the Prometheus of docker-compose.yml as its data source', () => {
    const hosts = datasources.map(({ url }) => new URL(url));
    expect(hosts.map(({ hostname, port }) => [hostname, port])).toEqual([['prometheus', '9090']]);
    expect(services).toHaveProperty('prometheus');
  });

  it("reads the dashboards from where Compose mounts them, and Members only with the members' overlay", () => {
    const paths = provisioned<{ providers: { options: { path: string } }[] }>('dashboards').flatMap(({ providers }) =>
      providers.map(({ options }) => options.path),
    );
    expect(paths).toHaveLength(1);
    const mountOf = (name: string): string => `./deploy/grafana/dashboards/${name}.json:${paths[0]}/${name}.json:ro,z`;
    const mountsIn = (file: string): string[] =>
      servicesOf(file)['grafana']!.volumes.filter((mount) => mount.startsWith('./deploy/grafana/dashboards'));
    expect(mountsIn('docker-compose.yml')).toEqual(['home', 'network', 'node'].map(mountOf));
    expect(mountsIn('deploy/compose.members.yml')).toEqual([mountOf('members')]);
  });
});

it('the dashboards are Home, Members, Network and Node', () => {
  expect([...dashboards.values()].map(({ title }) => title).sort()).toEqual(['Home', 'Members', 'Network', 'Node']);
  expect(new Set([...dashboards.values()].map(({ uid }) => uid)).size).toBe(dashboards.size);
});

it("the home dashboard fits a laptop's screen, and Network repeats its first panel", () => {
  const { panels } = dashboards.get(HOME_DASHBOARD)!;
  // Grafana gives each unit of height 38 pixels.
  expect(Math.max(...panels.map(({ gridPos }) => gridPos.y + gridPos.h)) * 38).toBeLessThan(700);
  const { title, description, targets, fieldConfig } = panels[0]!;
  const network = [...dashboards.values()].find(({ uid }) => uid === 'minichain-network')!;
  expect(network.panels[1]).toMatchObject({ title, description, targets, fieldConfig });
});

it.each([
  ['network', /minichain_coins_/],
  ['node', /minichain_(desk|token)_/],
])('the dashboard %s shows features that are off by default only in collapsed rows', (name, metrics) => {
  const { panels } = [...dashboards.values()].find(({ uid }) => uid === `minichain-${name}`)!;
  const isOff = ({ targets }: Panel): boolean => targets?.every(({ expr }) => metrics.test(expr)) === true;
  expect(panels.filter(isOff).map(({ title }) => title)).toEqual([]);
  const rows = panels.filter((row) => row.panels?.some(isOff));
  expect(new Set(rows.map(({ collapsed }) => collapsed))).toEqual(new Set([true]));
});

it.each([
  ['no password', '', true, 0, false],
  ['a password and a new volume', 'secret', false, 0, true],
  ['a password and an old volume', '-se cret', true, 0, true],
  ['a password that cannot be stored', 'secret', true, 1, false],
])('Grafana with %s allows a login only if that password is the stored one', (_, password, isOld, code, isOn) => {
  const directory = mkdtempSync(join(tmpdir(), 'minichain-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  if (isOld) writeFileSync(join(directory, 'grafana.db'), '');
  const { command, environment } = services['grafana']!;
  // Grafana's image is not available everywhere, so its two programs are replaced.
  const script = `grafana() { cat; return ${code}; }\n${command[0]!.replaceAll('$$', '$').replace('/run.sh', 'env')}`;
  const env = { ...environment, GF_SECURITY_ADMIN_PASSWORD: password, GF_PATHS_DATA: directory };
  const lines = execFileSync('sh', ['-c', script], { env, encoding: 'utf8' }).split('\n');
  expect(lines).toContain(`GF_AUTH_DISABLE_LOGIN_FORM=${!isOn}`);
  expect(lines).toContain(`GF_AUTH_BASIC_ENABLED=${isOn}`);
  if (isOld && password !== '') expect(lines[0]).toBe(password);
});

it('no query selects a bucket by a whole number, which Prometheus 2 stores as 1 and Prometheus 3 as 1.0', () => {
  const queries = [...dashboardQueries(), ...annotationQueries(), ...alertQueries()];
  expect(queries.filter(({ expr }) => /\b(le|quantile)[!=~]+"\d+(\.0)?"/.test(expr))).toEqual([]);
});

it("no query shows the genesis block's age as the tip's", () => {
  const ages = dashboardQueries().filter(({ expr }) => expr.includes('minichain_tip_age_seconds'));
  expect(ages).not.toEqual([]);
  expect(ages.filter(({ expr }) => !/ and minichain_chain_height\{.*\} > 0/.test(expr))).toEqual([]);
});

it('a ranking leaves out what never happened, and says why it is empty', () => {
  const panels = [...dashboards.values()].flatMap(panelsOf);
  const rankings = panels.filter(({ targets }) => targets?.some(({ expr }) => expr.includes('topk(')));
  expect(rankings).not.toEqual([]);
  for (const { title, targets = [], fieldConfig } of rankings) {
    for (const { expr } of targets) expect(expr, title).toMatch(/ > 0$/);
    expect(fieldConfig?.defaults.noValue, title).toBeDefined();
  }
});

describe.each([...dashboards])('%s', (_, dashboard) => {
  const { templating, annotations, links } = dashboard;
  const panels = panelsOf(dashboard);
  const contents = panels.filter(({ type }) => type !== 'row');

  it('has a schema version that Grafana accepts', () => {
    expect(dashboard).toMatchObject({ schemaVersion: expect.any(Number), time: { from: 'now-15m', to: 'now' } });
    expect((dashboard as unknown as { schemaVersion: number }).schemaVersion).toBeGreaterThanOrEqual(MIN_SCHEMA);
  });

  it('has variables for the data source and the node, and passes them on in links to the other dashboards', () => {
    expect(templating.list).toMatchObject([
      { name: 'datasource', type: 'datasource', query: 'prometheus' },
      { name: 'node', multi: true, includeAll: true, refresh: 2 },
    ]);
    // Without the members' overlay, a link to Members would lead nowhere.
    const others = [...dashboards.values()].filter(({ uid }) => uid !== dashboard.uid && uid !== 'minichain-members');
    expect(links).toMatchObject(others.map(({ uid }) => ({ url: `/d/${uid}`, includeVars: true, keepTime: true })));
    const panelLinks = JSON.stringify(panels).match(/"\/d\/[^"]+/g) ?? [];
    expect(panelLinks.filter((url) => !url.includes('${datasource:queryparam}'))).toEqual([]);
  });

  it('has panels with unique ids and titles', () => {
    expect(new Set(panels.map(({ id }) => id)).size).toBe(panels.length);
    expect(new Set(panels.map(({ title }) => title)).size).toBe(panels.length);
    for (const { title } of panels) expect(title).toMatch(/\S/);
  });

  it.each(contents.map((panel) => [panel.title, panel] as const))('%s has a description and a unit', (_, panel) => {
    expect(panel.description).toMatch(/^[A-Z\d].{10,}[.]$/s);
    expect(panel.fieldConfig?.defaults.unit).toMatch(/\S/);
    expect(panel.targets).not.toEqual([]);
    const refIds = (panel.targets ?? []).map(({ refId }) => refId);
    expect(new Set(refIds).size).toBe(refIds.length);
  });

  it('uses only units that Grafana knows', () => {
    const units = contents.flatMap(({ title, fieldConfig }) =>
      [
        fieldConfig?.defaults.unit,
        ...(fieldConfig?.overrides ?? []).flatMap(({ properties }) =>
          properties.filter(({ id }) => id === 'unit').map(({ value }) => value),
        ),
      ].map((unit) => ({ title, unit })),
    );
    expect(units.filter(({ unit }) => !UNITS.has(unit as string))).toEqual([]);
  });

  it('shows the labels of info metrics, even with a single node', () => {
    const modes = contents
      .filter(({ type, targets }) => type === 'stat' && targets?.some(({ expr }) => expr.includes('_info{')))
      .map(({ title, options }) => [title, options?.textMode]);
    expect(modes.filter(([, mode]) => mode !== 'name')).toEqual([]);
  });

  it('does not colour a missing value as healthy', () => {
    const coloured = contents.filter(({ fieldConfig }) =>
      fieldConfig?.defaults.custom?.cellOptions?.type.startsWith('color'),
    );
    for (const { title, fieldConfig } of coloured) {
      const nullMapping = { match: 'null', result: expect.objectContaining({ color: 'transparent' }) };
      expect(fieldConfig?.defaults.mappings, title).toContainEqual({ type: 'special', options: nullMapping });
    }
  });

  it('does not count an event more than once', () => {
    // The step must equal the range, which is at least four scrape intervals.
    const isCounted = ({ targets = [] }: Panel): boolean => targets.some(({ expr }) => expr.includes('increase('));
    const steps = contents.filter(isCounted).map(({ title, interval }) => [title, interval]);
    expect(steps.filter(([, interval]) => interval !== '20s')).toEqual([]);
  });

  it('measures infrequent events over at least a minute', () => {
    // One block within 20 s would be drawn as 3 per minute, and one or two durations are too few for percentiles.
    const isInfrequent = ({ targets = [] }: Panel): boolean =>
      targets.some(({ expr }) => /[*] 60$|_quantile/.test(expr));
    const series = contents.filter((panel) => panel.type === 'timeseries' && isInfrequent(panel));
    // The home dashboard shows totals instead of rates.
    expect(series.length === 0).toBe(dashboard.uid === 'minichain-home');
    expect(series.filter(({ interval }) => interval !== '1m').map(({ title }) => title)).toEqual([]);
  });

  it("shows the present in panels without a time axis, and not a dead node's last values", () => {
    const ranged = contents
      .filter(({ type }) => !['timeseries', 'state-timeline', 'heatmap'].includes(type))
      .filter(({ targets = [] }) => targets.some(({ instant, range }) => instant !== true || range === true));
    expect(ranged.map(({ title }) => title)).toEqual([]);
  });

  it('queries only the chosen data source', () => {
    const uids = [
      ...contents.flatMap(({ datasource, targets = [] }) => [
        datasource,
        ...targets.map((target) => target.datasource),
      ]),
      ...queryVariablesOf(dashboard).map(({ datasource }) => datasource),
      ...annotations.list.map(({ datasource }) => datasource),
    ].map((datasource) => datasource?.uid);
    expect(new Set(uids)).toEqual(new Set(['${datasource}']));
  });

  it('fits its panels into 24 columns without overlap', () => {
    for (const { title, gridPos } of panels) expect(gridPos.x + gridPos.w, title).toBeLessThanOrEqual(24);
    expect(overlaps(dashboard.panels)).toEqual([]);
  });

  it('uses no fixed ranges, so that queries adapt to the scrape interval', () => {
    const exprs = contents.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr));
    // The pattern does not match subqueries, which need a range of their own.
    const fixed = exprs.filter((expr) => /\[\w+\]/.test(expr));
    expect(fixed).toEqual([]);
  });
});

function overlaps(panels: readonly Panel[]): string[] {
  return panels.flatMap((panel, index) =>
    panels
      .slice(index + 1)
      .filter(({ gridPos: b }) => {
        const a = panel.gridPos;
        return a.x < b.x + b.w && b.x < a.x + a.w && a.y < b.y + b.h && b.y < a.y + a.h;
      })
      .map((other) => `${panel.title} and ${other.title}`),
  );
}
