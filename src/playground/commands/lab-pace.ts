import type { Command } from 'commander';
import '../../common/english.js';
import { describePace } from '../../common/chain-words/block-times.js';
import { clientCommand, print, wholeNumberArgument, type ClientOptions } from '../../cli/kit/ask/client-command.js';
import { reachNode } from '../../cli/kit/ask/reach-node.js';
import { duration, wrapped } from '../../cli/kit/output/format.js';
import { paceChart } from './pace-chart.js';
import { widthOf, type Terminal } from '../../cli/kit/output/terminal.js';

const MAX_BLOCKS = 10_000;

interface PaceOptions extends ClientOptions {
  readonly blocks?: number;
}

export function labPaceCommand(terminal: Terminal): Command {
  const command = clientCommand('pace', 'draw the time between the newest blocks, and how hard each was to find')
    .option(
      '--blocks <n>',
      'the number of blocks (default: 50); a narrow terminal shows fewer',
      wholeNumberArgument(1, MAX_BLOCKS),
    )
    .addHelpText(
      'after',
      '\n● is a block, and its height shows how long it took; ▲ is off the chart.\n\nExample:\n  minichain lab pace --blocks 30',
    );
  return command.action(async () => {
    const { blocks, ...options } = command.optsWithGlobals<PaceOptions>();
    const answer = await reachNode(options, terminal, (client, limits) =>
      client.ask('GET /chain/pace', { query: { blocks } }, limits),
    );
    const width = widthOf(terminal.stdout);
    print(
      terminal,
      options,
      answer,
      (pace) => `${paceChart(pace, width)}${wrapped(describePace(pace, duration), width)}`,
    );
  });
}
