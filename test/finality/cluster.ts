import { writeFileSync } from 'node:fs';
import { quorumOf } from '../../src/log/consensus/membership/finality.js';
import type { Members } from '../../src/log/node/members/members-schemas.js';
import { NodeProcesses } from '../support/process-network.js';
import { waitFor } from '../support/wait.js';
import { Member, TIMEOUT_MS } from './member.js';
import { Network } from './network.js';

/** The members of a network and the links between them. */
export class Cluster {
  readonly network = new Network();
  /** The current members. All other parts of a run read this array at each step, so a fault may change it. */
  readonly members: Member[] = [];
  /** The line in members.txt of every machine that was ever created. */
  readonly #lines = new Map<Member, string>();
  readonly #processes: NodeProcesses;
  #version = 0;

  constructor(directory: string) {
    this.#processes = new NodeProcesses({}, directory);
  }

  get quorum(): number {
    return quorumOf(this.members.length);
  }

  /** The current version of the member list. */
  get version(): number {
    return this.#version;
  }

  /** Creates the first members, starts them, and waits until their list is in the log. */
  async found(names: readonly string[]): Promise<void> {
    for (const name of names) this.members.push(await this.createMember(name));
    for (const member of this.members) this.giveList(member);
    await Promise.all(this.members.map((member) => this.start(member)));
    await this.awaitNextVersion();
  }

  /**
   * Prepares a machine with a key and adds its line to the list. The machine is not running and not yet in `members`.
   */
  async createMember(name: string): Promise<Member> {
    const member = await Member.create(name, this.#processes, this.network);
    // Registers the machine first, so that close() finds it even if creating the key fails.
    this.#lines.set(member, '');
    this.#lines.set(member, await member.createKey());
    return member;
  }

  /** Marks this machine's key as expired in the list, so that it can no longer vote. */
  retireKey(member: Member): void {
    const now = new Date().toISOString().replaceAll(/[-:T]|\.\d+/g, '');
    this.#lines.set(member, this.#lines.get(member)!.replace(' ', ` valid-before="${now}" `));
  }

  /** Copies the list to this machine. */
  giveList(member: Member): void {
    writeFileSync(member.listPath, [...this.#lines.values()].join(''));
  }

  awaitNextVersion(): Promise<void> {
    return this.awaitVersion(++this.#version, this.members);
  }

  /** Waits until a version is in force on these members and matches their member files. */
  async awaitVersion(number: number, members: readonly Member[]): Promise<void> {
    for (const member of members) {
      const isInForce = async (): Promise<boolean> => {
        const status = await member.getJson<Members>('/members');
        if (status?.versions?.at(-1)?.number === number && status.file?.state === 'same') return true;
        throw new Error(`it reports ${JSON.stringify(status)}`);
      };
      await waitFor(`version ${number} is in force on ${member.name}`, isInForce, TIMEOUT_MS);
    }
  }

  start(member: Member): Promise<void> {
    return member.start(this.except(member));
  }

  except(...excluded: readonly Member[]): Member[] {
    return this.members.filter((member) => !excluded.includes(member));
  }

  async close(): Promise<void> {
    this.network.close();
    await this.#processes.stop();
    for (const { disks } of this.#lines.keys()) disks.close();
  }
}
