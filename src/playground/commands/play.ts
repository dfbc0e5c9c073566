import { readFileSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { Command } from 'commander';
import { CliError, EXIT } from '../../cli/kit/exit.js';
import { pathExists, readInput } from '../../cli/kit/files/files.js';
import { commandName, endWithNpm } from '../../cli/kit/npm-parent.js';
import { printable, table } from '../../cli/kit/output/format.js';
import { widthOf, type Terminal } from '../../cli/kit/output/terminal.js';
import { checkUnused } from '../../cli/kit/unused-input.js';
import { MAX_TOML_BYTES } from '../../node/base/config/read-settings.js';
import { suggest } from '../play/kinds.js';
import { playScenario } from '../play/play-scenario.js';
import { jsonStory, plainStory } from '../play/story.js';

const BUILT_IN = join(import.meta.dirname, '../play/scenarios');
/** Loaded on demand, so that other commands do not load its second TOML parser. */
const loadReader = () => import('../play/read-scenario.js');

interface Options {
  readonly show?: boolean;
  readonly step?: boolean;
  readonly messages?: boolean;
  readonly logs?: boolean;
  readonly json?: boolean;
}

export function playCommand(terminal: Terminal): Command {
  return new Command('play')
    .summary('play a scenario: a story about nodes, from a file')
    .description(
      'Plays a scenario, a story about nodes that is read from a file: cut, mine, post, wait, expect. It runs on temporary\n' +
        'nodes, which are deleted afterwards. The exit code is 0 if all expectations were met.',
    )
    .argument('[file]', 'the scenario (TOML; - for stdin), or the name of a built-in one (default: list these)')
    .option('--show', 'print the file, as a starting point for your own, instead of playing it')
    .option('--step', 'wait for Enter after each text, so that a class can guess first')
    .option('--messages', 'show the messages between the nodes after each step')
    .option('--logs', 'print the logs of the nodes to standard error')
    .option('--json', 'print one JSON object per line')
    .addHelpText(
      'after',
      '\nWithout a file, it lists the built-in scenarios.\n\nExamples:\n  minichain play\n' +
        '  minichain play double-spend\n  minichain play double-spend --show > mine.toml\n  minichain play mine.toml',
    )
    .action(async (file: string | undefined, { show, step, messages, logs, json }: Options, command: Command) => {
      if (file === undefined) checkUnused(command, ['--show', '--step', '--messages', '--logs'], 'without a scenario');
      else if (show) checkUnused(command, ['--step', '--messages', '--logs', '--json'], 'with --show');
      if (file === undefined) return list(terminal, json === true);
      const path = pathOf(file);
      const bytes = await readInput({ path, stdin: terminal.stdin, what: 'the scenario', maxBytes: MAX_TOML_BYTES });
      if (show) return void terminal.stdout.write(bytes);
      const { readScenario } = await loadReader();
      const scenario = readScenario(bytes, file === '-' ? 'standard input' : printable(file));
      endWithNpm(terminal);
      const story = json ? jsonStory(terminal) : plainStory(terminal);
      await playScenario(scenario, {
        terminal,
        story,
        hasLogs: logs === true,
        hasMessages: messages === true,
        isStepwise: step === true,
      });
    });
}

/** @throws CliError if no file or built-in scenario has this name. */
function pathOf(file: string): string {
  const names = namesOfBuiltIn();
  if (names.includes(file)) return join(BUILT_IN, `${file}.toml`);
  if (pathExists(file)) return file;
  const hint = suggest(file, names);
  throw new CliError(`there is no file ${printable(file)}, and no built-in scenario of this name${hint}`, EXIT.usage);
}

function namesOfBuiltIn(): string[] {
  return readdirSync(BUILT_IN)
    .filter((name) => name.endsWith('.toml'))
    .map((name) => basename(name, '.toml'))
    .sort();
}

async function list({ stdout, env }: Terminal, isJson: boolean): Promise<void> {
  const { readScenario } = await loadReader();
  const scenarios = namesOfBuiltIn().map((name) => {
    const { title } = readScenario(readFileSync(join(BUILT_IN, `${name}.toml`)), name);
    return { name, title };
  });
  if (isJson) return void stdout.write(`${JSON.stringify({ scenarios })}\n`);
  const rows = scenarios.map(({ name, title }) => [name, title]);
  stdout.write(table([['name', 'title'], ...rows], { width: widthOf(stdout), cuts: { title: 'end' } }));
  stdout.write(`\nPlay one with \`${commandName(env)} play ${scenarios[0]!.name}\`.\n`);
}
