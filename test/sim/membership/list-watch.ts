import { hasKey, isRetired, type ListVersions } from '../../../src/log/consensus/membership/version.js';
import { MembersService } from '../../../src/log/node/members/members.service.js';
import type { Companies } from './companies.js';

/** Checks every version that an honest node enters, and every alarm that it raises. */
export class ListWatch {
  /** Every series of versions that an honest node has had, by the id of its last version. */
  readonly series = new Map<string, ListVersions>();
  /**
   * Nodes whose vote record was restored from an old copy. They may receive votes of their own that the record lacks.
   */
  readonly restored = new Set<string>();
  /** True while three members, one of which equivocates, may split the log. */
  maySplit = false;
  readonly #idByNumber = new Map<number, string>();

  constructor(private readonly companies: Companies) {
    const { faulty, net } = companies;
    net.startWatchers.push(({ app, config }) => {
      const name = config.node.nodeId;
      if (faulty.has(name)) return;
      const { events, membership } = app.get(MembersService);
      this.#check(name, membership.versions);
      events.on('version', () => this.#check(name, membership.versions));
      events.on('alarm', (text) => {
        if (faulty.has(name) || this.#hasCause(name, text)) return;
        net.violations.push(`${name} raised an alarm without cause: ${text}`);
      });
    });
  }

  /** Forgets the version numbers seen so far, because a recovery may reuse the numbers of abandoned versions. */
  forgetNumbers(): void {
    this.#idByNumber.clear();
  }

  #check(name: string, versions: ListVersions): void {
    const { ended, net } = this.companies;
    const [before, version] = [versions.at(-2), versions.at(-1)!];
    if (before === undefined) return;
    const report = (what: string): void => void net.violations.push(`version ${version.number} at ${name} ${what}`);
    for (const { id, number } of versions.slice(1)) {
      if ((this.#idByNumber.get(number) ?? id) === id) this.#idByNumber.set(number, id);
      else if (!this.maySplit) report(`has a different version ${number} than other nodes`);
    }
    if (this.series.has(version.id)) return;
    this.series.set(version.id, versions);
    const dropped = before.members.filter(({ key }) => !hasKey(version.members, key) && !ended.has(key));
    for (const member of dropped) report(`drops ${member.name}, whom nobody removed: a stale file undid a change`);
    const earlier: ListVersions = [versions[0], ...versions.slice(1, -1)];
    if (version.members.some(({ key }) => isRetired(earlier, key))) report('brings back a retired key');
  }

  #hasCause(name: string, alarm: string): boolean {
    if (alarm.includes('contradicts the final block')) return this.maySplit;
    if (alarm.includes('is an old copy')) return this.restored.has(name);
    return [...this.companies.net.equivocators].some((equivocator) =>
      alarm.startsWith(`${equivocator} has signed two votes`),
    );
  }
}
