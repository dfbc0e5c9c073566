import type { Command } from 'commander';
import { clientOf, print, type ClientOptions } from '../kit/ask/client-command.js';
import { cutEnd, padEnd } from '../kit/output/cells.js';
import { clockTime } from '../kit/output/format.js';
import type { Answer, NodeClient } from '../kit/ask/node-client.js';
import { widthOf, type Terminal } from '../kit/output/terminal.js';
import { LiveScreen } from './live-screen.js';
import { onChange } from './on-change.js';
import { untilStopped } from '../kit/until-stopped.js';

const PAUSE_MS = 500;
/** Poll interval, because latencies and hash rates change without an event. */
const EVERY_MS = 5_000;

/** A request, and how to format its response. A command shows it once, or repeatedly with --watch. */
export interface Shown<T> {
  readonly ask: (client: NodeClient) => Promise<Answer<T>>;
  readonly show: (body: T, width: number) => string;
}

export interface WatchOptions extends ClientOptions {
  readonly watch?: boolean;
}

export function withWatch(command: Command): Command {
  return command.option('--watch', 'update the output on every change, until q or Ctrl-C');
}

/**
 * Shows a node's response once, or after each change with --watch. On a terminal, --watch redraws the response in
 * place. If the output is not a terminal, it prints the response again.
 */
export async function showAnswer<T>(options: WatchOptions, terminal: Terminal, shown: Shown<T>): Promise<void> {
  const client = clientOf(options, terminal);
  const { stdout } = terminal;
  const first = await shown.ask(client);
  const show = (body: T): string => shown.show(body, widthOf(stdout));
  if (!options.watch) return print(terminal, options, first, show);
  await untilStopped(async (signal, stop) => {
    if (stdout.isTTY === true && !options.json) return watchInPlace(client, terminal, shown, signal, stop);
    let last = '';
    const refresh = async (): Promise<void> => {
      const answer = await shown.ask(client);
      const text = options.json ? `${answer.text.trimEnd()}\n` : show(answer.body);
      if (text !== last) stdout.write(options.json || last === '' ? text : `\n${text}`);
      last = text;
    };
    await onChange({ client, terminal, signal, isRelevant: () => true, refresh, pauseMs: PAUSE_MS });
  });
}

async function watchInPlace<T>(
  client: NodeClient,
  terminal: Terminal,
  { ask, show }: Shown<T>,
  signal: AbortSignal,
  stop: () => void,
): Promise<void> {
  let text = '';
  let problem = '';
  const draw = (): void => {
    const { columns, rows } = screen.size;
    const title = `${padEnd(cutEnd(client.url, columns - 20), columns - 18)}${clockTime(Date.now())}  q quits`;
    screen.draw([cutEnd(title, columns), cutEnd(problem, columns), ...text.split('\n')].slice(0, rows));
  };
  const screen: LiveScreen = new LiveScreen(terminal, { stop, redraw: draw });
  const refresh = async (): Promise<void> => {
    const { body } = await ask(client);
    text = show(body, screen.size.columns);
    problem = '';
    draw();
  };
  // Show errors inside the view, because writing to standard error would garble the display.
  const stderr = {
    write: (line: string | Uint8Array): void => {
      problem = String(line).trim();
      draw();
    },
  };
  screen.open();
  try {
    await onChange({
      client,
      terminal: { stderr },
      signal,
      isRelevant: () => true,
      refresh,
      pauseMs: PAUSE_MS,
      everyMs: EVERY_MS,
    });
  } finally {
    screen.close();
  }
}
