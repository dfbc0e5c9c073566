import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { Argument, Command, InvalidArgumentError, Option } from 'commander';
import { CA_HELP, wholeNumberArgument } from '../../cli/kit/ask/client-command.js';
import { DEFAULT_URL } from '../../cli/kit/ask/node-client.js';
import { CliError, EXIT } from '../../cli/kit/exit.js';
import { untilStopped } from '../../cli/kit/until-stopped.js';
import { endWithNpm } from '../../cli/kit/npm-parent.js';
import { pairs, printable, wrapped } from '../../cli/kit/output/format.js';
import { widthOf, type Terminal } from '../../cli/kit/output/terminal.js';
import { ASSIGNMENTS, handOut, handoutOf, type Name, type Starter } from '../assignments/catalogue.js';
import type { Odds } from '../assignments/race.js';
import type { Sandbox } from '../assignments/sandbox.js';
import type { Attempt, Mark } from '../assignments/solution.js';
import { sandboxFor } from '../marking/isolation.js';
import { markClass } from '../marking/mark-class.js';
import { wantedBy, type Wanted } from '../marking/program.js';
import { isPassed, resultOf, totalOf } from '../marking/row.js';
import type { CheckOptions } from '../own-node/check/check-stages.js';
import type { JoinOptions } from '../own-node/join/join-network.js';

const HINT = '\n`minichain assignment NAME` writes a folder with the text and a starter.\n';
/** Options, each with the options of which it needs one. */
const NEEDS: Readonly<Record<string, readonly string[]>> = {
  semicolons: ['mark-all'],
  'trust-programs': ['mark-all'],
  stage: ['mark'],
  save: ['mark'],
  verbose: ['mark', 'join'],
  ...Object.fromEntries(['name', 'peer', 'url', 'token', 'ca'].map((option) => [option, ['join']])),
};
type Options = Omit<Odds, 'seed'> &
  JoinOptions &
  CheckOptions &
  Partial<{
    mark: string;
    markAll: string;
    join: string;
    out: string;
    live: boolean;
    json: boolean;
    semicolons: boolean;
    trustPrograms: boolean;
    seconds: number;
    seed: number;
  }>;

export function assignmentCommand(terminal: Terminal): Command {
  return new Command('assignment')
    .description('hand out a programming assignment, and mark solutions')
    .addArgument(
      new Argument('[name]', 'the assignment to hand out or mark (default: list them)').choices(
        Object.keys(ASSIGNMENTS),
      ),
    )
    .option('--mark <command>', 'run the solution in this folder, with your permissions; exit code 0 means passed')
    .option(
      '--mark-all <path>',
      'mark each submission in a folder or zip file, isolated; exit code 0 means all were marked',
    )
    .option('--trust-programs', 'with --mark-all: run the programs with your permissions, not isolated')
    .option('--semicolons', 'with --mark-all: separate the columns with semicolons')
    .option(
      '--out <path>',
      "the folder to write (default: the assignment's name), or the file for all marks (default: marks.csv)",
    )
    .addOption(
      new Option('--live', 'run it on three nodes and watch it on their page').conflicts(['markAll', 'gamma', 'json']),
    )
    .option('--seconds <n>', 'CPU time for a solution (default: 45, with --live 300)', wholeNumberArgument(1, 600))
    .option('--alpha <share>', "selfish-miner: the miner's share of the hash rate", shareUpTo(0.45), 0.4)
    .option('--gamma <share>', 'selfish-miner: the share of other miners that follow it in a tie', shareUpTo(1), 0)
    .option('--seed <n>', 'repeat a race of selfish-miner, or give own-node other blocks', wholeNumberArgument(0, 1e9))
    .addOption(
      new Option('--stage <n>', 'own-node: check only this stage')
        .argParser(wholeNumberArgument(1, 15))
        .conflicts('markAll'),
    )
    .addOption(new Option('--save <file>', "own-node: write the last stage's input to a file").conflicts('markAll'))
    .addOption(new Option('--verbose', 'own-node: show every line in full').conflicts(['markAll', 'json']))
    .addOption(
      new Option('--join <command>', 'own-node: run the solution in this folder among real nodes').conflicts([
        'mark',
        'markAll',
        'out',
        'seconds',
        'seed',
        'json',
      ]),
    )
    .option('--name <name>', "with --join: your node's name (default: your user name)")
    .option('--url <url>', `with --join: REST address of a real node (default: $MINICHAIN_URL or ${DEFAULT_URL})`)
    .option(
      '--peer <address>',
      'with --join: the first address to dial, or the text that `start --open` prints after --join (default: the node at --url)',
    )
    .option('--token <token>', 'with --join: a token of that node (default: $MINICHAIN_TOKEN)')
    .option('--ca <file>', `with --join: ${CA_HELP}`)
    .option('--json', 'print the list or the marks as JSON')
    .addHelpText(
      'after',
      `
Examples:
  minichain assignment mine-your-name --mark "python3 mine.py"
  minichain assignment own-node --mark "python3 my_node.py" --stage 4
  minichain assignment own-node --join "python3 my_node.py" --name ada`,
    )
    .action(async (name: Name | undefined, options: Options, command: Command) => {
      const given = command.options
        .filter((option) => command.getOptionValueSource(option.attributeName()) === 'cli')
        .map((option) => option.name());
      const isRun = given.some((option) => !['out', 'json'].includes(option));
      checkOptions(name, given, isRun);
      const list = Object.entries(ASSIGNMENTS).map(([key, { about }]) => [key, about] as const);
      if (name === undefined) {
        terminal.stdout.write(options.json ? `${JSON.stringify(Object.fromEntries(list))}\n` : pairs(list) + HINT);
      } else if (isRun) {
        endWithNpm(terminal);
        await untilStopped((signal) => run(name, options, givenOptions(command), terminal, signal));
      } else {
        const folder = options.out ?? name;
        handOut(name, folder);
        terminal.stdout.write(`Begin with ${printable(join(folder, 'README.md'))}\n`);
      }
    });
}

/** @throws CliError if an option would have no effect. */
function checkOptions(name: Name | undefined, given: readonly string[], isRun: boolean): void {
  const refuse = (why: string): never => {
    throw new CliError(why, EXIT.usage);
  };
  const optionsOf = (key: string): readonly string[] => ASSIGNMENTS[key as Name].options;
  for (const option of given) {
    const needs = NEEDS[option];
    const owners = Object.keys(ASSIGNMENTS).filter((key) => optionsOf(key).includes(option));
    if (name !== undefined && owners.length > 0 && !owners.includes(name))
      refuse(`--${option} is only for ${owners.join(' and ')}`);
    if (needs?.some((other) => given.includes(other)) === false)
      refuse(`--${option} needs ${needs.map((other) => `--${other}`).join(' or ')}`);
  }
  if (!isRun) return;
  if (given.includes('out') && !given.includes('mark-all'))
    refuse('only --mark-all writes marks to --out: to save one result, use --json');
  if (name === undefined) refuse(`name ${Object.keys(ASSIGNMENTS).join(' or ')}`);
}

/** Returns the options that the user gave, except those that name a path. */
function givenOptions(command: Command): string[] {
  return command.options.flatMap((option) => {
    const key = option.attributeName();
    if (['markAll', 'out'].includes(key) || command.getOptionValueSource(key) !== 'cli') return [];
    return [`--${option.name()}`, ...(option.required ? [String(command.getOptionValue(key))] : [])];
  });
}

const shareUpTo =
  (max: number) =>
  (text: string): number => {
    if (/^\d*\.?\d+$/.test(text) && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`It must be a number from 0 to ${max}, such as 0.3.`);
  };

async function run(
  name: Name,
  options: Options,
  given: readonly string[],
  terminal: Terminal,
  signal: AbortSignal,
): Promise<void> {
  if (options.join !== undefined) {
    const { joinNetwork } = await import('../own-node/join/join-network.js');
    return joinNetwork(options.join, options, terminal, signal);
  }
  const { starters } = ASSIGNMENTS[name];
  const { mark, markAll, live, out = 'marks.csv', seconds = live ? 300 : 45 } = options;
  // The course always has the same blocks, so that a learner can work on one failure.
  const seed = options.seed ?? (name === 'own-node' ? 1 : randomInt(1e9));
  const attempt = { ...options, seconds, seed, terminal, signal };
  const runner = await runnerOf(name);
  if (markAll === undefined) {
    const marks = runner({ ...attempt, command: mark ?? starters[0].command, folder: '.', showsStderr: true });
    // The course shows each stage as soon as it is checked.
    return markOne(marks, { ...options, isShown: name === 'own-node' }, terminal, signal);
  }
  let sandbox: Sandbox | undefined;
  return markClass({
    path: markAll,
    wanted: wantedFor(name, mark),
    out,
    separator: options.semicolons ? ';' : ',',
    isJson: options.json === true,
    terminal,
    signal,
    prepare() {
      if (!options.trustPrograms) sandbox = sandboxFor({ path: markAll, out, words: [name, ...given] }, terminal);
    },
    run: (folder, logPath, { command, subfolder }) =>
      runner({
        ...attempt,
        command,
        sandbox,
        folder,
        subfolder,
        isGraded: true,
        showsStderr: false,
        ...(logPath && { logPath }),
      }),
  });
}

async function runnerOf(name: Name): Promise<(attempt: Attempt & Options & Odds) => Promise<Mark[]>> {
  if (name === 'mine-your-name') return (await import('../assignments/mine-your-name.js')).mineYourName;
  if (name === 'selfish-miner') return (await import('../assignments/selfish-miner.js')).selfishMiner;
  return (await import('../own-node/check/check-stages.js')).checkStages;
}

/** Returns the commands that may apply to a submission: the given one, or else each starter's and a script's. */
function wantedFor(name: Name, command: string | undefined): Wanted[] {
  const { starters } = ASSIGNMENTS[name];
  if (command !== undefined) {
    const { file } = starters.find((starter) => command.includes(starter.file)) ?? starters[0];
    return [wantedBy(command, handoutOf(name, file), false)];
  }
  const ofStarters = starters.map(({ file, command: checked, gradedCommand = checked }: Starter) => ({
    ...wantedBy(checked, handoutOf(name, file), true),
    command: gradedCommand,
  }));
  return [...ofStarters, wantedBy('sh run.sh', Buffer.alloc(0), true)];
}

async function markOne(
  running: Promise<Mark[]>,
  { live, json, isShown }: Options & { readonly isShown: boolean },
  { stdout }: Terminal,
  signal: AbortSignal,
): Promise<void> {
  const marks = await running.catch((error: Error): Mark[] | Promise<never> =>
    signal.aborted ? [] : Promise.reject(error),
  );
  if (signal.aborted && live) return;
  if (signal.aborted) throw new CliError('stopped before the end', EXIT.failed);
  const passed = isPassed(marks);
  if (json) {
    stdout.write(`${JSON.stringify({ folder: '.', ...resultOf(marks) })}\n`);
  } else if (!isShown) {
    for (const { isEarned, points, reason } of marks) {
      const label = live ? 'Result' : `${isEarned ? points : 0}/${points}`;
      stdout.write(wrapped(`${label}  ${printable(reason)}`, widthOf(stdout)));
    }
    if (!live) stdout.write(`${totalOf(marks)}\n`);
  }
  if (!passed) throw new CliError('not passed', EXIT.failed);
}
