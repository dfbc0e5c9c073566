// Runs a learner's program among real nodes, with the terminal as its user.
import { randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { CliError, EXIT } from '../../../cli/kit/exit.js';
import { count, printable, wrapped } from '../../../cli/kit/output/format.js';
import { widthOf, type Terminal } from '../../../cli/kit/output/terminal.js';
import { MAX_DATA_BYTES } from '../../../consensus/data-field.js';
import { createDataTransaction } from '../../../consensus/data-transaction.js';
import { isNodeId } from '../../../node/base/config/node-id.js';
import type { RunRecord } from '../../assignments/solution.js';
import { readLine, writeLine } from '../lines.js';
import type { Event, Output } from '../messages.js';
import { Mistake } from '../mistake.js';
import { startProgram } from '../program.js';
import { Bridge } from './bridge.js';
import { findNetwork, type NetworkOptions } from './find-network.js';

/** Enough for a slow program to check 512 blocks. */
const ANSWER_SECONDS = 60;
const TICK_MS = 500;
const MINING_TICK_MS = 1;
const SHOWN_EVENT_CHARS = 200;
const HELP = 'Type a text to post it, or /mine or /mine 3 to mine. Ctrl-C stops.';

export interface JoinOptions extends NetworkOptions {
  readonly name?: string;
  readonly verbose?: boolean;
}

/**
 * Runs until `signal` is aborted.
 * @throws CliError
 */
export async function joinNetwork(
  command: string,
  options: JoinOptions,
  terminal: Terminal,
  signal: AbortSignal,
): Promise<void> {
  const { stdin, stdout } = terminal;
  const name = nameOf(options, terminal);
  const network = await findNetwork(options, terminal);
  if (network.takenNames.includes(name))
    throw new CliError(`another node is called ${name}: choose a name with --name`, EXIT.usage);

  const print = (line: string): void => void stdout.write(`${line}\n`);
  const say = (text: string): void => void stdout.write(wrapped(printable(text), widthOf(stdout)));
  const record: RunRecord = { hasValidAnswer: false, errorLines: [] };
  const program = startProgram(
    { command, commandOption: '--join', folder: '.', seconds: Infinity, terminal, signal, showsStderr: false },
    record,
    { answerSeconds: ANSWER_SECONDS, onNote: (line) => print(`| ${line}`) },
  );
  let lastInput = '';
  const exchange = async (event: Event): Promise<Output[]> => {
    lastInput = writeLine(event);
    const output = await program.exchange(lastInput);
    const isIdle = event.kind === 'tick' && output === '[]';
    if (options.verbose && !isIdle) print(`in   ${lastInput}\nout  ${printable(output)}`);
    const outputs = readLine(output);
    record.hasValidAnswer = true;
    return outputs;
  };
  const failure = new AbortController();
  const ended = AbortSignal.any([signal, failure.signal]);
  const bridge = new Bridge({ name, network, exchange, say, fail: (error) => failure.abort(error) });

  say(`Your node joins as ${name}, and starts with the address ${network.firstAddress}.`);
  say(HELP);
  try {
    await bridge.start();
    void readKeyboard(createInterface({ input: stdin, signal: ended }), bridge, say);
    await tickUntil(ended, bridge);
  } finally {
    failure.abort();
    await Promise.all([bridge.stop(), program.stop()]);
  }
  if (signal.aborted) return say('Your node has said goodbye to its peers.');
  const error: unknown = failure.signal.reason;
  if (!(error instanceof Mistake)) throw error;
  print(`Event: ${printable(lastInput, SHOWN_EVENT_CHARS)}`);
  for (const [label, text] of error.rows) say(`${label}: ${text}`);
  throw new CliError('your node has stopped: check it with --mark', EXIT.failed);
}

/** @throws CliError */
function nameOf({ name }: JoinOptions, { env }: Terminal): string {
  if (name === undefined) {
    const letters = (env['USER'] || env['USERNAME'] || '').normalize('NFD').replaceAll(/\p{Mark}/gu, '');
    return (
      letters
        .match(/\w[\w.-]*/g)
        ?.join('-')
        .slice(0, 64) ?? 'my-node'
    );
  }
  if (isNodeId(name)) return name;
  throw new CliError('--name must be 1 to 64 characters of A-Z a-z 0-9 . _ -', EXIT.usage);
}

async function tickUntil(ended: AbortSignal, bridge: Bridge): Promise<void> {
  while (!ended.aborted) {
    await bridge.tick();
    await sleep(bridge.blocksToMine > 0 ? MINING_TICK_MS : TICK_MS, undefined, { signal: ended }).catch(() => {});
  }
}

async function readKeyboard(lines: AsyncIterable<string>, bridge: Bridge, say: (text: string) => void): Promise<void> {
  for await (const line of lines) {
    const text = line.trim();
    const mining = /^\/mine(?: +(\d{1,6}))?$/.exec(text);
    if (mining !== null) {
      bridge.blocksToMine = Number(mining[1] ?? 1);
      say(bridge.blocksToMine > 0 ? 'Your node is told to mine. /mine 0 stops that.' : 'Your node stops mining.');
    } else if (text === '' || text.startsWith('/')) {
      say(HELP);
    } else if (Buffer.byteLength(text) > MAX_DATA_BYTES) {
      say(`An entry may have at most ${count(MAX_DATA_BYTES)} bytes.`);
    } else {
      await bridge.post(createDataTransaction(text, Date.now(), randomBytes).bytes);
      say('Your node got the entry.');
    }
  }
}
