import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { quorumOf } from '../../src/consensus/finality.js';
import { Member } from './member.js';
import { Network } from './network.js';

/** The members of a network and the links between them. */
export class Cluster {
  readonly network = new Network();
  readonly listPath: string;
  /** The current members. All other parts of a run read this array at each step, so a fault may change it. */
  readonly members: Member[] = [];
  readonly #created: Member[] = [];

  constructor(private readonly directory: string) {
    this.listPath = join(directory, 'members.txt');
  }

  get memberList(): string {
    return readFileSync(this.listPath, 'utf8');
  }

  get quorum(): number {
    return quorumOf(this.members.length);
  }

  /** Creates the first members, writes their list and starts them. */
  async found(names: readonly string[]): Promise<void> {
    for (const name of names) this.members.push(await this.createMember(name));
    const lines = await Promise.all(this.members.map((member) => member.createKey()));
    writeFileSync(this.listPath, lines.join(''));
    await Promise.all(this.members.map((member) => this.start(member)));
  }

  /** Prepares a machine. It has no key, is not running and is not yet in `members`. */
  async createMember(name: string): Promise<Member> {
    const member = await Member.create(name, join(this.directory, name), this.listPath, this.network);
    this.#created.push(member);
    return member;
  }

  start(member: Member): Promise<void> {
    return member.start(this.except(member));
  }

  except(...excluded: readonly Member[]): Member[] {
    return this.members.filter((member) => !excluded.includes(member));
  }

  async close(): Promise<void> {
    this.network.close();
    await Promise.all(this.#created.map((member) => member.close()));
  }
}
