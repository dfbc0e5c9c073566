import { z } from 'zod';
import { MIN_RETARGET_SECONDS } from '../../consensus/params.js';
import { ConfigError } from '../../node/base/config/node-config.js';
import { parseDocument } from '../../node/base/config/read-settings.js';
import { SECTIONS } from '../../node/base/config/schema.js';
import { isName } from '../../node/base/config/node-id.js';
import { isTable, shown } from '../../node/base/config/shown.js';
import { plainText } from '../../consensus/proofs/plain-text.js';
import type { Terminal } from '../../cli/kit/output/terminal.js';
import { paymentName, readKeys, suggest, type Problem } from './kinds.js';
import { TomlLines, type Path } from './toml-lines.js';
import { VERBS, type StepAction } from './verbs.js';

/** The number of nodes is limited because each is a process that needs 100 MiB. */
const MAX_NODES = 20;
const MAX_STEPS = 1_000;
const NODES = `must be a whole number from 1 to ${MAX_NODES}, or a list of up to ${MAX_NODES} names`;
const EXAMPLE = '{ post = "Hello", on = "node-1" }';

export interface Step extends StepAction {
  readonly line: number;
  readonly verb: string;
}

/** A scripted story about the nodes of a network. */
export interface Scenario {
  readonly source: string;
  readonly title: string;
  readonly nodeIds: readonly string[];
  /** The nodes that run before the first step. */
  readonly first: readonly string[];
  /** The network parameters, as environment variables. */
  readonly settings: Terminal['env'];
  readonly steps: readonly Step[];
}

const { difficulty, retargetInterval, targetSpacingSeconds } = SECTIONS.blockchain;

const numbered = (value: unknown): unknown =>
  Number.isInteger(value) && Number(value) >= 1 && Number(value) <= MAX_NODES
    ? Array.from({ length: Number(value) }, (_, i) => `node-${i + 1}`)
    : value;

const HEAD = {
  title: z.string({ error: 'must be a string' }).min(1, { error: 'must be a string' }),
  nodes: z
    .preprocess(
      numbered,
      z
        .array(z.string({ error: NODES }), { error: NODES })
        .min(1, { error: NODES })
        .max(MAX_NODES, { error: NODES }),
    )
    .refine((names) => names.every(isName), { error: 'a name has 1 to 64 characters of A-Z a-z 0-9 . _ -' })
    .refine((names) => new Set(names).size === names.length, { error: 'two nodes have the same name' })
    .prefault(3),
  difficulty: difficulty.schema.default(4),
  retarget_interval: retargetInterval.schema.default(0),
  target_spacing_seconds: targetSpacingSeconds.schema.default(10),
  coins: z.boolean({ error: 'must be true or false' }).default(false),
  steps: z
    .array(z.unknown(), { error: `must be a list of steps such as ${EXAMPLE}` })
    .min(1, { error: `must have a step such as ${EXAMPLE}` })
    .max(MAX_STEPS, { error: `must have at most ${MAX_STEPS} steps` }),
};

/**
 * Parses a scenario and validates everything that can be checked before it is played.
 * @throws ConfigError that lists every error with its line.
 */
export function readScenario(file: Uint8Array, source: string): Scenario {
  const toml = decode(file, source);
  const document = parseDocument(toml, source);
  if (typeof document === 'string') throw new ConfigError([document]);
  const lines = linesOf(toml, source);
  const say = (path: Path, { key, text }: Problem): string => {
    const at = lines.lineOf(key === undefined ? path : [...path, key]);
    return `${source}:${at}: ${key === undefined ? '' : `${key}: `}${text}`;
  };
  const head = readKeys(document, HEAD);
  if ('problems' in head) throw new ConfigError(head.problems.map((problem) => say([], problem)));
  const { title, nodes: nodeIds, steps, ...network } = head.values;
  const problems: string[] = [];
  const period = network.retarget_interval * network.target_spacing_seconds;
  if (period > 0 && period < MIN_RETARGET_SECONDS) {
    const text = `times target_spacing_seconds must be at least ${MIN_RETARGET_SECONDS} seconds, is ${period}`;
    problems.push(say([], { key: 'retarget_interval', text }));
  }
  const first = startedFirst(nodeIds, steps);
  const up = new Set(first);
  const read: Step[] = [];
  const payments = new Set<string>();
  let cheater: string | undefined;
  for (const [i, raw] of steps.entries()) {
    const path = ['steps', i];
    const running = nodeIds.filter((nodeId) => up.has(nodeId));
    const step = readStep(raw, { all: nodeIds, up: running, cheater, hasCoins: network.coins, payments });
    if ('problems' in step) problems.push(...step.problems.map((problem) => say(path, problem)));
    else read.push({ ...step, line: lines.lineOf(path) });
    for (const nodeId of namedBy(raw, 'kill')) up.delete(nodeId);
    for (const nodeId of namedBy(raw, 'start')) up.add(nodeId);
    if (isTable(raw) && 'cheat' in raw) cheater = namedBy(raw, 'on')[0] ?? running[0];
    if (isTable(raw) && 'pay' in raw) payments.add(paymentName(namedBy(raw, 'from').join(), namedBy(raw, 'to').join()));
  }
  if (problems.length > 0) throw new ConfigError(problems);
  const settings = {
    MINICHAIN_BLOCKCHAIN_DIFFICULTY: String(network.difficulty),
    MINICHAIN_BLOCKCHAIN_RETARGET_INTERVAL: String(network.retarget_interval),
    MINICHAIN_BLOCKCHAIN_TARGET_SPACING_SECONDS: String(network.target_spacing_seconds),
    ...(network.coins && { MINICHAIN_COINS_ENABLED: 'true' }),
  };
  return { source, title, nodeIds, first, settings, steps: read };
}

function linesOf(toml: string, source: string): TomlLines {
  try {
    return new TomlLines(toml);
  } catch (error) {
    // The parser overflows the stack on a value of more than about 100,000 characters.
    if (error instanceof RangeError) throw new ConfigError([`${source}: has a value that is too long: shorten it`]);
    throw error;
  }
}

function decode(file: Uint8Array, source: string): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(plainText(file));
  } catch {
    throw new ConfigError([`${source}: is not UTF-8 text: save it as UTF-8`]);
  }
}

function readStep(
  raw: unknown,
  cast: Parameters<(typeof VERBS)[string]>[1],
): (StepAction & { readonly verb: string }) | { readonly problems: readonly Problem[] } {
  if (!isTable(raw))
    return { problems: [{ key: undefined, text: `a step is written as ${EXAMPLE}, got ${shown(raw)}` }] };
  const keys = Object.keys(raw);
  const known = Object.keys(VERBS);
  const [verb, second] = keys.filter((key) => known.includes(key));
  if (verb === undefined) {
    const [key] = keys;
    return { problems: [{ key, text: `there is no such step${suggest(key ?? '', known)}` }] };
  }
  if (second !== undefined) {
    return { problems: [{ key: second, text: `is a step of its own: write { ${verb} = ... }, { ${second} = ... }` }] };
  }
  const read = VERBS[verb]!(raw, cast);
  return 'problems' in read ? read : { ...read.action, verb };
}

/**
 * Returns the nodes that run from the beginning, which are all nodes except the late joiners. A node is a late joiner
 * if a `start` step names it before any `kill` step does.
 */
function startedFirst(nodeIds: readonly string[], steps: readonly unknown[]): string[] {
  const later = new Set<string>();
  const killed = new Set<string>();
  for (const step of steps) {
    for (const nodeId of namedBy(step, 'start')) if (!killed.has(nodeId)) later.add(nodeId);
    for (const nodeId of namedBy(step, 'kill')) killed.add(nodeId);
  }
  return nodeIds.filter((nodeId) => !later.has(nodeId));
}

/** Returns the names that an unvalidated step gives for this key. */
function namedBy(step: unknown, key: 'kill' | 'start' | 'on' | 'from' | 'to'): string[] {
  const value = isTable(step) ? step[key] : undefined;
  return [value].flat().filter((name) => typeof name === 'string');
}
