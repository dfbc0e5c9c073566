// Copies of the program in a simulated network. One event runs at a time, on a clock of our own, so a program that
// uses no randomness has the same run each time.
import type { Entry } from '../../../consensus/transaction.js';
import type { Message } from '../messages.js';
import { idOf, type Known } from './blocks.js';
import { Rig, START_TIME, type Bench, type Peer } from './rig.js';
import { RULES, check, type Rule } from './rules.js';
import { labelOf, post } from './stages/steps.js';

const MAX_TASKS_PER_SECOND = 2000;
const PATIENCE_SECONDS = 40;

/** Says whether the copies with these numbers can have a link. */
export type Shape = (a: number, b: number) => boolean;
export const ANY_LINK: Shape = () => true;

interface Task {
  readonly atMs: number;
  readonly from: Rig;
  readonly to: Rig;
  readonly run: () => Promise<void>;
}

/** A copy that has not reached a goal yet. */
interface Lag {
  readonly rig: Rig;
  readonly problem: string;
}

const numberOf = ({ name }: Rig): number => Number(name.slice(1));
const namesOf = (rigs: readonly Rig[]): string => rigs.map(({ name }) => name).join(', ');
/** Each copy has one scripted peer, through which the checker posts entries and asks for the tip. */
const userOf = (rig: Rig): Peer => rig.peers.get('user')!;
const isLinked = (a: Rig, b: Rig): boolean => a.peers.get(b.name)?.isOpen === true;

export class Network {
  readonly #delays: Buffer;
  readonly #tasks: Task[] = [];
  readonly #origins = new Map<Entry, Rig>();
  #nodes: Rig[] = [];
  #shape = ANY_LINK;
  #nowMs = 0;

  constructor(private readonly bench: Bench) {
    this.#delays = bench.blocks.random();
  }

  note(text: string): void {
    this.bench.story.push(`${String(Math.floor(this.#nowMs / 1000)).padStart(3)} s  ${text}`);
  }

  async start(first?: Rig): Promise<Rig> {
    const rig = new Rig(this.bench, `n${this.#nodes.length + 1}`);
    this.note(`${rig.name} starts${first ? `, and knows only the address of ${first.name}` : ''}.`);
    this.#nodes.push(rig);
    rig.now = START_TIME + this.#nowMs / 1000;
    rig.onDial = (address): void => {
      const to = this.#nodes.find(({ name }) => address === `${name}:9091`);
      if (to && to !== rig) this.#later(rig, to, () => this.#link(rig, to));
    };
    await rig.start(first ? [`${first.name}:9091`] : []);
    await rig.connect('user', { address: '' });
    return rig;
  }

  async reshape(shape: Shape, text: string): Promise<void> {
    this.note(text);
    this.#shape = shape;
    for (const [a, b] of this.#pairs())
      if (!this.#mayLink(a, b) && isLinked(a, b)) await a.disconnect(a.peers.get(b.name)!);
  }

  async kill(dead: Rig): Promise<void> {
    this.note(`${dead.name} is killed, and says no goodbye.`);
    await dead.program.stop();
    this.#nodes = this.#nodes.filter((rig) => rig !== dead);
    const neighbours = this.#nodes.filter((rig) => isLinked(rig, dead));
    for (const rig of neighbours) rig.peers.get(dead.name)!.mayBeDropped = true;
    await this.#until(`${namesOf(neighbours)} drop ${dead.name}`, RULES.dropSilent, () => {
      const rig = neighbours.find((each) => isLinked(each, dead));
      return rig && { rig, problem: `${rig.name} is still connected to ${dead.name}` };
    });
  }

  async wait(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      const endMs = this.#nowMs + 1000;
      for (let count = 0, task = this.#takeTask(endMs); task !== undefined; count++, task = this.#takeTask(endMs)) {
        check(count < MAX_TASKS_PER_SECOND, 'a calm network', `${count} messages in one second`, RULES.relayOnce);
        this.#nowMs = task.atMs;
        if (this.#nodes.includes(task.to)) await task.run();
      }
      this.#nowMs = endMs;
      for (const rig of this.#nodes) await rig.tick();
    }
  }

  async post(rig: Rig, text: string): Promise<Entry> {
    const entry = rig.blocks.entry(text);
    this.note(`A user gives ${rig.name} ${labelOf(entry)}.`);
    this.#origins.set(entry, rig);
    await post(rig, userOf(rig), [entry]);
    return entry;
  }

  async mine(rig: Rig, count = 1): Promise<Known> {
    let block = await rig.mine();
    for (let mined = 1; mined < count; mined++) block = await rig.mine();
    this.note(`${rig.name} mines ${count > 1 ? `${count} blocks, up to ` : ''}block ${block.node.height}.`);
    return block;
  }

  expectLinks(): Promise<void> {
    return this.#until('all possible links are open', RULES.redial, () => {
      const pair = this.#pairs().find(([a, b]) => this.#mayLink(a, b) && !isLinked(a, b));
      return pair && { rig: pair[0], problem: `${pair[0].name} and ${pair[1].name} are not connected` };
    });
  }

  expectTip(wanted: Known, rule: Rule, nodes = this.#nodes): Promise<void> {
    return this.#until(`${namesOf(nodes)} follow ${wanted.label}`, rule, async () => {
      for (const rig of nodes) {
        const tip = await rig.askTip(userOf(rig));
        if (tip !== wanted) return { rig, problem: `${rig.name} has ${tip.label}` };
      }
      return undefined;
    });
  }

  /** Lets `miner` mine when the entries have reached all copies. */
  async expectMined(miner: Rig, entries: readonly Entry[], rule: Rule): Promise<void> {
    for (const entry of entries)
      await this.#until(`all nodes have "${entry.data}"`, rule, () => this.#findStuck(entry));
    const block = await this.mine(miner);
    for (const entry of entries) {
      const expected = `${labelOf(entry)} in the chain of ${miner.name}`;
      check(miner.blocks.isMined(entry.id, block), expected, 'a chain without it', RULES.mineEntries);
    }
    await this.expectTip(block, RULES.relay);
  }

  async #until(goal: string, rule: Rule, findLag: () => Lag | undefined | Promise<Lag | undefined>): Promise<void> {
    for (let second = 0; ; second++) {
      const lag = await findLag();
      if (lag === undefined) return this.note(`Yes: ${goal}.`);
      this.bench.current = lag.rig;
      check(second < PATIENCE_SECONDS, `that ${goal}`, `after ${second} seconds, ${lag.problem}`, rule);
      await this.wait(1);
    }
  }

  /** Blames the copy that has not passed the entry on, or else the one that has lost it. */
  async #findStuck(entry: Entry): Promise<Lag | undefined> {
    const holders: Rig[] = [];
    for (const rig of this.#nodes) {
      const tip = await rig.askTip(userOf(rig));
      const { ids } = await rig.ask(userOf(rig), 'get_mempool', {});
      rig.setShown('get_mempool', false);
      if (ids.includes(idOf(entry)) || rig.blocks.isMined(entry.id, tip)) holders.push(rig);
    }
    const lacking = this.#nodes.filter((rig) => !holders.includes(rig));
    if (lacking.length === 0) return undefined;
    const rig = holders.find((a) => lacking.some((b) => isLinked(a, b))) ?? this.#origins.get(entry)!;
    return { rig, problem: `it is in neither the mempool nor the chain of ${namesOf(lacking)}` };
  }

  /** Each link has its own delay, of 50 to 560 ms. */
  #later(from: Rig, to: Rig, run: () => Promise<void>): void {
    const atMs = this.#nowMs + 50 + 2 * this.#delays.readUInt8(numberOf(from) * numberOf(to));
    this.#tasks.push({ atMs, from, to, run });
  }

  /** Ties are decided by the copies' numbers, so the order in which a program lists its peers has no effect. */
  #takeTask(beforeMs: number): Task | undefined {
    this.#tasks.sort(
      (a, b) => a.atMs - b.atMs || numberOf(a.from) - numberOf(b.from) || numberOf(a.to) - numberOf(b.to),
    );
    return (this.#tasks[0]?.atMs ?? Infinity) < beforeMs ? this.#tasks.shift() : undefined;
  }

  async #link(a: Rig, b: Rig): Promise<void> {
    if (!this.#nodes.includes(a) || !this.#mayLink(a, b) || isLinked(a, b) || isLinked(b, a)) return;
    const [tipOfA, tipOfB] = [await a.askTip(userOf(a)), await b.askTip(userOf(b))];
    const carry = (from: Rig, to: Rig, message: Message): void =>
      this.#later(from, to, () => to.deliver(to === a ? bAtA : aAtB, message));
    const bAtA: Peer = await a.connect(b.name, { tip: tipOfB, forward: (message) => carry(a, b, message) });
    const aAtB: Peer = await b.connect(a.name, { tip: tipOfA, forward: (message) => carry(b, a, message) });
  }

  #mayLink(a: Rig, b: Rig): boolean {
    return this.#shape(numberOf(a), numberOf(b));
  }

  #pairs(): [Rig, Rig][] {
    return this.#nodes.flatMap((a) => this.#nodes.filter((b) => b !== a).map((b): [Rig, Rig] => [a, b]));
  }
}
