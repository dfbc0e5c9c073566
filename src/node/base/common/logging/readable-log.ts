import { colour, printable } from '../../../../common/process/terminal-text.js';

type ShownLevel = 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'fatal';

// These keys among a line's fields affect only the readable format. They are symbols, so JSON never contains them.

/** The level at which the readable format shows the line, if that is lower than its level in JSON. */
export const READABLE_LEVEL = Symbol('readable level');

/** Lines that the readable format shows below the message, instead of the fields. An empty list only hides the fields. */
export const READABLE_DETAILS = Symbol('readable details');

/**
 * The key under which an expected error, such as damage on the disk, explains itself in a sentence. The readable format
 * shows that sentence instead of a stack trace, which would suggest a bug.
 */
export const EXPLANATION = Symbol('explanation');

/** Keeps enough of each hash in `text` to tell the blocks of a fork apart. */
export function shortHashes(text: string): string {
  return text.replace(/\b[0-9a-f]{64}\b/g, (hash) => hash.slice(0, 12));
}

/** A line as pino serialises it. */
export interface LogRecord {
  readonly level: ShownLevel;
  readonly time: number;
  readonly msg?: string;
  readonly module?: string;
  readonly readableLevel?: ShownLevel;
  readonly readableDetails?: readonly string[];
  /** The EXPLANATION of `err`. */
  readonly explanation?: string;
  readonly err?: { readonly message?: unknown; readonly stack?: unknown } | null;
  readonly [field: string]: unknown;
}

interface ReadableOptions {
  /** The lowest level that is shown. */
  readonly logLevel: ShownLevel | 'silent';
  readonly isColoured: boolean;
}

const COLOURS = { trace: 'gray', debug: 'gray', warn: 'yellow', error: 'red', fatal: 'red' } as const;
const LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'];
/** Hides the parts of an error that its stack trace already shows. */
const IN_STACK = { err: undefined, type: undefined, message: undefined, stack: undefined };

/**
 * Formats a line for people. An ordinary event is the time and a sentence. A warning or an error adds the fields that
 * its sentence lacks, and the level `debug` shows everything. Returns '' for a line that is not shown.
 */
export function readableLines(record: LogRecord, { logLevel, isColoured }: ReadableOptions): string {
  const isDebugging = logLevel === 'debug';
  const { explanation: _explanation, ...line } = isDebugging ? record : withoutStack(record);
  const { level: loggedLevel, time, msg = '', module, node: _node, readableLevel, readableDetails, ...fields } = line;
  const level = readableLevel ?? loggedLevel;
  if (level !== loggedLevel && LEVELS.indexOf(level) < LEVELS.indexOf(logLevel)) return '';
  const paint = (name: 'gray' | 'yellow' | 'red', text: string): string => (isColoured ? colour(name, text) : text);

  const stack = typeof fields.err?.stack === 'string' ? fields.err.stack.split('\n') : [];
  const facts = stack.length === 0 ? fields : { ...fields, ...fields.err, ...IN_STACK };
  const isTrouble = level !== 'info' && readableDetails === undefined;
  const shown = Object.entries(facts)
    .filter(([, value]) => value !== undefined && (isDebugging || (isTrouble && !mentions(msg, value))))
    .map(([name, value]) => ` ${name}=${JSON.stringify(value)}`);

  const date = new Date(time);
  const clock = date.toTimeString().slice(0, 8) + (isDebugging ? date.toISOString().slice(19, 23) : '');
  const label = level === 'info' ? '' : `${paint(COLOURS[level], level.toUpperCase())} `;
  const start = `${paint('gray', clock)} ${label}${isDebugging && module !== undefined ? `[${module}] ` : ''}`;
  const lines = [msg, ...(readableDetails ?? [])].map((sentence) => start + printable(sentence));
  const suffix = shown.length === 0 ? '' : paint('gray', printable(shown.join('')));
  return [lines.join('\n') + suffix, ...stack.map((frame) => `    ${printable(frame)}`), ''].join('\n');
}

/** Replaces an error that has an explanation with that explanation. */
function withoutStack(record: LogRecord): LogRecord {
  const { err, ...line } = record;
  const { explanation, msg = '' } = record;
  if (explanation === undefined) return record;
  return { ...line, msg: `${msg.replace(`: ${String(err?.message)}`, '')}: ${explanation}` };
}

function mentions(sentence: string, value: unknown): boolean {
  if (Array.isArray(value)) return value.every((item) => mentions(sentence, item));
  if (typeof value === 'number') return sentence.split(/\W+/).includes(String(value));
  return typeof value === 'string' && sentence.includes(value);
}
