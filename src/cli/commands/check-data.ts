import type { Command } from 'commander';
import { databaseCommand, locateDatabase, type DatabaseOptions } from '../database-command.js';
import { CliError, EXIT } from '../exit.js';
import { count, percent, plural } from '../output/format.js';
import { ProgressLine, QUIET_MS } from '../output/progress-line.js';
import type { Terminal } from '../output/terminal.js';
import { toCliError } from '../plain-errors.js';

export function checkDataCommand(terminal: Terminal): Command {
  return databaseCommand('check-data', "check a node's whole database, even while the node runs")
    .description(
      "Reads every block in a node's database, and checks that its entries match its header and that its header matches the\n" +
        'chain. Lists each corrupt block and changes nothing. Exit code 0 means that all blocks are valid.',
    )
    .option('--json', 'print the result as JSON')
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
            ? [`All ${count(blocks)} blocks in ${dataDir} are valid.`]
            : found.map(({ problem }) => problem);
        terminal.stdout.write(
          `${options.json ? JSON.stringify({ dataDir, blocks, damaged: found }) : text.join('\n')}\n`,
        );
        if (found.length === 0) return;
        throw new CliError(
          `${plural(found.length, 'block')} of ${count(blocks)} corrupt. Restart the node: it fetches a corrupt block from its ` +
            'peers when the block is next requested. Or stop it and run `minichain reindex`, which keeps only valid data',
          EXIT.failed,
        );
      } catch (error) {
        throw toCliError(error);
      }
    });
}
