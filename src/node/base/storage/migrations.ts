import { TABLES } from './tables.js';

/** The oldest schema that this program can migrate. Earlier schemas were never released. */
export const FIRST_SCHEMA = 6;

const REQUIRED_TABLES = TABLES.filter(({ isRequired }) => isRequired);

/**
 * The SQL steps that build the schema, each with the version that it leads to. Only append to this list, because
 * existing databases have already applied the released steps. To add a table, declare it as optional in tables.ts
 * instead of adding a step here. A new step raises the schema version, and earlier releases refuse a database with a
 * newer version.
 */
export const migrations = [{ schema: FIRST_SCHEMA, sql: REQUIRED_TABLES.map(({ ddl }) => ddl).join('\n') }];

export const SCHEMA = Math.max(...migrations.map(({ schema }) => schema));

/**
 * The schema of a network with coins: schema 6 and COIN_TABLES. Releases without coins refuse it as too new. Otherwise
 * they would take its blocks, which they cannot decode, for corrupt. A test keeps the steps above from reaching it.
 */
export const COIN_SCHEMA = 7;
