import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Sqlite from 'better-sqlite3';
import type { Status } from '../../../src/client/answers.js';
import { MinichainClient } from '../../../src/client/client.js';
import { TREE_SIZES } from '../../../src/node/core/chain/tree/tree-sizes.js';
import { LAUNCHER } from '../../support/launcher.js';
import { memberFolder, writeMembers } from '../../support/members.js';
import { NodeProcess } from '../../support/node-process.js';
import { onOutput } from '../../support/on-output.js';
import { waitFor } from '../../support/wait.js';
import { peakMiB } from '../resident-memory.js';
import { appendBlocks } from './append-blocks.js';
import { LIMITER } from './settings.js';

export const STAMPED_FILE = 'contract.txt';
const MEMBER = 'acme';
const PATIENCE_MS = 3_600_000;
const POLL_MS = 20;
/** The tables that 0.3.0 does not have. */
const NEW_TABLES = ['tree_bases', 'tree_heights', 'tree_tips', 'active_marks', 'block_hashes'];

export interface Usage {
  readonly seconds: number;
  readonly peakMiB: number;
}

/** A network of one member with a generated chain, in a folder that later runs can use again. */
export class LongLog {
  readonly #nodes: NodeProcess[] = [];

  constructor(
    readonly folder: string,
    readonly blocks: number,
  ) {}

  get databaseFile(): string {
    return join(this.folder, 'data/node.db');
  }

  /** For files that a case leaves behind. stop() removes it. */
  get scratch(): string {
    const path = join(this.folder, 'scratch');
    mkdirSync(path, { recursive: true });
    return path;
  }

  /** This file is written last, so an interrupted generation starts again. */
  get #firstEntryFile(): string {
    return join(this.folder, 'first-entry');
  }

  get firstEntry(): string {
    return readFileSync(this.#firstEntryFile, 'utf8');
  }

  get exists(): boolean {
    return existsSync(this.#firstEntryFile);
  }

  /** Founds the network, writes the first entry, stamps a file, and appends the blocks in the format of 0.3.0. */
  async generate(): Promise<void> {
    rmSync(this.folder, { recursive: true, force: true });
    memberFolder(this.folder, MEMBER);
    writeMembers(this.folder, [MEMBER]);
    writeFileSync(join(this.folder, STAMPED_FILE), 'An old contract\n');
    const node = await this.startMember();
    await waitFor('the list is in the log', async () => (await node.get<Status>('/status')).memberList?.version === 1);
    const id = await this.writeFinal(node);
    await this.command(['stamp', STAMPED_FILE, '--url', node.url, '--out', join(this.scratch, 'stamp.ots')]);
    // The log follows the final block with a delay, and the generator needs both to end at the same block.
    await new MinichainClient(node.url).tlogProof(await this.writeFinal(node), { timeoutMs: PATIENCE_MS });
    await this.stop();
    appendBlocks(this.databaseFile, this.blocks);
    this.dropNewTables();
    writeFileSync(this.#firstEntryFile, id);
  }

  dropNewTables(): void {
    this.#withDatabase((database) => {
      for (const table of NEW_TABLES) database.exec(`DROP TABLE IF EXISTS ${table}`);
      database.exec("DELETE FROM meta WHERE key = 'hashes_indexed_to'");
    });
  }

  get isMigrated(): boolean {
    const sql = "SELECT (SELECT max(id) FROM blocks) - value FROM meta WHERE key = 'hashes_indexed_to'";
    const missing = this.#withDatabase((database) => database.prepare<[], number>(sql).pluck().get());
    return (missing ?? this.blocks) <= TREE_SIZES.bufferedHashes;
  }

  async startMember(launcher = LAUNCHER): Promise<NodeProcess> {
    const node = await NodeProcess.create(MEMBER, join(this.folder, 'data'), this.#settings(true), LIMITER, launcher);
    this.#nodes.push(node);
    return node.spawn().ready(PATIENCE_MS);
  }

  /** Starts a follower with an empty disk, and resolves when it has the blocks and serves a checkpoint of the log. */
  async join(member: NodeProcess, launcher = LAUNCHER): Promise<Usage> {
    const dataDir = join(this.scratch, `joiner-${this.#nodes.length}`);
    const node = await NodeProcess.create('joiner', dataDir, this.#settings(false), LIMITER, launcher);
    this.#nodes.push(node);
    const { height } = await member.get<Status>('/status');
    const startMs = performance.now();
    node.spawn([member]);
    await this.until('the joiner has all blocks', async () => (await node.get<Status>('/status')).height >= height);
    await this.until('the joiner has the log', async () => {
      const [ours, theirs] = await Promise.all([node, member].map(checkpointSizeOf));
      return ours !== undefined && ours === theirs;
    });
    const usage = { seconds: secondsSince(startMs), peakMiB: peakMiB(node.pid!) };
    await node.kill('SIGKILL');
    this.#nodes.splice(this.#nodes.indexOf(node), 1);
    rmSync(dataDir, { recursive: true });
    return usage;
  }

  /** Waits for a slow step, and fails at once if a node ends, as it does when it exceeds a memory limit. */
  async until(what: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
    const ended = (): NodeProcess | undefined => this.#nodes.find(({ exit }) => exit !== null);
    await waitFor(what, () => ended() !== undefined || isDone(), PATIENCE_MS);
    const node = ended();
    if (node !== undefined) throw new Error(`${node.nodeId} ended with ${node.exit}: ${node.output.slice(-500)}`);
  }

  /** Returns the id of a new entry once it is final. */
  async writeFinal(node: NodeProcess): Promise<string> {
    return (await new MinichainClient(node.url).submit('an entry', { final: true, timeoutMs: 600_000 })).id;
  }

  /**
   * Runs a command of `minichain` with the member's settings.
   * @param dataDir makes it use a follower's settings with this data directory instead.
   */
  async command(args: readonly string[], dataDir?: string): Promise<Usage> {
    const settings = {
      ...this.#settings(dataDir === undefined),
      NODE_NODE_ID: dataDir === undefined ? MEMBER : 'copy',
      NODE_DATA_DIR: dataDir ?? join(this.folder, 'data'),
    };
    const variables = Object.fromEntries(Object.entries(settings).map(([key, value]) => [`MINICHAIN_${key}`, value]));
    const [program = process.execPath, ...rest] = [...LIMITER, process.execPath, LAUNCHER, ...args];
    const startMs = performance.now();
    const child = spawn(program, rest, { cwd: this.folder, env: { PATH: process.env['PATH'], ...variables } });
    let [output, peak] = ['', 0];
    onOutput(child, (chunk) => (output = (output + chunk).slice(-500)));
    const poll = setInterval(() => (peak = peakMiB(child.pid!) || peak), POLL_MS);
    child.once('exit', () => clearInterval(poll));
    const [code, signal] = (await once(child, 'close')) as [number | null, string | null];
    if (code !== 0) throw new Error(`${args[0]} ended with ${signal ?? code} at ${Math.round(peak)} MiB: ${output}`);
    return { seconds: secondsSince(startMs), peakMiB: peak };
  }

  async stop(): Promise<void> {
    const running = this.#nodes.splice(0).filter(({ exit }) => exit === null);
    await Promise.all(running.map((node) => node.kill('SIGTERM', 120_000)));
    rmSync(join(this.folder, 'scratch'), { recursive: true, force: true });
  }

  #settings(isMember: boolean): Record<string, string> {
    return {
      NETWORK_NAME: 'growth',
      BLOCKCHAIN_DIFFICULTY: '0',
      BLOCKCHAIN_FAST_BLOCKS: 'true',
      NODE_LOG_LEVEL: 'warn',
      MEMBERS_LIST: join(this.folder, 'members.txt'),
      ...(isMember && { MEMBERS_FOLDER: join(this.folder, MEMBER) }),
    };
  }

  #withDatabase<T>(use: (database: Sqlite.Database) => T): T {
    const database = new Sqlite(this.databaseFile);
    try {
      return use(database);
    } finally {
      database.close();
    }
  }
}

export function secondsSince(startMs: number): number {
  return (performance.now() - startMs) / 1000;
}

/** The second line of a checkpoint is the size of the log. */
async function checkpointSizeOf({ url }: NodeProcess): Promise<string | undefined> {
  const response = await fetch(`${url}/log/checkpoint`);
  const text = await response.text();
  return response.ok ? text.split('\n')[1] : undefined;
}
