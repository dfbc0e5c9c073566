import { pino } from 'pino';
import { expect, it } from 'vitest';
import { DatabaseBusyError, DatabaseDamagedError } from '../../storage/storage-errors.js';
import { formatters, readableLogger, type Logger, type LoggerOptions } from './logger.js';
import { READABLE_DETAILS, READABLE_LEVEL, shortHashes } from './readable-log.js';

/** Returns the lines that `act` logs, without their times. */
function shown(act: (log: Logger) => void, level: LoggerOptions['logLevel'] = 'info'): string[] {
  let text = '';
  act(readableLogger(level, { write: (line) => void (text += line) }, false).child({ node: 'a', module: 'peers' }));
  return text
    .split('\n')
    .slice(0, -1)
    .map((line) => line.replace(/^\d\d:\d\d:\d\d(\.\d{3})? /, ''));
}

const labLine = (log: Logger): void => log.warn({ change: 'heal', [READABLE_LEVEL]: 'info' }, 'Lab: healed');

it('shows an ordinary event as its sentence', () => {
  expect(shown((log) => log.info({ key: 'ab' }, 'Connected'))).toEqual(['Connected']);
});

it('adds to a warning only the fields that its sentence lacks', () => {
  const lines = shown((log) => log.warn({ peer: 'b', height: 12, depth: 1, detail: 'why' }, 'b refused 12'));
  expect(lines).toEqual(['WARN b refused 12 depth=1 detail="why"']);
});

it('shows the module and every field at the level debug', () => {
  expect(shown((log) => log.info({ peer: 'b' }, 'Met b'), 'debug')).toEqual(['[peers] Met b peer="b"']);
});

it('shows the code and the stack of an error', () => {
  const err = Object.assign(new Error('no disk'), { code: 'EIO' });
  const lines = shown((log) => log.error({ err }, 'Failed'));
  expect(lines.slice(0, 3)).toEqual(['ERROR Failed code="EIO"', '    Error: no disk', expect.stringMatching(/^ +at /)]);
});

it.each([new DatabaseBusyError('node.db'), new DatabaseDamagedError('node.db', 'a page is torn')])(
  'shows the stack of a $name only at the level debug',
  (err) => {
    expect(shown((log) => log.error({ err, retryMs: 5 }, 'Failed'))).toEqual([
      `ERROR Failed: ${err.message} retryMs=5`,
    ]);
    expect(shown((log) => log.error({ err }, `Failed: ${err.message}`))).toEqual([`ERROR Failed: ${err.message}`]);
    expect(shown((log) => log.error({ err }, 'Failed'), 'debug')).toContainEqual(expect.stringMatching(/^ +at /));
  },
);

it('shows details below the message, instead of the fields', () => {
  const details = [shortHashes(`Two ${'ab'.repeat(32)}`)];
  expect(shown((log) => log.warn({ host: 'h', [READABLE_DETAILS]: details }, 'One'))).toEqual([
    'WARN One',
    'WARN Two abababababab',
  ]);
  expect(shown((log) => log.warn({ host: 'h', [READABLE_DETAILS]: [] }, 'One'))).toEqual(['WARN One']);
});

it('shows and filters a line by its readable level', () => {
  expect(shown(labLine)).toEqual(['Lab: healed']);
  expect(shown(labLine, 'warn')).toEqual([]);
});

it('shows the reason for a fatal stop even at the level silent', () => {
  expect(shown((log) => log.child({}, { level: 'fatal' }).fatal('Disk'), 'silent')).toEqual(['FATAL Disk']);
});

it('leaves the level and the fields of the JSON format alone', () => {
  const lines: unknown[] = [];
  labLine(pino({ formatters, base: null, timestamp: false }, { write: (line) => void lines.push(JSON.parse(line)) }));
  expect(lines).toEqual([{ level: 40, change: 'heal', msg: 'Lab: healed' }]);
});

it('lets no text control the terminal or begin a line', () => {
  const text = 'a\u001b[2J\u009b\u202e\r\nWARN forged';
  const lines = shown((log) => {
    log.info(text);
    log.info({ [READABLE_DETAILS]: [text] }, 'plain');
    log.error({ [text]: text, err: new Error(text) }, 'plain');
  });
  expect(lines.join('')).not.toMatch(/[\p{Cc}\p{Cf}]/u);
  expect(lines.filter((line) => !line.startsWith('    '))).toHaveLength(4);
});
