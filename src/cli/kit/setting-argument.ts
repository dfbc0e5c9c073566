import { InvalidArgumentError } from 'commander';
import { readPastedNumber } from '../../common/text/pasted.js';
import type { Field } from '../../node/base/config/field.js';

/** Returns a parser for a flag that corresponds to a numeric setting. The parser enforces that setting's range. */
export function settingArgument({ schema }: Field<number>): (text: string) => number {
  return (text) => {
    const result = schema.safeParse(readPastedNumber(text));
    if (result.success) return result.data;
    throw new InvalidArgumentError(`It ${result.error.issues[0]!.message}.`);
  };
}
