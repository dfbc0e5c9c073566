import { quorumOf } from '../../../src/log/consensus/membership/finality.js';
import { votersIn } from '../../../src/log/consensus/membership/member-file.js';
import { everyoneIn, hasKey, inForce, isRetired } from '../../../src/log/consensus/membership/version.js';
import type { Companies } from './companies.js';
import { keyOf, lineOf, type ListFile } from './list-files.js';
import { THIEF } from './thief.js';

/** Number of nodes allowed beyond the smallest list. The cost of a run is quadratic in the number of nodes. */
const SPARE_NODES = 2;
const EDITS = ['add', 'remove', 'remove', 'swap', 'rekey', 'stolen'] as const;

/** Simulates operators who edit members.txt, copy it late or not at all, and restore it from backups. */
export class Operators {
  #newcomers = 0;
  #isStopped = false;

  constructor(
    private readonly companies: Companies,
    private readonly minMembers: number,
    private readonly maxMembers = Infinity,
  ) {}

  /** Edits the current list or an old draft, starts nodes for the new keys, and distributes the file. */
  async change(): Promise<void> {
    const { companies } = this;
    const { dice, drafts } = companies;
    await this.shutDownRetired();
    const isFromCurrent = dice.next() < 0.9;
    let file = isFromCurrent ? companies.currentFile : dice.pick(drafts);
    const newcomers: string[] = [];
    for (let edits = dice.pick([1, 1, 2, 3]); edits > 0; edits--) file = this.#edit(file, newcomers);
    drafts.push(file);
    const startsWithEdit = isFromCurrent && this.#canBeVouchedFor(file) && dice.next() < 0.7;
    for (const name of newcomers) await companies.add(name, startsWithEdit ? file : companies.currentFile);
    for (const name of companies.names) if (dice.next() < 0.95) this.#send(name, file, this.#delayMs());
  }

  restoreBackup(): void {
    const { dice, drafts, names } = this.companies;
    const [file, share] = [dice.pick(drafts), dice.pick([0.3, 0.9])];
    for (const name of names) if (dice.next() < share) this.#send(name, file, 0);
  }

  /** Adds a follower and returns its name, or undefined if there are already enough nodes. */
  async addFollower(): Promise<string | undefined> {
    const { companies } = this;
    await this.shutDownRetired();
    if (this.#capacity < 0) return undefined;
    const name = `f${++this.#newcomers}`;
    await companies.add(name, companies.currentFile, { key: null });
    return name;
  }

  /** Cancels all pending file deliveries. */
  stop(): void {
    this.#isStopped = true;
  }

  /** Number of additional nodes that may start. */
  get #capacity(): number {
    const { length } = this.companies.names.filter((name) => name !== 'twin' && name !== THIEF);
    return Math.max(this.minMembers, 2) + SPARE_NODES - length;
  }

  #edit(file: ListFile, newcomers: string[]): ListFile {
    const { companies } = this;
    const { dice } = companies;
    const voters = votersIn(file);
    const [edit, { name, key }] = [dice.pick(EDITS), dice.pick(voters)];
    const hasCapacity = newcomers.length < this.#capacity;
    const withNew = (before: ListFile, node: string): ListFile => {
      newcomers.push(node);
      return [...before, lineOf(node, companies.nowSeconds)];
    };
    const mayShrink = voters.length > this.minMembers;
    if (!hasCapacity || (edit === 'remove' && mayShrink)) return mayShrink ? companies.end(file, key) : file;
    const number = ++this.#newcomers;
    if (edit === 'rekey' || edit === 'stolen') {
      return withNew(companies.end(file, key, edit === 'stolen'), `${name}-${number}`);
    }
    return withNew(edit === 'swap' || voters.length >= this.maxMembers ? companies.end(file, key) : file, `m${number}`);
  }

  /** Reports whether a node with a new key can start with this file. Only the keys in force endorse versions. */
  #canBeVouchedFor(file: ListFile): boolean {
    const voters = votersIn(file);
    const { members } = inForce(this.companies.newest);
    return voters.length > 1 && voters.filter(({ key }) => hasKey(members, key)).length >= quorumOf(voters.length - 1);
  }

  #delayMs(): number {
    const { dice } = this.companies;
    return dice.below(dice.next() < 0.15 ? 10_000 : 1_000);
  }

  /** Delivers a file after a delay. A node that has no versions yet keeps its initial file until it has some. */
  #send(name: string, file: ListFile, delayMs: number): void {
    const { companies } = this;
    companies.net.clock.after(delayMs, () => {
      if (this.#isStopped) return;
      if (companies.membershipOf(name).version.number > 0) companies.give(name, file);
      else if (companies.names.includes(name)) this.#send(name, file, 1_000);
    });
  }

  /** Shuts down most nodes with retired keys once their votes are no longer needed. The rest remain as followers. */
  async shutDownRetired(): Promise<void> {
    const { companies } = this;
    const { dice, honest, newest } = companies;
    if (honest.some((name) => companies.membershipOf(name).versions.length < newest.length)) return;
    for (const name of honest) {
      const key = keyOf(name);
      const hasRetired = hasKey(everyoneIn(newest), key) && isRetired(newest, key);
      if (hasRetired && name !== 'n1' && dice.next() < 0.85) await companies.remove(name);
    }
  }
}
