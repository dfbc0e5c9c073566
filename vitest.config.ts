import { globSync, readFileSync } from 'node:fs';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { runSummary } from './test/support/run-summary.js';
import { IS_LONG } from './test/support/scale.js';
import { chooseSeed } from './test/support/seed.js';
import { withReplacements } from './test/support/with-replacements.js';

type ProjectOptions = NonNullable<TestProjectInlineConfiguration['test']>;

const MINUTE_MS = 60_000;

process.env['TEST_SEED'] = String(chooseSeed());

/** These folders of `test` need more than Node.js, and are suites of their own. test/README.md explains the names. */
const FOLDER_SUITES = ['containers', 'kubernetes', 'package', 'upgrade', 'web'] as const;

type Suite = 'fast' | 'slow' | (typeof FOLDER_SUITES)[number];

const FILES = globSync('{src,test}/**/*.spec.ts').map((path) => path.replaceAll('\\', '/'));

function suiteOf(path: string): Suite {
  const isLonger = /\.(slow|full)\.spec\.ts$/.test(path);
  const folder = FOLDER_SUITES.find((name) => path.startsWith(`test/${name}/`));
  if (folder !== undefined && !isLonger) throw new Error(`rename ${path} to end in .slow.spec.ts or .full.spec.ts`);
  return folder ?? (isLonger ? 'slow' : 'fast');
}

/** How a file uses the workers. */
type Manner = 'alone' | 'isolated' | 'page' | 'shared';

/** Files share a worker if they can, because loading the modules again takes longer than most tests. */
function mannerOf(path: string): Manner {
  const text = readFileSync(path, 'utf8');
  if (/^\/\/ @alone\b/m.test(text)) return 'alone';
  // The scripts of minichain.html add to the built-in objects.
  if (text.includes('vi.mock(') || path.startsWith('test/lessons/')) return 'isolated';
  return /^src\/(page|log\/page|playground\/(learn|\w+\/page))\//.test(path) ? 'page' : 'shared';
}

const LONGEST_FILES = [
  /integration\/cluster\.spec/,
  /sim\/(scenarios|proposer|backlog|coins|uneven|limits)|safety\/safety|members-guide/,
  /compat\/recordings|contract\/commands|lessons\/network|own-node\/stages/,
  /containers\/(compose|members)/,
  /web\/(learn|lab|money|interruptions|survivors)/,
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
  // Use more workers than cores, because many tests wait for child processes.
  fast: { maxWorkers: 3, sequence: { groupOrder: 1 } },
  slow: { maxWorkers: 3, sequence: { groupOrder: 2 } },
  // A browser or a Compose project, with its nodes, keeps a core busy.
  twoAtATime: { maxWorkers: 2, sequence: { groupOrder: 3 } },
  alone: { maxWorkers: 1, sequence: { groupOrder: 4 } },
} satisfies Record<string, ProjectOptions>;

const BUILD = 'test/support/build-for-tests.ts';
const SETUP_FILES = ['test/support/leak-warnings.ts', 'test/support/clean-up.ts'];

/**
 * Options for tests that need only Node.js. These tests have fixed seeds, and can use only the tools that they declare.
 */
const SELF_CONTAINED = {
  globalSetup: [BUILD, 'test/support/hidden-tools.ts'],
  setupFiles: [...SETUP_FILES, 'test/support/seed-fast-check.ts'],
  isolate: false,
  ...limits(IS_LONG ? 15 : 5),
} satisfies ProjectOptions;

/** @param minutes should be many times a test's duration on an idle machine, because CI machines are busy. */
function limits(minutes: number): ProjectOptions {
  const timeoutMs = minutes * MINUTE_MS;
  return { testTimeout: timeoutMs, hookTimeout: timeoutMs, expect: { poll: { timeout: MINUTE_MS } } };
}

/** Returns one project for each manner among the suite's files. Its name is that of the suite, a hyphen and the manner. */
function projects(suite: Suite, options: ProjectOptions): TestProjectInlineConfiguration[] {
  const { setupFiles = SETUP_FILES } = options;
  const changes: Record<Manner, ProjectOptions> = {
    alone: GROUPS.alone,
    isolated: { isolate: true },
    page: { setupFiles: ['test/support/reload-modules.ts', setupFiles].flat() },
    shared: {},
  };
  const files = FILES.filter((path) => suiteOf(path) === suite);
  return [...Map.groupBy(files, mannerOf)].map(([manner, include]) => ({
    test: { name: `${suite}-${manner}`, include, setupFiles, ...options, ...changes[manner] },
  }));
}

/** Runs the fast tests of src/consensus a second time, with the replacements that a browser has for Node.js. */
function consensusInBrowser(): TestProjectInlineConfiguration {
  const test = {
    ...SELF_CONTAINED,
    ...GROUPS.slow,
    name: 'slow-replacements',
    include: FILES.filter((path) => suiteOf(path) === 'fast' && /^src\/(log\/)?consensus\//.test(path)),
    exclude: [
      // These tests compare the replacements with the originals.
      'src/consensus/browser/**',
      // It has its own replacement for node:crypto.
      '**/ed25519.spec.ts',
      // bitcore-lib accepts only the Buffer of Node.js.
      '**/merkle-block.spec.ts',
    ],
    setupFiles: [SELF_CONTAINED.setupFiles, 'test/support/check-replacements.ts'].flat(),
  };
  return { test, plugins: [withReplacements] };
}

export default defineConfig({
  plugins: [runSummary],
  test: {
    sequence: { sequencer: LongestFirst },
    // Keeps the compiled test files and sources for the next run.
    fsModuleCache: true,
    coverage: {
      include: ['src/**/*.{ts,tsx}'],
      exclude: ['**/generated/**', '**/kernel/assembly/**', '**/*.d.ts', '**/*vite.config.ts'],
      reporter: ['text-summary', 'html', 'json-summary'],
    },
    projects: [
      ...projects('fast', { ...SELF_CONTAINED, ...GROUPS.fast }),
      ...projects('slow', { ...SELF_CONTAINED, ...GROUPS.slow }),
      consensusInBrowser(),
      ...projects('upgrade', { ...SELF_CONTAINED, ...GROUPS.alone, ...limits(15) }),
      ...projects('package', { ...GROUPS.twoAtATime, ...limits(15) }),
      // Loading Playwright again for each file would take seconds.
      ...projects('web', { ...GROUPS.twoAtATime, ...limits(8), globalSetup: BUILD, isolate: false }),
      ...projects('containers', {
        ...GROUPS.twoAtATime,
        ...limits(10),
        globalSetup: [BUILD, 'test/containers/global-setup.ts'],
      }),
      ...projects('kubernetes', { ...GROUPS.alone, ...limits(10) }),
    ],
  },
});
