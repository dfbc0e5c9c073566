import { every, type Timer } from '../../../../node/base/common/time/clock.js';
import type { MembersSection } from '../../../../node/base/config/node-config.js';
import { Approver } from './approver.js';
import type { MemberDeps } from '../member-deps.js';
import { ListFile } from '../list/list-file.js';
import { ListReport } from './list-report.js';
import { Membership } from './membership.js';

const POLL_MS = 1_000;

/** Keeps the membership of a running node up to date: polls the file, posts approvals, and logs problems with the list. */
export class ListWatch {
  readonly membership: Membership;
  readonly report: ListReport;
  readonly #approver: Approver;
  #logged: readonly string[] = [];
  #timer: Timer | undefined;
  #unsubscribe: (() => void)[] = [];

  constructor(
    { path, file }: NonNullable<MembersSection['list']>,
    private readonly deps: MemberDeps,
  ) {
    this.membership = new Membership(deps, new ListFile(path, file, deps.chain.genesis.hash));
    this.#approver = new Approver({ ...deps, membership: this.membership });
    this.report = new ListReport(this.membership, this.#approver);
  }

  start(): void {
    const { chain, clock, events, faults, log } = this.deps;
    this.membership.start();
    const { problem } = this.membership.obstacles;
    if (problem !== undefined) log.warn(problem);
    this.#unsubscribe = [
      events.on('recordComplete', () => this.#approver.update()),
      chain.events.on('block', () => this.#approver.update()),
    ];
    this.#timer = every(clock, POLL_MS, () => {
      try {
        this.update();
      } catch (error) {
        faults.report(error as Error);
      }
    });
    this.update();
  }

  stop(): void {
    for (const unsubscribe of this.#unsubscribe) unsubscribe();
    this.#timer?.cancel();
    this.membership.stop();
  }

  update(): void {
    this.membership.poll();
    this.#approver.update();
    const { warnings } = this.report;
    for (const text of warnings) if (!this.#logged.includes(text)) this.deps.log.warn(text);
    this.#logged = warnings;
  }
}
