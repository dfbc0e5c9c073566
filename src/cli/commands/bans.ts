import { Command } from 'commander';
import type { BanView, Bans, LiftedBans } from '../../client/answers.js';
import { clientCommand, clientOf, print, type ClientOptions } from '../kit/ask/client-command.js';
import { moment, nodeName, plural, printable, table, wrapped } from '../kit/output/format.js';
import { resolveName } from '../kit/ask/resolve-hash.js';
import { widthOf, type Terminal } from '../kit/output/terminal.js';

/** Wide enough for a key with its type prefix, which takes 69 characters. */
const SUBJECT_WIDTH = 80;
const PROBLEM_WIDTH = 600;

export function bansCommand(terminal: Terminal): Command {
  return clientCommand('bans', 'list the nodes and hosts that are banned for misbehaviour')
    .addHelpText('after', '\nExamples:\n  minichain bans\n  minichain bans remove 203.0.113.7')
    .action(async (options: ClientOptions) => {
      print(terminal, options, await clientOf(options, terminal).ask('GET /peers/bans', {}), (bans) =>
        showBans(bans, widthOf(terminal.stdout)),
      );
    })
    .addCommand(removeCommand(terminal));
}

function removeCommand(terminal: Terminal): Command {
  return clientCommand('remove', 'lift a ban and reset the misbehaviour score')
    .addHelpText('after', '\nExample:\n  minichain bans remove node-7')
    .argument('<subject>', 'node id, host, or a subject as `minichain bans` lists it')
    .action(async (given: string, _options: ClientOptions, command: Command) => {
      // The parent command has the same options as this subcommand, and consumes those that precede the subcommand's
      // name. Merge the options of both commands.
      const options = command.optsWithGlobals<ClientOptions>();
      const client = clientOf(options, terminal);
      const subject = await resolveName(given, async () =>
        (await client.ask('GET /peers/bans', {})).body.bans.flatMap((ban) => [ban.subject, ban.id ?? []].flat()),
      );
      const answer = await client.ask('DELETE /peers/bans/:subject', { params: { subject } });
      print(terminal, options, answer, showLifted);
    });
}

function showBans({ bans, bannedBy = [] }: Bans, width: number): string {
  const rows = bans.map((ban) => [
    shown(ban),
    nodeName(ban.id ?? '-'),
    moment(ban.until),
    printable(ban.code, SUBJECT_WIDTH),
  ]);
  const cuts = { who: 'end', node: 'end', for: 'end' } as const;
  const listed = rows.length > 0 ? table([['who', 'node', 'until', 'for'], ...rows], { width, cuts }) : '';
  const advice = bans.length > 0 ? wrapped('Lift a ban with `minichain bans remove WHO`.', width) : '';
  const others = bannedBy.map(({ address, problem }) =>
    wrapped(`This node is banned by ${printable(address, SUBJECT_WIDTH)}; ${printable(problem, PROBLEM_WIDTH)}`, width),
  );
  return `${listed}${plural(bans.length, 'ban')}\n${advice}${others.join('')}`;
}

function showLifted({ lifted }: LiftedBans): string {
  return lifted.map((ban) => `Ban of ${shown(ban)} lifted\n`).join('');
}

function shown({ subject }: BanView): string {
  return printable(subject, SUBJECT_WIDTH);
}
