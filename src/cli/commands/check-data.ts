import type { Command } from 'commander';
import { databaseCommand, locateDatabase, type DatabaseOptions } from '../database-command.js';
import { CliError, EXIT } from '../exit.js';
import { count, percent, plural } from '../output/format.js';
import { ProgressLine, QUIET_MS } from '../output/progress-line.js';
import type { Terminal } from '../output/terminal.js';
import { toCliError } from '../plain-errors.js';

export function checkDataCommand(terminal: Terminal): Command {
  return databaseCommand('check-data', "check all of a node's database, also while the node runs")
    .description(
      'Reads each block in the database of a node, and checks that its entries fit its header and its header fits the\n' +
        'chain. It names each block that is wrong, and changes nothing. Exit code 0 means that all is right.',
    )
    .option('--json', 'print the outcome as JSON')
    .addHelpText('after', '\nExamples:\n  minichain check-data --config config/node1.toml')
    .action(async (options: DatabaseOptions & { json?: boolean }) => {
      const { dataDir } = locateDatabase(options, terminal);
      const { checkData } = await import('../../node/maintenance/check-data.js');
      const line = new ProgressLine(terminal, QUIET_MS);
      const onProgress = (done: number, total: number): void =>
        line.show(`check-data: ${percent(done / total)}, ${count(done)} of ${count(total)} blocks`);
      try {
        const { blocks, damaged } = await line.during(checkData(dataDir, onProgress));
        const found = damaged.map(({ node, message }) => ({ index: node.height, hash: node.hash, problem: message }));
        const text =
          found.length === 0
            ? [`All ${count(blocks)} blocks in ${dataDir} are right.`]
            : found.map(({ problem }) => problem);
        terminal.stdout.write(
          `${options.json ? JSON.stringify({ dataDir, blocks, damaged: found }) : text.join('\n')}\n`,
        );
        if (found.length === 0) return;
        throw new CliError(
          `${plural(found.length, 'block')} of ${count(blocks)} damaged. Restart the node: it fetches a damaged block from its ` +
            'peers once somebody asks for it. Or stop it and run `minichain reindex`, which keeps only what is right',
          EXIT.failed,
        );
      } catch (error) {
        throw toCliError(error);
      }
    });
}
