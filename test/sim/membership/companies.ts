import { utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileKeysOfVersions } from '../../../src/log/consensus/membership/export.js';
import { hasKey, inForce, type ListVersions, type MemberKey } from '../../../src/log/consensus/membership/version.js';
import type { NodeConfig } from '../../../src/node/base/config/node-config.js';
import { MembersService } from '../../../src/log/node/members/members.service.js';
import type { Membership } from '../../../src/log/node/members/membership/membership.js';
import type { Dialect } from '../../support/dialects.js';
import type { SeededRandom } from '../../../src/playground/simulation/seeded-random.js';
import type { SimNetwork } from '../../support/sim-network.js';
import { keyOf, textOf, withEnded, type ListFile } from './list-files.js';

export interface CompanyOptions {
  /** Name of the node's key, or null for a follower. Defaults to the node's name. */
  readonly key?: string | null;
  readonly dialect?: Dialect | undefined;
}

/** The nodes of a run, each with its own members.txt. */
export class Companies {
  /** Keys that an operator has marked as expired in some file. */
  readonly ended = new Set<MemberKey>();
  /** Every file that an operator has written, for backups and late copies. */
  readonly drafts: ListFile[] = [];
  /** Nodes that do not follow the rules. The invariants do not apply to them. */
  readonly faulty = new Set<string>();
  readonly #files = new Map<string, ListFile>();
  /** Each node's membership as of its last start, so that the state of a dead node is also known. */
  readonly #memberships = new Map<string, Membership>();
  readonly #configs = new Map<string, NodeConfig>();
  readonly #postedTo = new Map<string, string>();
  #writes = 0;

  constructor(
    readonly net: SimNetwork,
    readonly dice: SeededRandom,
  ) {
    net.startWatchers.push(({ app, config }) => {
      this.#memberships.set(config.node.nodeId, app.get(MembersService).membership);
      this.#configs.set(config.node.nodeId, config);
    });
  }

  get names(): string[] {
    return [...this.#files.keys()];
  }

  get honest(): string[] {
    return this.names.filter((name) => !this.faulty.has(name));
  }

  get alive(): string[] {
    return this.names.filter((name) => !this.net.dead.includes(name));
  }

  /** The longest series of versions among the honest nodes. */
  get newest(): ListVersions {
    const series = this.honest.map((name) => this.membershipOf(name).versions);
    return series.reduce((one, other) => (other.length > one.length ? other : one));
  }

  /** The nodes whose keys are in the newest version. */
  get voters(): string[] {
    const { members } = inForce(this.newest);
    return this.names.filter((name) => hasKey(members, keyOf(name)));
  }

  /** The file that `member export` would currently produce. */
  get currentFile(): ListFile {
    return fileKeysOfVersions(this.newest);
  }

  get nowSeconds(): number {
    return Math.floor(this.net.clock.nowMs() / 1000);
  }

  membershipOf(name: string): Membership {
    return this.#memberships.get(name)!;
  }

  configOf(name: string): NodeConfig {
    return this.#configs.get(name)!;
  }

  fileOf(name: string): ListFile {
    return this.#files.get(name)!;
  }

  async add(name: string, file: ListFile, { key = name, dialect }: CompanyOptions = {}): Promise<void> {
    const bootstrap = this.names;
    this.#write(name, file);
    await this.net.addMember(name, {
      key,
      list: this.#pathOf(name),
      bootstrap,
      clockOffsetMs: this.dice.below(10_000) - 5_000,
      ...(dialect && { dialect }),
    });
  }

  async remove(name: string): Promise<void> {
    await this.net.remove(name);
    this.#files.delete(name);
  }

  /** Replaces a node's members.txt, whether or not the node is running. */
  give(name: string, file: ListFile): void {
    if (this.#files.has(name) && textOf(file) !== textOf(this.fileOf(name))) this.#write(name, file);
  }

  end(file: ListFile, key: MemberKey, isStolen = false): ListFile {
    this.ended.add(key);
    return withEnded(file, key, this.nowSeconds, isStolen);
  }

  async post(name: string, data: string): Promise<string> {
    const id = await this.net.post(name, data);
    this.#postedTo.set(id, name);
    return id;
  }

  /**
   * Stops tracking entries that were lost together with the node that acknowledged them. Call this while all remaining
   * nodes are alive.
   */
  forgetLostEntries(): void {
    const { acknowledged, nodes } = this.net;
    for (const id of acknowledged.keys()) {
      const isKnown = nodes.some(({ chain, mempool }) => chain.entries.confirmedAmong([id]).has(id) || mempool.has(id));
      if (!isKnown && !this.#files.has(this.#postedTo.get(id) ?? '')) acknowledged.delete(id);
    }
  }

  #write(name: string, file: ListFile): void {
    this.net.note(`file ${name}: ${file.map(describe).join(' ')}`);
    this.#files.set(name, file);
    writeFileSync(this.#pathOf(name), textOf(file));
    // Sets a distinct modification time, because virtual seconds pass faster than the file system's clock ticks.
    this.#writes++;
    utimesSync(this.#pathOf(name), this.#writes, this.#writes);
  }

  #pathOf(name: string): string {
    return join(this.net.directory, `${name}.txt`);
  }
}

function describe({ name, key, validBefore, isStolen }: ListFile[number]): string {
  const state = validBefore === undefined ? '' : '(ended)';
  return `${name}:${key.slice(0, 4)}${isStolen ? '(stolen)' : state}`;
}
