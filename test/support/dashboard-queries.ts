import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { PromQuery } from './promql.js';

/** Paths are relative to the project's root, where the tests run. */
const DASHBOARDS = 'deploy/grafana/dashboards';
export const HOME_DASHBOARD = `${DASHBOARDS}/home.json`;
const ALERTS = 'deploy/prometheus/alerts.yml';

/** The fields of a Grafana dashboard that the tests inspect. */
export interface Dashboard {
  readonly uid: string;
  readonly title: string;
  readonly description: string;
  readonly tags: readonly string[];
  readonly links: readonly { readonly url: string }[];
  readonly templating: { readonly list: readonly [datasource: unknown, ...queried: Variable[]] };
  readonly annotations: { readonly list: readonly (Target & { readonly name: string })[] };
  readonly panels: readonly Panel[];
}

export interface Panel {
  readonly id: number;
  readonly type: string;
  readonly title: string;
  readonly description?: string;
  readonly datasource?: Datasource;
  readonly gridPos: { readonly x: number; readonly y: number; readonly w: number; readonly h: number };
  readonly fieldConfig?: { readonly defaults: FieldDefaults; readonly overrides: readonly FieldOverride[] };
  readonly options?: { readonly textMode?: string };
  /** The panel's minimum time interval between two data points. */
  readonly interval?: string;
  readonly targets?: readonly Target[];
  /** Only a row has these two. It contains its panels only while it is collapsed. */
  readonly collapsed?: boolean;
  readonly panels?: readonly Panel[];
}

interface FieldDefaults {
  readonly unit?: string;
  /** The text that replaces "No data" if the queries return no series. */
  readonly noValue?: string;
  readonly mappings?: readonly { readonly type: string; readonly options: unknown }[];
  readonly custom?: { readonly cellOptions?: { readonly type: string } };
}

interface FieldOverride {
  readonly properties: readonly { readonly id: string; readonly value: unknown }[];
}

interface Target {
  readonly datasource?: Datasource;
  readonly refId?: string;
  readonly instant?: boolean;
  readonly range?: boolean;
  readonly expr: string;
}

interface Datasource {
  readonly type: string;
  readonly uid: string;
}

interface Variable {
  readonly name: string;
  readonly datasource: Datasource;
  readonly query: { readonly query: string };
}

export interface AlertRule {
  readonly alert: string;
  readonly expr: string;
  readonly for?: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

/** One query of a panel or a template variable, as Grafana would send it. */
export interface DashboardQuery {
  /** Path of the dashboard file. */
  readonly source: string;
  /** The panel's title, or a name such as `$node` for a template variable. */
  readonly panel: string;
  readonly expr: string;
}

export interface AlertQuery {
  readonly source: string;
  readonly alert: string;
  readonly expr: string;
  /** `expr` without its thresholds, so that it returns data even if the alert is not firing. */
  readonly measured: string;
}

/** Returns all dashboards, keyed by file path. */
export function loadDashboards(): Map<string, Dashboard> {
  const names = readdirSync(DASHBOARDS).filter((name) => name.endsWith('.json'));
  return new Map(
    names.map((name) => {
      const file = join(DASHBOARDS, name);
      return [file, JSON.parse(readFileSync(file, 'utf8')) as Dashboard];
    }),
  );
}

/** Returns all rows and panels, including those in collapsed rows. */
export function panelsOf({ panels }: Dashboard): Panel[] {
  return panels.flatMap((panel) => [panel, ...(panel.panels ?? [])]);
}

export function queryVariablesOf({ templating }: Dashboard): Variable[] {
  const [, ...queried] = templating.list;
  return queried;
}

export function loadAlerts(): AlertRule[] {
  const { groups } = parse(readFileSync(ALERTS, 'utf8')) as { groups: { rules: AlertRule[] }[] };
  return groups.flatMap(({ rules }) => rules);
}

/** @param nodeIds the values to substitute for `$node`. Defaults to all nodes. */
export function dashboardQueries(nodeIds: readonly string[] = ['.+']): DashboardQuery[] {
  return [...loadDashboards()].flatMap(([source, dashboard]) => [
    ...panelsOf(dashboard).flatMap(({ title, targets = [] }) =>
      targets.map(({ expr }) => ({ source, panel: title, expr: substituted(expr, nodeIds) })),
    ),
    ...queryVariablesOf(dashboard).map(({ name, query }) => ({
      source,
      panel: `$${name}`,
      expr: seriesOf(query.query),
    })),
  ]);
}

/** Returns the queries that mark events on the panels. These queries return no data if nothing has happened. */
export function annotationQueries(): DashboardQuery[] {
  return [...loadDashboards()].flatMap(([source, { annotations }]) =>
    annotations.list.map(({ name, expr }) => ({ source, panel: name, expr: substituted(expr, ['.+']) })),
  );
}

export function alertQueries(): AlertQuery[] {
  return loadAlerts().map(({ alert, expr }) => ({
    source: ALERTS,
    alert,
    expr,
    measured: new PromQuery(expr).measured,
  }));
}

function substituted(expr: string, nodeIds: readonly string[]): string {
  const known: Readonly<Record<string, string>> = {
    node: nodeIds.length === 1 ? nodeIds[0]! : `(${nodeIds.join('|')})`,
    __rate_interval: '1m',
    __interval: '15s',
    __range: '15m',
  };
  return expr.replaceAll(/\$(\w+|\{\w+\})/g, (_, name: string) => {
    const value = known[name.replaceAll(/[{}]/g, '')];
    if (value === undefined) throw new Error(`$${name} is not a known variable: ${expr}`);
    return value;
  });
}

/** Returns the `series` argument of a variable's `label_values(series, label)` query. */
function seriesOf(query: string): string {
  const match = /^label_values\((.+), *\w+\)$/.exec(query);
  if (match === null) throw new Error(`a variable's query must be label_values(series, label), not ${query}`);
  return match[1]!;
}
