import { randomBytes } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { Command, InvalidArgumentError, Option } from 'commander';
import { shellWord } from '../../common/text/shell-quote.js';
import { parseConfig } from '../../node/base/config/load-config.js';
import { SECTIONS, MEMBER_DIFFICULTY } from '../../node/base/config/schema.js';
import { isName } from '../../node/base/config/node-id.js';
import { CliError, EXIT } from '../kit/exit.js';
import { unwritable } from '../kit/files/out-file.js';
import { INIT_FILE, networkFile } from '../kit/open/network-file.js';
import { commandName } from '../kit/npm-parent.js';
import { wrapped } from '../kit/output/format.js';
import { widthOf, type Terminal } from '../kit/output/terminal.js';
import { settingArgument } from '../kit/setting-argument.js';
import { checkUnused } from '../kit/unused-input.js';

/** At this difficulty one core mines a block in 0.2 s. See docs/log/shared-log.md. */
const DIFFICULTY = 5;
const { fallback } = SECTIONS.network.name;

interface Options {
  readonly name?: string;
  readonly join?: string;
  readonly members?: string;
  readonly difficulty: number;
  readonly fastBlocks?: boolean;
  readonly coins?: boolean;
  readonly json?: boolean;
}

export function initCommand(terminal: Terminal): Command {
  return new Command('init')
    .summary('write the configuration for a production network')
    .description(
      'Writes a commented configuration for a production network, and prints the command to run next.\n' +
        'It starts nothing and overwrites nothing. Use --join on each additional machine.',
    )
    .argument('[file]', `the file to write, or - for standard output (default: ${INIT_FILE})`)
    .option('--name <name>', 'a unique name for the network (default: a random name)', networkName)
    .addOption(
      new Option(
        '--join <address>',
        'configure an additional node with the address that `minichain start --open` prints on an existing one',
      ).conflicts('name'),
    )
    .option(
      '--members <file>',
      'members.txt, the list of members whose votes make blocks final (see `minichain member key`)',
    )
    .addOption(
      new Option('--difficulty <n>', `leading zero hex digits of a block hash; with members, use ${MEMBER_DIFFICULTY}`)
        .default(DIFFICULTY)
        .argParser(settingArgument(SECTIONS.blockchain.difficulty))
        .conflicts('join'),
    )
    .addOption(
      new Option('--fast-blocks', 'allow more than six blocks a second; use it with members').conflicts('join'),
    )
    .addOption(new Option('--coins', 'reward miners with coins, and allow payments').conflicts(['join', 'members']))
    .option('--json', 'print the names of the file and the network as JSON')
    .addHelpText(
      'after',
      `\nExamples:\n  minichain init --name our-log\n  minichain init --name our-log --members members.txt --difficulty ${MEMBER_DIFFICULTY} --fast-blocks\n  minichain init --join 10.0.0.1:9091/our-log/difficulty-5/c0ac5e79`,
    )
    .action((file: string | undefined, options: Options, command: Command) => {
      const { name, join, members, difficulty, fastBlocks = false, coins = false, json } = options;
      const path = file ?? INIT_FILE;
      const own = {
        MINICHAIN_NETWORK_NAME: name ?? `log-${randomBytes(4).toString('hex')}`,
        MINICHAIN_BLOCKCHAIN_DIFFICULTY: String(difficulty),
        MINICHAIN_BLOCKCHAIN_FAST_BLOCKS: String(fastBlocks),
        MINICHAIN_COINS_ENABLED: String(coins),
      };
      // The node id in `env` below is only needed to pass validation. The written file omits it, so that each machine
      // gets its own id.
      const list = members === undefined ? {} : { MINICHAIN_MEMBERS_LIST: members };
      const env = { MINICHAIN_NODE_NODE_ID: 'node', ...list, ...(join === undefined ? own : {}) };
      const config = parseConfig({ env, flags: { join } });
      const text = networkFile(config, members);
      const { stdout } = terminal;
      if (path === '-') {
        checkUnused(command, ['--json'], 'when the file goes to standard output');
        stdout.write(text);
        return;
      }
      writeNew(path, text);
      const network = config.network.name;
      if (json) {
        stdout.write(`${JSON.stringify({ file: path, network })}\n`);
        return;
      }
      const flag = join === undefined ? ' --open' : '';
      const written = `Wrote ${path} for the network ${network}. Review it, then start the node:`;
      stdout.write(wrapped(written, widthOf(stdout)));
      stdout.write(`\n  ${commandName(terminal.env)} start --config ${shellWord(path)}${flag}\n\n`);
    });
}

function networkName(name: string): string {
  if (!isName(name)) throw new InvalidArgumentError('It must be 1 to 64 characters of A-Z a-z 0-9 . _ -.');
  if (fallback.kind === 'default' && name === fallback.value) {
    throw new InvalidArgumentError('All test networks have this name: choose another.');
  }
  return name;
}

/** @throws CliError if the file already exists or cannot be written. No partial file is left behind. */
function writeNew(path: string, text: string): void {
  try {
    writeFileSync(path, text, { flag: 'wx' });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST') {
      const advice = 'move it away, or name another file: `minichain init other.toml`';
      throw new CliError(`${path} already exists and will not be overwritten: ${advice}`, EXIT.failed);
    }
    if (code === 'ENOSPC') rmSync(path, { force: true });
    throw unwritable(path, error);
  }
}
