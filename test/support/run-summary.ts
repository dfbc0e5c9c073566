import type { Plugin } from 'vitest/config';
import type { Reporter, TestModule } from 'vitest/node';
import { shellWord } from '../../src/common/text/shell-quote.js';

/** Matches the suffix in the title of a suite that is skipped for a missing prerequisite. */
const REASON = / \(skipped: (.+?)\)(?: > |$)/;
/** The variables that decide what a test does. */
const VARIABLES = ['TEST_FORM', 'TEST_SEED', 'TEST_VECTORS'];

/**
 * Ends a run with the reasons for its skipped tests, and with the command that repeats each failed file. It is a plugin,
 * because `--reporter` on the command line replaces the reporters of the configuration.
 */
export const runSummary: Plugin = {
  name: 'run-summary',
  configureVitest({ vitest, project }) {
    // Each project has this plugin.
    if (project === vitest.projects[0]) vitest.config.reporters.push(reporter);
  },
};

const reporter: Reporter = {
  onTestRunEnd(modules) {
    for (const line of [...describeSkips(modules), ...repeatCommands(modules)]) console.log(line);
  },
};

function describeSkips(modules: readonly TestModule[]): string[] {
  const skipped = modules.flatMap(({ children }) => [...children.allTests('skipped')]);
  const reasons = skipped.flatMap(({ fullName }) => REASON.exec(fullName)?.[1] ?? []);
  return [...Map.groupBy(reasons, (reason) => reason)].map(
    ([reason, { length }]) => `Skipped ${length} ${length === 1 ? 'test' : 'tests'}: ${reason}`,
  );
}

/** A command names a whole file, because a test may need what the earlier ones have done. */
function repeatCommands(modules: readonly TestModule[]): Set<string> {
  const variables = VARIABLES.flatMap((name) => (process.env[name] ? `${name}=${shellWord(process.env[name])}` : []));
  const failed = modules.filter((module) => !['passed', 'skipped'].includes(module.state()));
  return new Set(
    failed.map(({ relativeModuleId }) =>
      ['To repeat:', ...variables, 'npx vitest run', shellWord(relativeModuleId)].join(' '),
    ),
  );
}
