import { pino } from 'pino';
import { expect, it } from 'vitest';
import { formatters } from './logger.js';

it.each(['level', 'time', 'pid', 'hostname', 'name', 'msg'])(
  'renames a field called %s so that it does not shadow the built-in field',
  (name) => {
    const lines: string[] = [];
    const log = pino({ name: 'node', formatters }, { write: (line) => void lines.push(line) });
    log.child({ module: 'chain' }).info({ [name]: 'another', height: 7 }, 'Block refused');
    expect(lines[0]!.split(`"${name}":`)).toHaveLength(2);
    expect(JSON.parse(lines[0]!)).toMatchObject({
      [`fact_${name}`]: 'another',
      height: 7,
      level: 30,
      msg: 'Block refused',
    });
  },
);
