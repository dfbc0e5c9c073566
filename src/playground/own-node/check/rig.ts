// One copy of the learner's program, with its clock, its scripted peers, and a record of what was said.
import { LIMITS } from '../../../node/core/peers/protocol/wire.js';
import type { RunRecord } from '../../assignments/solution.js';
import { readLine, writeLine } from '../lines.js';
import {
  ANSWER_TO,
  emptyAnswer,
  isRequest,
  type Body,
  type Event,
  type Kind,
  type Message,
  type Output,
  type RequestKind,
} from '../messages.js';
import type { Program } from '../program.js';
import { Audit } from './audit.js';
import { branchOf, headerOf, tipOf, type Blocks, type Known } from './blocks.js';
import { RULES, check } from './rules.js';

/** A day after the genesis. */
export const START_TIME = Date.UTC(2026, 0, 2) / 1000;
/** Enough for a program that fetches the longest chain of any stage block by block. */
const MAX_EVENTS_IN_A_ROW = 3000;
const MAX_MINING_TICKS = 100;
/** Bounds the memory of a stage, which keeps every line. A usual solution prints less than a twentieth of this. */
const MAX_PRINTED_MB = 150;
const KEPT_NOTES = 12;

export interface Peer {
  readonly name: string;
  readonly address: string;
  readonly received: Message[];
  /** The peer answers honestly, from the branch that ends here. */
  tip: Known;
  /** Its answer to get_peers. */
  knows: readonly string[];
  maxHeaders: number;
  /** The requests that it does not answer. */
  ignores: readonly Kind[];
  isOpen: boolean;
  isReachable: boolean;
  mayBeDropped: boolean;
  /** If set, the peer is not scripted, and this gets its messages. */
  forward?: (message: Message) => void;
}

export interface Exchange {
  readonly kind: Event['kind'];
  readonly input: string;
  readonly note: string | undefined;
  output?: string;
  /** Marks idle ticks, heartbeats and the like, which the report of a failure leaves out. */
  isRoutine?: boolean;
}

/** What the copies of the program share during one stage. */
export interface Bench {
  readonly blocks: Blocks;
  readonly signal: AbortSignal;
  readonly record: RunRecord;
  readonly rigs: Rig[];
  /** What has happened in a network of copies. */
  readonly story: string[];
  printedChars: number;
  /** The copy whose dialogue a failure shows. */
  current?: Rig;
  readonly startProgram: (onNote: (line: string) => void) => Program;
  readonly log: ((line: string) => void) | undefined;
}

/** Returns the bodies of the messages of one kind that the program has sent to the peer. */
export function sentTo<K extends Kind>(peer: Peer, kind: K): Body<K>[] {
  return peer.received.filter((message) => message.kind === kind).map(({ body }) => body as Body<K>);
}

export class Rig {
  readonly blocks: Blocks;
  readonly program: Program;
  readonly peers = new Map<string, Peer>();
  readonly dials: string[] = [];
  readonly dialogue: Exchange[] = [];
  /** The last lines of the program's standard error. */
  readonly notes: string[] = [];
  now = START_TIME;
  /** The kinds of events and messages that the stage is not about. */
  routine: readonly (Event | Output)['kind'][] = ['tick', 'ping', 'pong', 'get_peers', 'peers', 'verdict', 'dial'];
  /** The block that the program is being asked about. A failure shows its values. */
  subject: Known | undefined;
  onDial = (address: string): void => {
    const peer = this.peers.values().find((each) => each.address === address);
    if (peer?.isReachable && !peer.isOpen) this.#open(peer);
  };
  readonly #audit: Audit;
  readonly #queue: { readonly event: Event; readonly note?: string | undefined }[] = [];
  #lastId = 0;

  constructor(
    private readonly bench: Bench,
    readonly name = 'ada',
  ) {
    this.blocks = bench.blocks;
    this.#audit = new Audit(bench.blocks, name);
    this.program = bench.startProgram((line) => {
      if (this.notes.push(line) > KEPT_NOTES) this.notes.shift();
      bench.log?.(`${name} |   ${line}`);
    });
    bench.rigs.push(this);
  }

  start(addresses: readonly string[] = []): Promise<void> {
    const { params, genesis } = this.blocks;
    const settings = { retarget_interval: params.retargetInterval, target_spacing: params.targetSpacingSeconds };
    return this.#tell({
      kind: 'start',
      body: { name: this.name, now: this.now, genesis: genesis.raw, addresses, ...settings },
    });
  }

  /** Describes a peer that is not connected yet. */
  peer(name: string, more: Partial<Peer> = {}): Peer {
    const script = { tip: this.blocks.genesis, knows: [], maxHeaders: LIMITS.headers, ignores: [] };
    const flags = { isOpen: false, isReachable: false, mayBeDropped: false };
    const peer = { name, address: `${name}:9091`, received: [], ...script, ...flags, ...more };
    this.peers.set(name, peer);
    return peer;
  }

  async connect(name: string, more: Partial<Peer> = {}): Promise<Peer> {
    const peer = this.peer(name, more);
    this.#open(peer);
    await this.#flush();
    return peer;
  }

  async disconnect(...peers: Peer[]): Promise<void> {
    for (const peer of peers) {
      peer.isReachable = false;
      await this.send(peer, 'goodbye', { reason: 'leaving' });
    }
  }

  send<K extends Kind>(peer: Peer, kind: K, body: Body<K>, note?: string): Promise<void> {
    return this.#tell({ kind, peer: peer.name, body } as Message, note);
  }

  /** Delivers a message that another copy has sent. */
  deliver(from: Peer, message: Message): Promise<void> {
    return this.#tell({ ...message, peer: from.name });
  }

  async ask<K extends RequestKind>(
    peer: Peer,
    kind: K,
    body: Body<K>,
    note?: string,
  ): Promise<Body<(typeof ANSWER_TO)[K]>> {
    const id = ++this.#lastId;
    await this.#tell({ kind, peer: peer.name, id, body } as Message, note);
    const answer = peer.received.findLast(({ inReplyTo }) => inReplyTo === id);
    check(answer, `"${ANSWER_TO[kind]}" for ${peer.name}, with "in_reply_to":${id}`, 'no answer', RULES.answer);
    return answer.body as Body<(typeof ANSWER_TO)[K]>;
  }

  async askTip(peer: Peer): Promise<Known> {
    const { tip } = await this.ask(peer, 'ping', { tip: tipOf(peer.tip) });
    // The audit has refused any tip that is not known.
    return this.blocks.find(tip.hash)!;
  }

  tick(seconds = 1, mine = false): Promise<void> {
    this.now += seconds;
    return this.#tell({ kind: 'tick', body: { now: this.now, mine } });
  }

  /** Time is counted in ticks, so a busy machine changes no result. */
  async until(condition: () => boolean, seconds: number): Promise<boolean> {
    for (let second = 0; second < seconds && !condition(); second++) await this.tick();
    return condition();
  }

  async wait(seconds: number): Promise<void> {
    await this.until(() => false, seconds);
  }

  /** Lets the program mine until it sends a block of its own. */
  async mine(): Promise<Known> {
    const { mined } = this.#audit;
    const before = mined.length;
    for (let ticks = 0; ticks < MAX_MINING_TICKS && mined.length === before; ticks++) await this.tick(0, true);
    const [own, ...more] = mined.slice(before);
    check(own, 'a new_block with a block of your own', `none in ${MAX_MINING_TICKS} ticks`, RULES.mine);
    check(more.length === 0, 'one block for a tick', `${more.length + 1} blocks`, RULES.mine);
    return own;
  }

  /** Decides whether a failure shows the last event of this kind. */
  setShown(kind: Event['kind'], isShown: boolean): void {
    const exchange = this.dialogue.findLast((each) => each.kind === kind);
    if (exchange !== undefined) exchange.isRoutine = !isShown;
  }

  #open(peer: Peer): void {
    peer.isOpen = true;
    const body = { advertised_address: peer.address, tip: tipOf(peer.tip) };
    const note = peer.tip.parent && `the tip of ${peer.name} is ${peer.tip.label}`;
    this.#queue.push({ event: { kind: 'hello', peer: peer.name, body }, note });
  }

  /** Returns when the program and the scripted peers have nothing more to say to each other. */
  #tell(event: Event, note?: string): Promise<void> {
    this.#queue.push({ event, note });
    return this.#flush();
  }

  async #flush(): Promise<void> {
    for (let count = 0; this.#queue.length > 0; count++) {
      check(count < MAX_EVENTS_IN_A_ROW, 'that the messages come to an end', `${count} in a row`, RULES.circle);
      const { event, note } = this.#queue.shift()!;
      const sender = 'peer' in event ? this.peers.get(event.peer) : undefined;
      if (sender?.isOpen === false) continue;
      if (sender && event.kind === 'goodbye') sender.isOpen = false;
      await this.#exchange(event, note);
    }
  }

  async #exchange(event: Event, note: string | undefined): Promise<void> {
    this.bench.signal.throwIfAborted();
    this.bench.current = this;
    const exchange: Exchange = { kind: event.kind, input: writeLine(event), note };
    this.dialogue.push(exchange);
    this.bench.log?.(`${this.name} in  ${exchange.input}`);
    // The answer is trimmed, and without a copy it would keep the uncounted spaces in memory.
    exchange.output = structuredClone(await this.program.exchange(exchange.input));
    this.bench.log?.(`${this.name} out ${exchange.output}`);
    this.bench.printedChars += exchange.output.length;
    const isModest = this.bench.printedChars <= MAX_PRINTED_MB * 1e6;
    check(isModest, `at most ${MAX_PRINTED_MB} MB of output in one stage`, 'more', RULES.volume);
    const outputs = readLine(exchange.output);
    this.bench.record.hasValidAnswer = true;
    this.#audit.checkLine(
      event,
      outputs.filter((output) => output.kind !== 'dial'),
    );
    for (const output of outputs) if (output.kind !== 'dial') this.#receive(output);
    // A dial may reopen a connection that the same line has closed.
    for (const { address } of outputs.filter((output) => output.kind === 'dial')) {
      this.dials.push(address);
      this.onDial(address);
    }
    const isMining = event.kind === 'tick' && event.body.mine;
    exchange.isRoutine = !note && !isMining && [event, ...outputs].every(({ kind }) => this.routine.includes(kind));
  }

  #receive(message: Message): void {
    const peer = this.peers.get(message.peer);
    const got = `"${message.kind}" for "${message.peer}", who is not connected`;
    check(peer?.isOpen, 'messages only for connected peers', got, RULES.connected);
    peer.received.push(message);
    if (message.kind === 'goodbye') {
      check(peer.mayBeDropped, `that ${peer.name} stays connected`, `a goodbye for ${peer.name}`, RULES.keepPeer);
      peer.isOpen = false;
    }
    if (peer.forward) peer.forward(message);
    else if (isRequest(message) && !peer.ignores.includes(message.kind))
      this.#queue.push({ event: answerOf(peer, message) });
  }
}

function answerOf(peer: Peer, request: Message<RequestKind>): Message {
  const envelope = { peer: peer.name, inReplyTo: request.id! };
  const among = (hashes: readonly string[]): Known[] => {
    const byHash = new Map(branchOf(peer.tip).map((known) => [known.hash, known]));
    return hashes.flatMap((hash) => byHash.get(hash) ?? []);
  };
  if (request.kind === 'get_peers')
    return { ...envelope, kind: 'peers', body: { peers: peer.knows.map((address) => ({ address })) } };
  if (request.kind === 'get_blocks')
    return { ...envelope, kind: 'blocks', body: { blocks: among(request.body.hashes).map(({ raw }) => ({ raw })) } };
  if (request.kind !== 'get_headers') return emptyAnswer(request, tipOf(peer.tip));
  const from = (among(request.body.locator)[0]?.node.height ?? 0) + 1;
  const headers = branchOf(peer.tip).slice(from, from + peer.maxHeaders);
  return { ...envelope, kind: 'headers', body: { headers: headers.map((known) => ({ raw: headerOf(known) })) } };
}
