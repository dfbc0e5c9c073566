import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { Auditor } from './auditor.js';
import { Background } from './background.js';
import { kill, partition, REKEYED, replaceKey } from './faults.js';
import { NODES, PATIENCE_MS, type Members, type NodeName } from './members.js';
import { flood } from './overload.js';
import type { LogEntry, MemorySeries, Overload, Recording, Sent } from './recording.js';
import { byClient, byRoute, ROUTES, sendBatch, type Deliver } from './sender.js';

/** Senders pause longer in a long run, because the test keeps every record in memory. */
const MAX_REQUESTS_PER_SENDER = 12_000;
const MIN_MEAN_PAUSE_MS = 150;
/** A node accepts one request for a history proof in this time. */
const AUDIT_PAUSE_MS = 5_000;
const SAMPLE_PAUSE_MS = 2_000;
const MAX_HOLD_MS = 40_000;
const MIXED_HOLD_MS = 5_000;

/** Takes running members of the old release through the upgrade and the faults, and records what happens. */
export class SoakRun {
  readonly #background = new Background();
  readonly #sent: Sent[] = [];
  readonly #overloads: Overload[] = [];
  readonly #memory: MemorySeries[] = [];
  readonly #auditor: Auditor;
  /** Only these are killed after their upgrade, because a restart would hide a leak. */
  readonly #mortal: readonly NodeName[];

  constructor(
    private readonly members: Members,
    blocks: number,
    private readonly durationMs: number,
    private readonly random: SeededRandom,
    private readonly log: (line: string) => void,
  ) {
    this.#auditor = new Auditor(blocks, this.#sent, random.fork());
    this.#mortal = this.#pairWith(REKEYED);
  }

  async record(): Promise<Recording> {
    const { members } = this;
    const start = await this.#mark('soak/start');
    for (const node of NODES) {
      const client = members.client(node);
      const audit = (): Promise<void> => this.#auditor.auditDuringFaults(client);
      this.#startSender(node, 'client', byClient(members.url(node)));
      this.#background.repeat(`the auditor of ${node}`, () => AUDIT_PAUSE_MS, audit);
    }
    await this.#upgradeAll();
    await this.#injectFaults();
    await this.#background.stop();

    await members.makeProgress(NODES);
    await this.#auditAll();
    await this.#mark('soak/end');
    await members.makeProgress(NODES);
    const logs = await Promise.all(NODES.map((node) => this.#readLog(node, start, 'soak/end')));
    await members.checkContainers();
    const { proofs, histories, unanswered } = this.#auditor;
    this.log(`audits that got no proof: ${JSON.stringify(unanswered)}`);
    const { errors } = this.#background;
    return {
      sent: this.#sent,
      overloads: this.#overloads,
      logs,
      proofs,
      histories,
      memory: this.#memory,
      limitMiB: members.shippedMiB,
      errors,
    };
  }

  async #upgradeAll(): Promise<void> {
    const { members, random } = this;
    for (const node of NODES) {
      await this.#step(`upgrade ${node}`, async () => {
        await members.upgrade(node);
        this.#watchMemory(node);
        for (const [name, route] of Object.entries(ROUTES)) {
          this.#startSender(node, name, byRoute(members.url(node), route, random.fork()));
        }
      });
      if (node === 'node2') await this.#fault(partition, [random.pick(NODES)], MIXED_HOLD_MS);
      if (node === REKEYED) await this.#fault(kill, [node], MIXED_HOLD_MS);
    }
  }

  /** Even the shortest run has every kind of fault. */
  async #injectFaults(): Promise<void> {
    const { members, durationMs, random } = this;
    const endMs = performance.now() + durationMs;
    const longestMs = Math.min(MAX_HOLD_MS, durationMs / 20);
    const holdMs = (): number => random.below(longestMs);
    const faults = [
      (ms: number) => this.#fault(kill, [random.pick(this.#mortal)], ms),
      (ms: number) => this.#fault(partition, this.#pairWith(random.pick(NODES)), ms),
      (ms: number) => this.#fault(kill, this.#mortal, ms),
      (ms: number) => this.#fault(partition, [random.pick(NODES)], ms),
    ];
    const required = [
      // The largest backlogs come first, because only they fill some caches. Later, that would look like a leak.
      () => this.#step('overload all members', () => this.#overload()),
      ...faults.map((fault) => () => fault(longestMs)),
      () => this.#step(`replace the key of ${REKEYED}`, () => replaceKey(members)),
      // Without another member, the quorum needs the new key.
      () => this.#fault(partition, ['node1'], holdMs()),
    ];
    while (required.length > 0 || performance.now() < endMs) {
      await (required.shift()?.() ?? random.pick(faults)(holdMs()));
      await sleep(holdMs());
    }
  }

  async #overload(): Promise<void> {
    const floods = NODES.map((node) => {
      const sent: Sent = { sender: `${node}/flood`, maxCopies: [] };
      this.#sent.push(sent);
      return flood(this.members.url(node), sent, this.random.fork());
    });
    this.#overloads.push(...(await Promise.all(floods)));
  }

  #fault(fault: typeof kill, victims: readonly NodeName[], holdMs: number): Promise<void> {
    const name = `${fault.name} ${victims.join(' and ')} for ${Math.round(holdMs / 1000)} s`;
    return this.#step(name, () => fault(this.members, victims, holdMs));
  }

  async #step(name: string, act: () => Promise<void>): Promise<void> {
    const { members } = this;
    await members.checkContainers();
    this.log(name);
    await act();
    const startMs = performance.now();
    await members.makeProgress(NODES);
    await members.until('is healthy', NODES, ({ health }) => health?.state === 'healthy');
    const seconds = Math.round((performance.now() - startMs) / 1000);
    const records = this.#sent.reduce((sum, { maxCopies }) => sum + maxCopies.length, 0);
    const memory = this.#memory.map(({ samplesMiB }) => samplesMiB.at(-1) ?? '?').join(', ');
    this.log(`  healthy after ${seconds} s; ${records} records; ${memory} MiB`);
  }

  #pairWith(node: NodeName): NodeName[] {
    return [node, this.random.pick(NODES.filter((other) => other !== node))];
  }

  #startSender(node: NodeName, name: string, deliver: Deliver): void {
    const sender = `${node}/${name}`;
    const random = this.random.fork();
    const sent: Sent = { sender, maxCopies: [] };
    const meanPauseMs = Math.max(MIN_MEAN_PAUSE_MS, this.durationMs / MAX_REQUESTS_PER_SENDER);
    const pauseMs = (): number => random.below(2 * meanPauseMs);
    this.#sent.push(sent);
    this.#background.repeat(sender, pauseMs, () => sendBatch(sent, deliver, random));
  }

  #watchMemory(node: NodeName): void {
    const samplesMiB: number[] = [];
    const sample = async (): Promise<void> => {
      const metrics = await fetch(`${this.members.url(node)}/metrics`)
        .then((response) => response.text())
        .catch(() => '');
      const bytes = /^minichain_memory_used_bytes\S* (\d+)$/m.exec(metrics)?.[1];
      if (bytes !== undefined) samplesMiB.push(Math.round(Number(bytes) / 2 ** 20));
    };
    this.#memory.push({ node, isLongLived: !this.#mortal.includes(node), samplesMiB });
    this.#background.repeat(`the monitor of ${node}`, () => SAMPLE_PAUSE_MS, sample);
  }

  /** Without faults, no member has an excuse for a missing proof. */
  async #auditAll(): Promise<void> {
    const list = await this.members.client('node1').memberExport();
    for (const node of NODES) {
      const client = this.members.client(node);
      assert.equal(await client.memberExport(), list, `${node} exports another member list`);
      await this.#auditor.audit(client, 'old');
      await this.#auditor.audit(client, 'new');
    }
    this.#auditor.checkAll(list);
  }

  /** Writes a final entry with this key, and returns its cursor. */
  async #mark(key: string): Promise<string> {
    const client = this.members.client('node1');
    await client.submit(JSON.stringify({ key }), { final: true, timeoutMs: PATIENCE_MS });
    for await (const { cursor } of client.history({ key })) return cursor;
    throw new Error(`the history of ${key} is empty`);
  }

  async #readLog(node: NodeName, after: string, endKey: string): Promise<LogEntry[]> {
    const entries: LogEntry[] = [];
    for await (const item of this.members.client(node).history({}, { after, final: true, pageSize: 1000 })) {
      if (item.type === 'undone') throw new Error(`${node} has undone a final block`);
      const { id, height, index, data } = item.entry;
      if (data.includes(endKey)) return entries;
      entries.push({ id, height, index, data });
    }
    throw new Error(`the log of ${node} ends before ${endKey}`);
  }
}
