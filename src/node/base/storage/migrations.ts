import { TABLES } from './tables.js';

/** The oldest schema that this program can migrate. Earlier schemas were never released. */
export const FIRST_SCHEMA = 6;

const REQUIRED_TABLES = TABLES.filter(({ isRequired }) => isRequired);

/** The place of COIN_SCHEMA among the steps. No database is migrated to that schema. */
const RESERVED_FOR_COINS = Symbol('reserved for coins');

/**
 * The SQL steps that build the schema, one for each version from FIRST_SCHEMA on. Only append to this list, because
 * existing databases have already applied the released steps. To add a table, declare it as optional in tables.ts
 * instead of adding a step here. A new step raises the schema version, and earlier releases refuse a database with a
 * newer version.
 */
const STEPS: readonly (string | typeof RESERVED_FOR_COINS)[] = [
  REQUIRED_TABLES.map(({ ddl }) => ddl).join('\n'),
  RESERVED_FOR_COINS,
];

export const migrations = STEPS.flatMap((sql, step) =>
  sql === RESERVED_FOR_COINS ? [] : { schema: FIRST_SCHEMA + step, sql },
);

export const SCHEMA = Math.max(...migrations.map(({ schema }) => schema));

/**
 * The schema of a network with coins, which is 7: schema 6 and COIN_TABLES. Releases without coins refuse it as too new.
 * Otherwise they would take its blocks, which they cannot decode, for corrupt. `hasCoins` tests for exactly this version,
 * so it needs another test before a later step is added.
 */
export const COIN_SCHEMA = FIRST_SCHEMA + STEPS.indexOf(RESERVED_FOR_COINS);
