// Parsers for the values in untrusted JSON. Each throws ProofError `format`, which names the field.
import { isHash, type Hash } from '../../codec.js';
import { ProofError } from '../proof-error.js';

export type Parser<T> = (value: unknown, name: string) => T;

export const integer: Parser<number> = (value, name) => {
  if (Number.isSafeInteger(value) && (value as number) >= 0) return value as number;
  throw wrong(name, 'must be a whole number from 0 up');
};

export const string: Parser<string> = (value, name) => {
  if (typeof value === 'string') return value;
  throw wrong(name, 'must be a string');
};

export const hash: Parser<Hash> = (value, name) => {
  if (typeof value === 'string' && isHash(value)) return value;
  throw wrong(name, 'must be a hash: 64 hex digits in lower case');
};

export function constant<const T extends string | number | boolean>(expected: T): Parser<T> {
  return (value, name) => {
    if (value === expected) return expected;
    throw wrong(name, `must be ${JSON.stringify(expected)}`);
  };
}

/** @param bytes the required length in bytes; any length if omitted. */
export function hex(bytes?: number): Parser<string> {
  return (value, name) => {
    const isHex = typeof value === 'string' && value.length % 2 === 0 && /^[0-9a-f]*$/.test(value);
    if (isHex && (bytes === undefined || value.length === bytes * 2)) return value;
    throw wrong(name, `must be ${bytes === undefined ? 'bytes' : `${bytes} bytes`} as hex digits in lower case`);
  };
}

export function list<T>(item: Parser<T>): Parser<readonly T[]> {
  return (value, name) => {
    if (!Array.isArray(value)) throw wrong(name, 'must be a list');
    return value.map((each, index) => item(each, `${name}[${index}]`));
  };
}

/** Accepts an object with any fields. */
export const fieldsOf: Parser<Readonly<Record<string, unknown>>> = (value, name) => {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw wrong(name, 'must be a JSON object');
  return value as Record<string, unknown>;
};

export function object<T extends object>(fields: { readonly [K in keyof T]: Parser<T[K]> }): Parser<T> {
  return (given, name) => {
    const value = fieldsOf(given, name);
    const unknown = Object.keys(value).find((key) => !Object.hasOwn(fields, key));
    if (unknown !== undefined) throw wrong(name, `has an unknown field ${JSON.stringify(unknown.slice(0, 40))}`);
    const parsed = Object.entries<Parser<unknown>>(fields).map(([key, parse]) => {
      const path = name === 'the proof' ? key : `${name}.${key}`;
      if (!Object.hasOwn(value, key)) throw wrong(path, 'is missing');
      return [key, parse(value[key], path)];
    });
    return Object.fromEntries(parsed) as T;
  };
}

function wrong(name: string, what: string): ProofError {
  return new ProofError('format', `${name} ${what}`);
}
