import { fileURLToPath } from 'node:url';
import { Command, Help, type HelpConfiguration } from 'commander';
import { CliError, EXIT } from '../kit/exit.js';
import { commandName } from '../kit/npm-parent.js';
import { printable } from '../kit/output/format.js';
import type { Terminal } from '../kit/output/terminal.js';

const MAX_SHOWN = 60;

/** The folder is indented so that it is never wrapped. */
const PACKAGE_FILES_HELP = `The manual and the files for operators are in this folder:
  ${fileURLToPath(new URL('../../..', import.meta.url))}
    README.md                         the contents of the manual
    docs/log/members.md               how to set up a member
    deploy/systemd/minichain.service  the systemd unit
    deploy/prometheus/alerts.yml      the alert rules
    deploy/grafana/dashboards         the dashboards
    examples                          programs to copy
    dist/sbom.cdx.json                the bundled packages, for scanners`;

export const LOG_GROUP = 'Keep a shared log between companies:';

/** Replaces the log's commands with one line, because most readers of `minichain --help` never need them. */
export const WITHOUT_LOG: HelpConfiguration = {
  formatItemList(heading, items, helper) {
    if (heading === LOG_GROUP) return [`${LOG_GROUP} see \`minichain help log\`.`, ''];
    return Help.prototype.formatItemList.call(helper, heading, items, helper);
  },
};

function logHelp({ commands }: Command): string {
  const own = commands.filter((command) => command.helpGroup() === LOG_GROUP);
  return `${LOG_GROUP}
${own.map((command) => `  ${command.name().padEnd(10)}${command.summary()}`).join('\n')}

The commands init, submit, stamp, proof and verify have options for it too.

To begin, read docs/log/shared-log.md.`;
}

/** Returns the end of `minichain --help`. It fits a screen of 80x24, and is all that stays on such a screen. */
export function firstSteps(env: Terminal['env']): string {
  const minichain = commandName(env);
  return `
Read about a command, the exit codes, or where the manual and other files are:
  ${minichain} help submit
  ${minichain} help exit-codes
  ${minichain} help files

To begin, start three nodes, and open http://localhost:8091 in a browser:
  ${minichain} cluster

In a second terminal, post an entry and read the chain:
  ${minichain} submit "Hello, chain" --wait
  ${minichain} chain

Split the network, mine on both sides, and join it again:
  ${minichain} lab partition node-1 / node-2,node-3
  ${minichain} mine 1 --node node-1
  ${minichain} mine 2 --node node-2
  ${minichain} lab heal

Watch the nodes live, and see which branch has won:
  ${minichain} watch`;
}

const EXIT_CODES = `Exit codes:
  0    success, including a long-running command that you stop (q, Ctrl-C, SIGTERM)
  1    the node refused, a proof is invalid, nothing was found, or something failed
  2    an error in the command line or in the configuration
  3    no node could be reached, or the node is behind
  4    the chain no longer has a block that the witness signed
  5    submit --lines, erase or backup has left something out, and says what
  6    verify --private: the proof is valid, but the disclosure is partial
  141  the reader of the output closed the pipe early

Errors go to standard error. More about the command line: docs/cli.md`;

export const HELP_TOPICS: ReadonlyMap<string, (program: Command) => string> = new Map([
  ['exit-codes', () => EXIT_CODES],
  ['files', () => PACKAGE_FILES_HELP],
  ['log', logHelp],
]);

/** Replaces commander's own help command, which knows only commands. */
export function helpCommand(): Command {
  const topics = [...HELP_TOPICS.keys()].join(', ');
  const help = new Command('help')
    .summary('show the help of a command or a topic')
    .description('Shows the help of a command or a topic.')
    .argument('[name...]', `a command, with its subcommand if any, or a topic: ${topics}`)
    .addHelpText('after', '\nExamples:\n  minichain help lab partition\n  minichain help exit-codes');
  return help.action((names: string[]) => {
    const program = help.parent!;
    const [first] = names;
    const topic = HELP_TOPICS.get(first ?? '');
    if (topic !== undefined) return help.configureOutput().writeOut?.(`${topic(program)}\n`);
    let command = program;
    for (const name of names) {
      // After a command without subcommands come its arguments, as in `help play fork`.
      if (command.commands.length === 0) break;
      const child = command.commands.find((one) => one.name() === name);
      const shown = printable(name, MAX_SHOWN);
      if (child === undefined && command === program) {
        const advice = `the topics are ${topics}; \`minichain help\` lists the commands`;
        throw new CliError(`unknown command or topic '${shown}': ${advice}`, EXIT.usage);
      }
      if (child === undefined) {
        throw new CliError(`unknown command '${shown}': \`minichain help ${command.name()}\` lists them`, EXIT.usage);
      }
      command = child;
    }
    return command.outputHelp();
  });
}
