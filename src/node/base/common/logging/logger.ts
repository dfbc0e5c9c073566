import { isatty } from 'node:tty';
import type { LoggerService } from '@nestjs/common';
import { pino, type Logger as PinoLogger } from 'pino';
import { LineSink } from '../../../../common/process/line-sink.js';
import { hasColours } from '../../../../common/process/terminal-text.js';
import { EXPLANATION, READABLE_DETAILS, READABLE_LEVEL, readableLines, type LogRecord } from './readable-log.js';

/**
 * A node's structured log. Each module creates a child logger with its own `module` field. The readable format
 * hides the fields of an info line, so its message must say what a reader needs.
 */
export type Logger = PinoLogger;

export interface LoggerOptions {
  readonly logLevel: 'debug' | 'info' | 'warn' | 'error' | 'silent';
  /** `pretty` is for humans, and `json` (one object per line) is for programs. */
  readonly logFormat: 'pretty' | 'json';
}

export interface LogOutput {
  /** Total number of lines that were dropped because they could not be written. */
  readonly linesDropped: number;
}

const STDOUT = 1;

/**
 * Fields that pino adds to every line. JSON parsers keep the last duplicate key, so our own fields must not use these
 * names.
 */
const OWN_FIELDS = ['level', 'time', 'pid', 'hostname', 'name', 'msg'];
export const formatters = {
  log(facts: Record<string, unknown>): Record<string, unknown> {
    if (!OWN_FIELDS.some((name) => name in facts)) return facts;
    const entries = Object.entries(facts);
    return Object.fromEntries(entries.map(([name, fact]) => [OWN_FIELDS.includes(name) ? `fact_${name}` : name, fact]));
  },
};

/**
 * Creates a logger that writes to standard output without ever blocking the node (see LineSink). The log contains no
 * secrets, because no module logs its configuration or a request's headers.
 */
export function createLogger({ logLevel, logFormat }: LoggerOptions): { logger: Logger; output: LineSink } {
  const output = new LineSink(STDOUT, ({ count, reason }) => {
    const lines = `${count} log ${count === 1 ? 'line was' : 'lines were'}`;
    logger.warn({ module: 'log', count, reason }, `${lines} dropped: standard output did not accept them (${reason})`);
  });
  const logger =
    logFormat === 'json'
      ? jsonLogger(logLevel, output)
      : readableLogger(logLevel, output, hasColours({ isTTY: isatty(STDOUT) }, process.env));
  return { logger, output };
}

function jsonLogger(level: string, output: LineSink): Logger {
  return pino({ level, formatters, timestamp: pino.stdTimeFunctions.isoTime }, output);
}

export function readableLogger(
  logLevel: LoggerOptions['logLevel'],
  output: Pick<LineSink, 'write'>,
  isColoured: boolean,
): Logger {
  return pino(
    {
      level: logLevel,
      base: null,
      formatters: {
        level: (level) => ({ level }),
        log: (facts) => ({
          ...formatters.log(facts),
          readableLevel: Reflect.get(facts, READABLE_LEVEL),
          readableDetails: Reflect.get(facts, READABLE_DETAILS),
          explanation: facts['err'] instanceof Error ? Reflect.get(facts['err'], EXPLANATION) : undefined,
        }),
      },
    },
    {
      write(line) {
        const text = readableLines(JSON.parse(line) as LogRecord, { logLevel, isColoured });
        if (text !== '') output.write(text);
      },
    },
  );
}

/** Routes NestJS's log output through our logger. NestJS's start-up messages are logged at debug level. */
export function nestLogger(logger: Logger): LoggerService {
  const log = logger.child({ module: 'nest' });
  return {
    log: (message: unknown) => log.debug(String(message)),
    error: (message: unknown, ...rest: unknown[]) => {
      // An error that prevents start-up is also thrown, and the code that started the node reports it. Log it only at
      // debug level here, so that it does not appear twice.
      const level = rest.at(-1) === 'ExceptionHandler' ? 'debug' : 'error';
      log[level]({ detail: rest.map(String) }, String(message));
    },
    warn: (message: unknown) => log.warn(String(message)),
    debug: (message: unknown) => log.debug(String(message)),
    verbose: (message: unknown) => log.trace(String(message)),
  };
}
