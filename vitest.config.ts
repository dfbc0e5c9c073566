import { globSync, readFileSync } from 'node:fs';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { IS_LONG } from './test/support/scale.js';
import { withReplacements } from './test/support/with-replacements.js';

type ProjectOptions = NonNullable<TestProjectInlineConfiguration['test']>;

const MINUTE_MS = 60_000;

/** A test file belongs to the first suite that matches its path. test/README.md says which command runs which. */
const SUITES = [
  ['nightly-containers', /^test\/containers\/.*\.nightly\./],
  ['nightly', /\.nightly\./],
  ['fast', /\.fast\./],
  ['slow-stress', /\.stress\.|^test\/attack\//],
  ['slow', /\.slow\.|^test\/(fuzz|integration|safety|sim)\//],
  ['containers-page', /^test\/containers\/page\//],
  ['containers', /^test\/containers\//],
  ['kubernetes', /^test\/kubernetes\//],
  ['package', /^test\/package\//],
  ['upgrade', /^test\/upgrade\//],
  ['web-heavy', /^test\/web\/.*\.heavy\./],
  ['web', /^test\/web\//],
  ['fast', /./],
] as const;

type Suite = (typeof SUITES)[number][0];

const FILES = globSync('{src,test}/**/*.spec.ts').map((path) => path.replaceAll('\\', '/'));

function filesOf(suite: Suite): string[] {
  return FILES.filter((path) => SUITES.find(([, pattern]) => pattern.test(path))?.[0] === suite);
}

const LONGEST_FILES = [
  /\.fast\./,
  /sim\/(scenarios|proposer|backlog|coins|uneven|limits)|safety\/safety|members-guide/,
  /finality\.stress/,
  /containers\/members/,
  /web\/(rules-lesson|wallets-lesson|learn|lab|money|interruptions|survivors)/,
];

/** Starts the longest files first, so that they are not left running alone at the end. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    // A shared worker is discarded when an isolated file or another project follows, so these must not come in between.
    const rank = ({ project: { name, config }, moduleId }: TestSpecification): number => {
      if (name === 'slow-replacements') return -1;
      return (config.isolate ? 2 : 0) + Number(LONGEST_FILES.some((pattern) => pattern.test(moduleId)));
    };
    return (await super.sort(files)).toSorted((a, b) => rank(b) - rank(a));
  }
}

/** Projects in the same group share their workers. The groups run sequentially. */
const GROUPS = {
  fast: { maxWorkers: 3, sequence: { groupOrder: 1 } },
  // Use more workers than cores, because most of the longer tests wait for child processes.
  ordinary: { maxWorkers: 4, sequence: { groupOrder: 2 } },
  // Attacks get only spare CPU time, so they reach full strength only on an otherwise idle machine.
  stress: { maxWorkers: IS_LONG ? 1 : 3, sequence: { groupOrder: 3 } },
  browsers: { maxWorkers: 3, sequence: { groupOrder: 4 } },
  twoAtATime: { maxWorkers: 2, sequence: { groupOrder: 5 } },
  alone: { maxWorkers: 1, sequence: { groupOrder: 6 } },
} satisfies Record<string, ProjectOptions>;

const BUILD = 'test/support/build-for-tests.ts';
const SETUP_FILES = ['test/support/leak-warnings.ts', 'test/support/clean-up.ts'];

/**
 * Options for tests that need only Node.js. These tests have fixed seeds, and can use only the tools that they declare.
 */
const SELF_CONTAINED = {
  globalSetup: [BUILD, 'test/support/skip-summary.ts', 'test/support/hidden-tools.ts'],
  setupFiles: [...SETUP_FILES, 'test/support/name-seeds.ts'],
} satisfies ProjectOptions;

const IN_CONTAINERS = { ...GROUPS.twoAtATime, globalSetup: 'test/containers/global-setup.ts' } satisfies ProjectOptions;
/** Chromium drops its connections whenever another test's container adds or removes a network interface. */
const WITH_BROWSER = { ...IN_CONTAINERS, ...GROUPS.alone } satisfies ProjectOptions;

/** @param timeoutMinutes should be many times a test's duration on an idle machine, because CI machines are busy. */
function project(suite: Suite, timeoutMinutes: number, options: ProjectOptions): TestProjectInlineConfiguration {
  const timeouts = { testTimeout: timeoutMinutes * MINUTE_MS, hookTimeout: timeoutMinutes * MINUTE_MS };
  const expect = { poll: { timeout: MINUTE_MS } };
  return { test: { name: suite, include: filesOf(suite), setupFiles: SETUP_FILES, ...timeouts, expect, ...options } };
}

/** Files share a worker unless they mock a module, because loading the modules again takes longer than most tests. */
function ordinary(suite: Suite, group: ProjectOptions): TestProjectInlineConfiguration[] {
  return [false, true].map((isolate) =>
    project(suite, IS_LONG ? 15 : 5, {
      ...SELF_CONTAINED,
      ...group,
      name: `${suite}-${isolate ? 'isolated' : 'shared'}`,
      include: filesOf(suite).filter((path) => readFileSync(path, 'utf8').includes('vi.mock(') === isolate),
      isolate,
    }),
  );
}

/** Runs the fast tests of src/consensus a second time, with the replacements that a browser has for Node.js. */
function consensusInBrowser(): TestProjectInlineConfiguration {
  const options = {
    ...SELF_CONTAINED,
    ...GROUPS.ordinary,
    name: 'slow-replacements',
    include: filesOf('fast').filter((path) => /^src\/(log\/)?consensus\//.test(path)),
    exclude: [
      // These tests compare the replacements with the originals.
      'src/consensus/browser/**',
      // It has its own replacement for node:crypto.
      '**/ed25519.spec.ts',
      // bitcore-lib accepts only the Buffer of Node.js.
      '**/merkle-block.spec.ts',
    ],
    setupFiles: [...SELF_CONTAINED.setupFiles, 'test/support/check-replacements.ts'],
    isolate: false,
  };
  return { ...project('slow', IS_LONG ? 15 : 5, options), plugins: [withReplacements] };
}

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    tags: [{ name: 'costly', description: 'A further case that takes long. `.ci/run` runs it only with `--full`.' }],
    // Keeps the compiled test files and sources for the next run.
    fsModuleCache: true,
    coverage: {
      include: ['src/**/*.{ts,tsx}'],
      exclude: ['**/generated/**', '**/kernel/assembly/**', '**/*.d.ts', '**/*vite.config.ts'],
      reporter: ['text-summary', 'html', 'json-summary'],
    },
    projects: [
      ...ordinary('fast', GROUPS.fast),
      ...ordinary('slow', GROUPS.ordinary),
      consensusInBrowser(),
      project('slow-stress', 15, { ...SELF_CONTAINED, ...GROUPS.stress }),
      project('upgrade', 15, { ...SELF_CONTAINED, ...GROUPS.alone }),
      // Loading Playwright again for each file would take seconds.
      project('web', 8, { ...GROUPS.browsers, globalSetup: BUILD, isolate: false }),
      // Twelve nodes use both cores, and would leave a browser beside them too little time.
      project('web-heavy', 8, { ...GROUPS.alone, globalSetup: BUILD, isolate: false }),
      project('package', 15, GROUPS.twoAtATime),
      project('containers', 10, { ...IN_CONTAINERS, globalSetup: [BUILD, IN_CONTAINERS.globalSetup] }),
      project('containers-page', 10, WITH_BROWSER),
      project('nightly', 15, { ...GROUPS.alone, globalSetup: BUILD }),
      project('nightly-containers', 10, WITH_BROWSER),
      project('kubernetes', 10, GROUPS.alone),
    ],
  },
});
