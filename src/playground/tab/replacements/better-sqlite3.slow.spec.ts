import { globSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import Original from 'better-sqlite3';
import * as fc from 'fast-check';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { collectGarbage } from '../../../../test/support/collect-garbage.js';
import { loadSqliteWasm } from '../../../../test/support/sqlite-wasm.js';
import Replacement from './better-sqlite3.js';

type Database = Original.Database;
type Open = (source?: string | Buffer) => Database;

const SCHEMA = `
  CREATE TABLE loose (id INTEGER PRIMARY KEY, untyped, whole INTEGER, real REAL, text TEXT, bytes BLOB);
  CREATE TABLE parents (id INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE CHECK (name <> '')) STRICT;
  CREATE TABLE children (parent INTEGER REFERENCES parents (id)) STRICT;
  CREATE TABLE late (parent INTEGER REFERENCES parents (id) DEFERRABLE INITIALLY DEFERRED) STRICT;
  INSERT INTO parents VALUES (1, 'a'), (2, 'b'), (3, 'c');`;

const EDGE_VALUES = [
  [null, undefined],
  [0, -0, 1, 0.5, 2 ** 31, 2 ** 32, Number.MAX_SAFE_INTEGER, 2 ** 63, Infinity, Number.NaN],
  [0n, 2n ** 53n + 1n, 2n ** 63n - 1n, -(2n ** 63n), 2n ** 63n],
  ['', '7', 'a\0b', '\0', '\uD800', 'a\uDC00b', '\uFEFFa', 'é😀'],
  [Buffer.alloc(0), Buffer.of(0), Buffer.of(0xff, 0xc3), Buffer.from('abcdef').subarray(2, 4), Uint8Array.of(1, 2)],
  [true, Symbol('unbindable')],
].flat();

const anyValue = fc.oneof(
  fc.constantFrom<unknown>(...EDGE_VALUES),
  fc.double(),
  fc.maxSafeInteger(),
  fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
  fc.string({ unit: 'binary' }),
  fc.uint8Array(),
);

beforeAll(loadSqliteWasm);

function openerOf(Sqlite: typeof Original | typeof Replacement): Open {
  return (source = ':memory:') => {
    const database = new Sqlite(source) as Database;
    onTestFinished(() => void database.close());
    return database;
  };
}

function outcomeOf(work: () => unknown): unknown {
  try {
    return work();
  } catch (error) {
    const { name, message, code } = error as Error & { code?: string };
    const isSqliteError = error instanceof Original.SqliteError || error instanceof Replacement.SqliteError;
    // Each library has its own name for the savepoint of a nested transaction.
    return { name, message: message.replace(/(?<=^no such savepoint).*/, ''), code, isSqliteError };
  }
}

/** Runs the steps on both libraries, and compares what each step returns or throws. */
function expectSame(stepsOn: (database: Database, open: Open) => (() => unknown)[]): void {
  const [actual, expected] = [Replacement, Original].map((Sqlite) => {
    const open = openerOf(Sqlite);
    return stepsOn(open().exec(SCHEMA), open).map(outcomeOf);
  });
  expect(actual).toStrictEqual(expected);
}

function storeAndRead(database: Database, values: readonly unknown[]): (() => unknown)[] {
  const insert = database.prepare('INSERT INTO loose VALUES (NULL, :value, :value, :value, :value, :value)');
  const inspect = database.prepare('SELECT :value, typeof(:value), hex(:value), :value / 2, CAST(:value AS TEXT)');
  const find = database.prepare('SELECT id FROM loose WHERE untyped = :value OR whole = :value OR text = :value');
  return [
    ...values.flatMap((value) => [
      () => insert.run({ value }),
      () => inspect.raw().get({ value }),
      () => find.pluck().all({ value }),
    ]),
    () => database.prepare('SELECT *, typeof(whole), CAST(whole AS TEXT) FROM loose').all(),
  ];
}

describe('the replacement agrees with better-sqlite3', () => {
  it('on unusual values', () => {
    expectSame((database) => storeAndRead(database, EDGE_VALUES));
  });

  it('on random values', async () => {
    await fc.assert(
      fc.property(fc.array(anyValue), (values) => expectSame((database) => storeAndRead(database, values))),
      { numRuns: 40 },
    );
  });

  it('on a value that makes the WebAssembly memory grow, and on the rows read before', () => {
    const large = Buffer.alloc(20_000_000, 'minichain');
    expectSame((database) => {
      const echo = database.prepare<[Buffer], Buffer>('SELECT ?').pluck();
      const earlier = echo.get(Buffer.of(1, 2, 3));
      return [() => echo.get(large)?.equals(large), () => earlier];
    });
  });

  it('on the ways to pass parameters', () => {
    expectSame((database) => {
      const positional = database.prepare('SELECT ? AS a, ? AS b');
      const mixed = database.prepare('SELECT :a AS a, ? AS b, @c AS c, $d AS d, :a AS again');
      return [
        ...[[1, 2], [[1, 2]], [[1], 2], [], [1], [1, 2, 3], [1, 2, {}]].map(
          (values) => () => positional.get(...values),
        ),
        () => mixed.get({ a: 1, c: 3, d: undefined, unused: 5 }, 2),
        () => mixed.get(Buffer.of(2), { a: 1, c: 3, d: 4 }),
        () => mixed.get({ a: 1, d: 4 }, 2),
      ];
    });
  });

  it('on the shapes of rows, and on a statement that is reused after a partial read', () => {
    expectSame((database) => {
      const select = database.prepare('SELECT id, name FROM parents WHERE id > ?');
      const reads = [
        () => select.get(0),
        () => select.get(3),
        () => select.all(1),
        () => select.all(3),
        () => [...select.iterate(0)],
        () => Iterator.from(select.iterate(0)).take(1).toArray(),
      ];
      const shapes = [() => select, () => select.pluck(), () => select.raw(), () => select.raw(false)];
      return [
        ...shapes.flatMap((shape) => [() => shape() === select, ...reads]),
        // SQLite refuses this while any statement is still reading.
        () => void database.exec('DROP TABLE loose'),
      ];
    });
  });

  it('on the counts of changes and the errors of statements', () => {
    const statements = [
      "INSERT INTO parents VALUES (9007199254740991, 'd')",
      'UPDATE parents SET name = upper(name)',
      'CREATE TABLE other (id)',
      'DELETE FROM parents WHERE id = 0',
      "INSERT OR IGNORE INTO parents VALUES (1, 'e')",
      "INSERT INTO parents VALUES (5, 'f'), (6, 'g') RETURNING id",
      "INSERT INTO parents VALUES (1, 'h')",
      "INSERT INTO parents VALUES (7, 'A')",
      'INSERT INTO parents VALUES (7, NULL)',
      "INSERT INTO parents VALUES (7, '')",
      "INSERT INTO parents VALUES (7, x'00')",
      "INSERT INTO parents VALUES ('seven', 'i')",
      'INSERT INTO children VALUES (99)',
      'INSERT INTO late VALUES (99)',
      'INSERT INTO late VALUES (99) RETURNING parent',
      'SELECT abs(-9223372036854775807 - 1)',
      'SELECT * FROM missing',
      'SELECT "quoted"',
      'SELEKT',
      'COMMIT',
    ];
    expectSame((database) => statements.map((sql) => () => database.prepare(sql).run()));
    expectSame((database) => statements.map((sql) => () => database.exec(sql) === database));
  });

  it('on pragmas, and on a full database', () => {
    const pragmas = ['user_version = 7', 'user_version', 'journal_mode = wal', 'table_info(parents)', 'quick_check(1)'];
    expectSame((database) => [
      ...pragmas.flatMap((sql) => [() => database.pragma(sql), () => database.pragma(sql, { simple: true })]),
      () => database.pragma('max_page_count = 20'),
      () => database.prepare('INSERT INTO loose (bytes) VALUES (?)').run(Buffer.alloc(1_000_000)),
    ]);
  });

  it('on nested transactions that fail at any depth', async () => {
    const failures = [
      'SELECT 1',
      'INSERT INTO children VALUES (99)',
      'INSERT INTO late VALUES (99)',
      "INSERT OR ROLLBACK INTO parents VALUES (1, 'a')",
    ];
    const level = fc.record({
      begin: fc.constantFrom('deferred', 'immediate'),
      lastSql: fc.constantFrom(...failures),
      isCatching: fc.boolean(),
    });
    await fc.assert(
      fc.property(fc.array(level, { maxLength: 4 }), (levels) =>
        expectSame((database) => {
          const nest = database.transaction((depth: number): unknown => {
            const current = levels[depth];
            if (current === undefined) return database.inTransaction;
            database.prepare('INSERT INTO loose (whole) VALUES (?)').run(depth);
            const inner = (): unknown => nest[current.begin](depth + 1);
            const result = current.isCatching ? outcomeOf(inner) : inner();
            database.exec(current.lastSql);
            return [depth, result];
          });
          return [() => nest(0), () => database.inTransaction, () => database.prepare('SELECT whole FROM loose').all()];
        }),
      ),
    );
  });

  it('on a copy that is opened from serialize() and then grows', () => {
    expectSame((database, open) => {
      const copy = open(database.serialize());
      return [
        () => [copy.name, copy.pragma('journal_mode = wal'), copy.pragma('foreign_keys')],
        () => copy.prepare('INSERT INTO loose (bytes) VALUES (?)').run(Buffer.alloc(1_000_000)),
        () => open(copy.serialize()).prepare('SELECT name, length(bytes) FROM parents, loose').all(),
        () => database.prepare('SELECT * FROM loose').all(),
        () => open(open().serialize()).exec(SCHEMA).prepare('SELECT * FROM parents').all(),
        () => open(Buffer.alloc(8192, 'no database')).prepare('SELECT * FROM parents').all(),
      ];
    });
  });

  it('on a closed database', () => {
    expectSame((database) => {
      const select = database.prepare('SELECT 1');
      return [
        () => [database.name, database.open],
        () => [database.close().close().open, database.inTransaction],
        () => select.get(),
        () => select.run(),
        () => database.prepare('SELECT 1'),
        () => database.exec('SELECT 1'),
      ];
    });
  });
});

it('refuses to open a file', () => {
  expect(() => new Replacement('minichain.db')).toThrow('database files are not available in a browser');
});

it('frees the statements that are unreachable, and keeps the others', async () => {
  const database = openerOf(Replacement)();
  const count = database.prepare('SELECT count(*) FROM sqlite_stmt').pluck();
  for (let index = 0; index < 100; index++) database.prepare('SELECT ?').get(index);
  expect(count.get()).toBe(101);
  await expect
    .poll(() => {
      collectGarbage();
      return count.get();
    })
    .toBe(1);
});

it('has every method that the stores call, except for those that back up and salvage files', () => {
  const [original, replacement] = [Original, Replacement].map((Sqlite) => {
    const database = openerOf(Sqlite)();
    return [database, database.prepare('SELECT 1')].flatMap((object) =>
      Object.getOwnPropertyNames(Object.getPrototypeOf(object)),
    );
  });
  // Other objects have methods with these two names too.
  const missing = new Set(original).difference(new Set([...(replacement ?? []), 'bind', 'toString']));
  const call = new RegExp(`\\.(${[...missing].join('|')})\\(`);
  const callers = globSync(['src/{node,log/node}/**/*.store.ts', 'src/node/base/storage/**/*.ts'], {
    exclude: ['**/*.spec.ts'],
  }).filter((path) => call.test(readFileSync(path, 'utf8')));
  expect(callers.map((path) => basename(path)).toSorted()).toEqual(['backup.ts', 'read-corrupt.ts', 'salvage.ts']);
});
