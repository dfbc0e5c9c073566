import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { memberFolder, writeMembers } from '../../../test/support/members.js';
import { startRestApp, type RestApp } from '../../../test/support/rest-app.js';
import { keyFileOf, testKey } from '../../../test/support/signing.js';
import { temporaryDirectory } from '../../../test/support/temp-dir.js';
import { TimeServers } from '../../../test/support/time-servers.js';
import { waitFor } from '../../../test/support/wait.js';
import { paramsOf } from '../base/config/consensus-params.js';
import { WitnessService } from '../../log/node/work-proofs/witness/witness.service.js';
import { reindex } from './reindex.js';
import { DATABASE_FILE } from '../base/storage/data-files.js';
import { Connection } from '../base/storage/database-file.js';
import { tableNames } from '../base/storage/table-schema.js';
import { TABLES, maintenanceOfKey } from '../base/storage/tables.js';

type Settings = Record<string, string>;

/**
 * The settings of a node that is the only member, is a witness, and anchors its chain with a local OpenTimestamps
 * calendar server.
 */
async function memberSettings(dataDir: string): Promise<Settings> {
  const directory = temporaryDirectory();
  const servers = await TimeServers.start(1);
  onTestFinished(() => servers.close());
  const witnessKey = join(directory, 'witness-key');
  writeFileSync(witnessKey, keyFileOf(testKey('witness')), { mode: 0o600 });
  return {
    MINICHAIN_NODE_DATA_DIR: dataDir,
    MINICHAIN_NETWORK_NAME: 'members',
    MINICHAIN_MEMBERS_LIST: writeMembers(directory, ['alice']),
    MINICHAIN_MEMBERS_FOLDER: memberFolder(directory, 'alice'),
    MINICHAIN_WITNESS_KEY: witnessKey,
    MINICHAIN_ANCHOR_CALENDARS: servers.calendars.join(),
  };
}

async function withNode<T>(settings: Settings, use: (rest: RestApp) => Promise<T>): Promise<T> {
  const rest = await startRestApp(settings);
  try {
    return await use(rest);
  } finally {
    await rest.close();
  }
}

function checkpointOf(rest: RestApp): Promise<string> {
  return waitFor('the whole chain is signed', async () => {
    const { status, text } = await rest.get('/log/checkpoint');
    // The log has one leaf for each block and one for each of three entries: the approval of the member list, the
    // posted text and the witness's statement.
    const size = rest.node.chain.tip.height + 1 + 3;
    return status === 200 && text.includes(`\n${size}\n`) && text;
  });
}

/** Makes the node vote, sign its log, sign as a witness and create an anchor. Returns the signed checkpoint. */
async function useEveryFeature(rest: RestApp): Promise<string> {
  await rest.post('/blocks', { data: 'Hello' });
  await rest.post('/mine', { blocks: 7 });
  const witness = rest.node.app.get(WitnessService);
  witness.setInMajority(true);
  await witness.sign();
  await rest.post('/mine', { blocks: 1 });
  for (const path of ['/witnesses', '/health/ready']) await rest.get(path);
  expect((await rest.post('/anchors')).status).toBe(200);
  return checkpointOf(rest);
}

function read<T>(dataDir: string, query: (database: Connection) => T): T {
  const database = new Connection(join(dataDir, DATABASE_FILE));
  try {
    return query(database);
  } finally {
    database.close();
  }
}

/**
 * Reads the rows that a reindex cannot rebuild from the blocks. The tables are listed here, not taken from the table
 * registry, so that a wrong registry entry fails the test.
 */
function irreplaceableRows(database: Connection): Record<string, unknown[]> {
  const sources = ['past_votes', 'log_signed', 'anchors', `meta WHERE key LIKE 'witness:%'`];
  return Object.fromEntries(sources.map((from) => [from, database.prepare(`SELECT * FROM ${from}`).all()]));
}

it('a node with a member, a witness and anchors writes only registered tables and meta keys', async () => {
  const dataDir = temporaryDirectory();
  await withNode(await memberSettings(dataDir), useEveryFeature);
  expect(read(dataDir, tableNames).toSorted()).toEqual(TABLES.map(({ name }) => name).toSorted());
  const keys = read(dataDir, (database) => database.prepare<[], string>('SELECT key FROM meta').pluck().all());
  expect(keys).toEqual(expect.arrayContaining(['log_read_to', 'statements_read_to']));
  expect(keys.filter((key) => maintenanceOfKey(key) === undefined)).toEqual([]);
});

it('reindex keeps past votes, log signatures, anchors and the record of the witness', async () => {
  const dataDir = temporaryDirectory();
  const settings = await memberSettings(dataDir);
  const { checkpoint, params } = await withNode(settings, async (rest) => ({
    checkpoint: await useEveryFeature(rest),
    params: paramsOf(rest.node.config),
  }));
  const before = read(dataDir, irreplaceableRows);
  for (const [source, rows] of Object.entries(before)) expect(rows, source).not.toEqual([]);

  expect(await reindex({ dataDir, params })).toMatchObject({ unreadable: 0, lostRows: [], unknown: [] });
  expect(read(dataDir, irreplaceableRows)).toEqual(before);
  expect(await withNode(settings, checkpointOf)).toBe(checkpoint);
});
