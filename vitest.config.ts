import { globSync, readFileSync } from 'node:fs';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { IS_LONG } from './test/support/scale.js';

type ProjectOptions = NonNullable<TestProjectInlineConfiguration['test']>;

const MINUTE_MS = 60_000;

/** Tests that run in the worker's own process. */
const UNITS = [
  'src/**/*.spec.ts',
  'test/{bench,compat,contract,fuzz,sim,soak}/**/*.spec.ts',
  'test/finality/checks.spec.ts',
];
/** Unit tests that mock a module or change the PATH, and therefore need their own worker. */
const ISOLATED_UNITS = globSync(UNITS).filter((path) => /\bvi\.mock\(|\bneedOf\w*\(/.test(readFileSync(path, 'utf8')));
/** The process tests in `npm test`. They include clusters of three nodes, with and without members. */
const FAST_PROCESSES = ['test/integration/{anchors,class,cluster,completion,environment,ssh-keygen,tlog}.spec.ts'];
const SLOW_SIMULATIONS = ['test/sim/{bad-votes,proposer,scenarios,small-network,versions}.spec.ts'];
const EXECUTED_MANUALS = ['test/contract/{commands,members-guide,readme}.spec.ts'];
/** Tests that attack or kill processes, or put them under load. */
const STRESS = [
  'test/attack/**/*.spec.ts',
  'test/finality/finality.spec.ts',
  'test/integration/{audit-log,backup,blocked-log,clock-jumps,crash-*,events,lab-chains,lingering-*,play}.spec.ts',
];
/** Tests that measure the speed of the page. No other test may run at the same time. */
const PAGE_SPEED = ['test/web/{first-visit,large-tree}.spec.ts'];

/** Starts the longest files first, so that they are not left running alone at the end. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const longest = /(web\/(learn|learn-network|lab)|members-guide|sim\/scenarios)\.spec\.ts$/;
    const rank = ({ moduleId }: TestSpecification): number => Number(longest.test(moduleId));
    return (await super.sort(files)).toSorted((a, b) => rank(b) - rank(a));
  }
}

/** Projects in the same group share their workers. The groups run sequentially. */
const GROUPS = {
  // Use more workers than cores, because most of the longer tests wait for child processes.
  ordinary: { maxWorkers: 4, sequence: { groupOrder: 1 } },
  // Attacks get only spare CPU time, so they reach full strength only on an otherwise idle machine.
  stress: { maxWorkers: IS_LONG ? 1 : 3, sequence: { groupOrder: 2 } },
  twoAtATime: { maxWorkers: 2, sequence: { groupOrder: 3 } },
  alone: { maxWorkers: 1, sequence: { groupOrder: 4 } },
} satisfies Record<string, ProjectOptions>;

/**
 * Options for tests that need only Node.js. These tests have fixed seeds, and can use only the tools that they declare.
 */
const SELF_CONTAINED = {
  globalSetup: ['test/support/skip-summary.ts', 'test/support/hidden-tools.ts'],
  setupFiles: ['test/support/name-seeds.ts'],
} satisfies ProjectOptions;

/** @param timeoutMinutes should be many times a test's duration on an idle machine, because CI machines are busy. */
function project(name: string, timeoutMinutes: number, options: ProjectOptions): TestProjectInlineConfiguration {
  const timeoutMs = timeoutMinutes * MINUTE_MS;
  return { test: { name, testTimeout: timeoutMs, hookTimeout: timeoutMs, ...options } };
}

const ordinary = (name: string, options: ProjectOptions): TestProjectInlineConfiguration =>
  project(name, IS_LONG ? 15 : 5, { ...SELF_CONTAINED, ...GROUPS.ordinary, ...options });

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    projects: [
      // `npm test` runs these two projects. Unit tests are not isolated, because reloading the modules for each file
      // would take longer than most of the tests.
      ordinary('fast-units', {
        include: UNITS,
        exclude: [...ISOLATED_UNITS, ...SLOW_SIMULATIONS, ...EXECUTED_MANUALS],
        isolate: false,
      }),
      ordinary('fast-processes', { include: [...ISOLATED_UNITS, ...FAST_PROCESSES], exclude: EXECUTED_MANUALS }),

      // `npm run test:all` adds these four projects.
      ordinary('slow-safety', { include: ['test/safety/**/*.spec.ts'] }),
      ordinary('slow-simulations', { include: SLOW_SIMULATIONS, isolate: false }),
      ordinary('slow-processes', {
        include: [...EXECUTED_MANUALS, 'test/integration/**/*.spec.ts'],
        exclude: [...FAST_PROCESSES, ...STRESS],
      }),
      project('slow-stress', 15, { ...SELF_CONTAINED, ...GROUPS.stress, include: STRESS }),

      // `npm run test:long` adds this project, which builds released versions from the git history.
      // `npm run test:upgrade` runs one of its files.
      project('releases', 15, { ...SELF_CONTAINED, ...GROUPS.alone, include: ['test/upgrade/**/*.spec.ts'] }),

      // `npm run test:web` runs these two projects. Isolation is off, because reloading Playwright for each file would
      // take seconds.
      project('web', 4, {
        ...GROUPS.ordinary,
        include: ['test/web/**/*.spec.ts'],
        exclude: PAGE_SPEED,
        isolate: false,
      }),
      project('web-speed', 4, { ...GROUPS.alone, include: PAGE_SPEED }),

      // `npm run test:e2e` needs a Docker engine, `npm run test:package` needs npm's registry.
      project('containers', 10, {
        ...GROUPS.twoAtATime,
        include: ['test/containers/**/*.spec.ts'],
        globalSetup: 'test/containers/global-setup.ts',
      }),
      // `npm run test:kubernetes` needs the cluster that KUBECONFIG names.
      project('kubernetes', 10, { ...GROUPS.alone, include: ['test/kubernetes/**/*.spec.ts'] }),
      project('package', 15, { ...GROUPS.twoAtATime, include: ['test/package/**/*.spec.ts'] }),
    ],
  },
});
