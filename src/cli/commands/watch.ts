import type { Command } from 'commander';
import type { FeedEvent } from '../../client/answers.js';
import { urlCommand, type ClientOptions } from '../kit/ask/client-command.js';
import { CliError } from '../kit/exit.js';
import { padEnd } from '../kit/output/cells.js';
import { moment, nodeName } from '../kit/output/format.js';
import { describeEvent } from '../live/describe-event.js';
import { followEvents } from '../live/event-stream.js';
import { lettersOf } from '../live/letters.js';
import { LiveScreen } from '../live/live-screen.js';
import { NetworkView } from '../live/network-view.js';
import { NodeFeed } from '../live/node-feed.js';
import { noPaint, paintWithColours } from '../live/paint.js';
import { Redraw } from '../live/redraw.js';
import { renderNetwork } from '../live/render-network.js';
import { untilStopped } from '../kit/until-stopped.js';
import { isBareName, watchedNodes, type WatchedNode } from '../live/watched-nodes.js';
import { hasColours, type Terminal } from '../kit/output/terminal.js';
import { checkUnused } from '../kit/unused-input.js';

const NAME_CELLS = 10;

interface WatchOptions extends Omit<ClientOptions, 'node'> {
  readonly node?: readonly string[];
  readonly plain?: boolean;
}

export function watchCommand(terminal: Terminal): Command {
  return urlCommand('watch', 'show the live activity of one or more nodes, until q or Ctrl-C')
    .description(
      'Shows the live activity of nodes: agreement, tips, peers, mempools, recent blocks and forks. It watches the node at\n' +
        '--url and all nodes of its lab, or exactly the nodes named with --node. If the output is not a terminal,\n' +
        'it prints one line per event. It runs until q or Ctrl-C, even while nodes are down.',
    )
    .option('--node <url...>', 'watch these nodes only: addresses, or ids of nodes in the lab')
    .option('--plain', 'print one line per event, even on a terminal')
    .option('--json', 'print one line of JSON per event')
    .addHelpText(
      'after',
      '\nExamples:\n  minichain watch\n  minichain watch --node localhost:8091 --node node7.example:8091\n' +
        '  minichain watch --plain | tee events.log\n  minichain watch --json | jq -c \'select(.type == "tip")\'',
    )
    .action(async ({ node: named = [], ...options }: WatchOptions, command: Command) => {
      if (named.length > 0 && !named.some(isBareName)) checkUnused(command, ['--url'], 'with --node');
      const nodes = await watchedNodes(named, options, terminal);
      const isLive =
        terminal.stdout.isTTY === true && !options.plain && !options.json && terminal.env['TERM'] !== 'dumb';
      await untilStopped((signal, stop) =>
        isLive ? watchLive(nodes, terminal, signal, stop) : watchLines(nodes, options, terminal, signal),
      );
    });
}

async function watchLive(
  nodes: readonly WatchedNode[],
  terminal: Terminal,
  signal: AbortSignal,
  stop: () => void,
): Promise<void> {
  const view = new NetworkView(nodes.map(({ client: { url }, name }) => ({ url, name })));
  const paint = hasColours(terminal.stdout, terminal.env) ? paintWithColours : noPaint;
  const screen = new LiveScreen(terminal, { stop, redraw: () => redraw.now() });
  const redraw: Redraw = new Redraw(() =>
    screen.draw(renderNetwork(view, lettersOf(view), { ...screen.size, nowMs: Date.now(), paint })),
  );
  const changed = (change: () => void): void => {
    change();
    redraw.changed();
  };
  const follow = ({ client }: WatchedNode): Promise<CliError | undefined> => {
    const { url } = client;
    const feed = new NodeFeed(client, {
      snapshot: (figures, forks) => changed(() => view.snapshot(url, figures, forks, Date.now())),
      event: (event) => changed(() => view.event(url, event)),
      figures: (figures) => changed(() => view.figures(url, figures, Date.now())),
      forks: (forks) => changed(() => view.blocks.addForks(forks)),
      lost: (reason) => changed(() => view.lost(url, reason, Date.now())),
      found: () => changed(() => view.found(url, Date.now())),
    });
    return refusalOf(feed.run(signal), (reason) => changed(() => view.lost(url, reason, Date.now())));
  };
  screen.open();
  try {
    redraw.now();
    checkAnyAccepted(await Promise.all(nodes.map(follow)));
  } finally {
    redraw.end();
    screen.close();
  }
}

async function watchLines(
  nodes: readonly WatchedNode[],
  { json = false }: WatchOptions,
  { stdout }: Terminal,
  signal: AbortSignal,
): Promise<void> {
  const refusals = await Promise.all(
    nodes.map(async ({ client, name }) => {
      const { url } = client;
      let node: string | null = null;
      const learn = async (): Promise<void> => {
        node ??= await client.ask('GET /status', {}).then(
          ({ body }) => body.nodeId,
          () => null,
        );
      };
      const printLine = (atMs: number, text: string): void => {
        const who = padEnd(nodeName(node ?? name), NAME_CELLS);
        stdout.write(`${moment(new Date(atMs).toISOString())}  ${who}  ${text}\n`);
      };
      const link = (state: 'up' | 'down', reason: string | null): void => {
        const atMs = Date.now();
        if (json) stdout.write(`${JSON.stringify({ node, url, type: 'link', atMs, state, reason })}\n`);
        else printLine(atMs, state === 'up' ? 'responding' : `not responding: ${reason}`);
      };
      await learn();
      const following = followEvents(
        client,
        {
          opened: () => (node === null ? void learn().then(() => link('up', null)) : link('up', null)),
          event: (event: FeedEvent, id) => {
            if (json) stdout.write(`${JSON.stringify({ node, url, id, ...event })}\n`);
            else printLine(event.atMs, describeEvent(event));
          },
          lost: (reason) => link('down', reason),
        },
        signal,
      );
      return refusalOf(following, (reason) => link('down', reason));
    }),
  );
  checkAnyAccepted(refusals);
}

/** Reports and returns a node's refusal of the token, so that the other nodes are still watched. */
async function refusalOf(following: Promise<void>, report: (reason: string) => void): Promise<CliError | undefined> {
  try {
    await following;
    return undefined;
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    report(error.message);
    return error;
  }
}

function checkAnyAccepted(refusals: readonly (CliError | undefined)[]): void {
  if (!refusals.includes(undefined)) throw refusals[0];
}
