// Carries messages between a learner's program and real nodes. The program decides whom to dial, whom to drop and which
// chain to follow.
import { count } from '../../../cli/kit/output/format.js';
import { taskQueue } from '../../../common/task-queue.js';
import { linkHeader } from '../../../consensus/block-tree.js';
import type { RuleError } from '../../../consensus/rule-error.js';
import { nowSeconds, systemClock } from '../../../node/base/common/time/clock.js';
import { isLoopback } from '../../../node/base/config/address.js';
import { hostOf, isDialableFrom } from '../../../node/core/peers/protocol/address.js';
import { REJECTED } from '../../../node/core/peers/protocol/announcement.js';
import type { Farewell } from '../../../node/core/peers/protocol/farewell.js';
import type { Body as WireBody, BodyOf } from '../../../node/core/peers/protocol/messages.js';
import { safeDetail } from '../../../node/core/peers/protocol/peer-text.js';
import { LIMITS, encodeTip } from '../../../node/core/peers/protocol/wire.js';
import { failureOf } from '../../../node/core/peers/sessions/failure.js';
import {
  ANSWER_TO,
  emptyAnswer,
  isAddress,
  isRequest,
  plain,
  type Event,
  type Kind,
  type Message,
  type Output,
  type RequestKind,
  type Tip,
} from '../messages.js';
import { Mistake } from '../mistake.js';
import { ChainNews } from './chain-news.js';
import type { Network } from './find-network.js';
import { LinkNews } from './link-news.js';
import { Links, type Link } from './links.js';
import { faultOfEntry, untaughtFaultOfBlock } from './untaught-rules.js';
import { CASES, bytesOf, fromWire, ownTipOf, readTip, toWire, type WireOf } from './wire.js';

/** The peer through which the keyboard reaches the program. */
const USER = 'user';
const ANSWER_MS = 30_000;
/** Far more than a program needs that asks for each block of a long chain at once. */
const MAX_WAITING = 10_000;
/** A longer message counts as several. */
const MESSAGE_CHARS = 4_096;
/** The messages that a peer may send unasked, apart from `goodbye`. */
const UNASKED = [...(Object.keys(ANSWER_TO) as RequestKind[]), 'peers', 'new_transactions'] as const;

export interface BridgeInit {
  readonly name: string;
  readonly network: Network;
  /** Gives the program an event, and returns its answer. */
  readonly exchange: (event: Event) => Promise<Output[]>;
  readonly say: (text: string) => void;
  /** Ends the run with an error. */
  readonly fail: (error: unknown) => void;
}

export class Bridge {
  blocksToMine = 0;
  readonly #init: BridgeInit;
  readonly #links: Links;
  readonly #chainNews: ChainNews;
  readonly #linkNews: LinkNews;
  readonly #genesisTip: Tip;
  /** The names of the open links. */
  readonly #names = new Map<Link, string>();
  /** The peers as the program knows them. They lag behind the links by the events in the queue. */
  readonly #peers = new Map<string, Link>();
  /** A peer cannot fill the queue, because its session is held while one of its events waits. */
  readonly #queue = taskQueue();
  /** The program's messages whose answers it has not got yet. */
  #waiting = 0;
  #lastId = 0;
  #isStopped = false;

  constructor(init: BridgeInit) {
    const { name, network, say, fail } = init;
    const genesis = linkHeader(network.params.genesis.hash, network.params.genesis.header, undefined);
    this.#init = init;
    this.#genesisTip = readTip(encodeTip(genesis));
    this.#chainNews = new ChainNews(genesis, say);
    this.#linkNews = new LinkNews(name, network.firstAddress, say);
    this.#links = new Links(name, network.params, {
      tip: () => this.#chainNews.tip,
      opened: (link) => this.#opened(link),
      closed: (link, farewell) => this.#closed(link, farewell),
      failed: (address, farewell) => {
        const error = this.#isStopped ? undefined : this.#linkNews.failed(address, farewell);
        if (error !== undefined) fail(error);
      },
      redirected: ({ peers }, host) => {
        void this.#tell({ kind: 'peers', peer: USER, body: { peers: this.#usable(peers, host) } });
      },
      crashed: fail,
    });
  }

  async start(): Promise<void> {
    const { name, network } = this.#init;
    const { params, firstAddress } = network;
    await this.#links.listen(isLoopback(hostOf(firstAddress)) ? '127.0.0.1' : '0.0.0.0');
    const body = {
      name,
      now: nowSeconds(systemClock),
      genesis: params.genesis.bytes.toString('hex'),
      addresses: [firstAddress],
      retarget_interval: params.retargetInterval,
      target_spacing: params.targetSpacingSeconds,
    };
    void this.#tell({ kind: 'start', body });
    void this.#connectUser();
  }

  async tick(): Promise<void> {
    await this.#tell({ kind: 'tick', body: { now: nowSeconds(systemClock), mine: this.blocksToMine > 0 } });
  }

  async post(entry: Buffer): Promise<void> {
    const transactions = [{ raw: entry.toString('hex') }];
    await this.#tell({ kind: 'new_transactions', peer: USER, body: { transactions } });
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#links.close('shutting down');
  }

  // From the peers to the program

  async #connectUser(): Promise<void> {
    await this.#tell({ kind: 'hello', peer: USER, body: { advertised_address: '', tip: this.#genesisTip } });
  }

  #opened(link: Link): void {
    const { session, nodeId, key, advertised, dialled } = link;
    // A node id is only a label, and two nodes may have the same.
    const peer = [USER, ...this.#names.values()].includes(nodeId) ? `${nodeId}.${key.slice(0, 6)}` : nodeId;
    const usable = this.#usable(advertised === undefined ? [] : [{ address: advertised }], session.remoteHost);
    const addresses = [...usable.map(({ address }) => address), ...dialled];
    this.#names.set(link, peer);
    this.#linkNews.opened(peer, nodeId, addresses);
    session.handlers = {
      ...session.handlers,
      ...Object.fromEntries(
        UNASKED.map((kind) => [CASES[kind], (value: WireOf<typeof kind>) => this.#receive(link, peer, kind, value)]),
      ),
      getChainLength: () => ({ $case: 'chainLength', value: { tip: encodeTip(this.#chainNews.tip) } }),
    };
    const body = { advertised_address: addresses[0] ?? '', tip: readTip(link.tip) };
    void this.#tell({ kind: 'hello', peer, body }, () => Boolean(this.#peers.set(peer, link)));
  }

  #closed(link: Link, farewell: Farewell): void {
    const peer = this.#names.get(link)!;
    this.#names.delete(link);
    if (!this.#isStopped) this.#linkNews.closed(peer, farewell);
    const forget = (): boolean => this.#peers.get(peer) === link && this.#peers.delete(peer);
    void this.#tell({ kind: 'goodbye', peer, body: { reason: plain(farewell.reason) } }, forget);
  }

  /** Returns the response, if the message is a request and the program answers it. */
  async #receive<K extends Kind>(link: Link, peer: string, kind: K, value: WireOf<K>): Promise<WireBody | undefined> {
    const message = fromWire(peer, kind, value);
    if (message.kind === 'new_block') {
      const fault = this.#refusalOf('a block', peer, message.body.block.raw);
      if (fault !== undefined) {
        const detail = `checked by the bridge, because the course does not teach this rule: ${fault.message}`;
        return { $case: 'verdict', value: { ...REJECTED, code: fault.code, detail } };
      }
    }
    if (!isRequest(message)) return void (await this.#deliver(link, message));
    const id = (this.#lastId = (this.#lastId % 2 ** 30) + 1);
    const answer = (await this.#deliver(link, { ...message, id })).find(
      (output): output is Message => output.kind !== 'dial' && output.peer === peer && output.inReplyTo === id,
    );
    if (answer?.kind === 'verdict' && answer.body.result === 'RESULT_REJECTED')
      this.#init.say(`Your node refused a block from ${peer}: ${answer.body.code || 'it gives no code'}.`);
    return answer && toWire(answer);
  }

  async #deliver(link: Link, message: Message): Promise<Output[]> {
    const { session } = link;
    const event = this.#screened(message, session.remoteHost);
    session.hold();
    const outputs = await this.#tell(event, () => this.#peers.get(message.peer) === link);
    session.release();
    return outputs;
  }

  /** Removes the items of a message that the program cannot judge. */
  #screened(message: Message, host: string): Message {
    const { kind, peer } = message;
    if (kind === 'peers') return { ...message, body: { peers: this.#usable(message.body.peers, host) } };
    if (kind === 'blocks') {
      const end = message.body.blocks.findIndex(({ raw }) => this.#refusalOf('a block', peer, raw));
      return end === -1 ? message : { ...message, body: { blocks: message.body.blocks.slice(0, end) } };
    }
    if (kind !== 'new_transactions' && kind !== 'transactions') return message;
    const transactions = message.body.transactions.filter(({ raw }) => !this.#refusalOf('an entry', peer, raw));
    return { ...message, body: { transactions } };
  }

  #refusalOf(what: 'a block' | 'an entry', peer: string, raw: string): RuleError | undefined {
    const { network, say } = this.#init;
    const fault = (what === 'a block' ? untaughtFaultOfBlock : faultOfEntry)(bytesOf(raw), network.params);
    if (fault !== undefined)
      say(`The bridge, not your node, refused ${what} from ${peer}: ${fault.code}. No stage teaches this rule.`);
    else if (what === 'a block') this.#chainNews.saw(raw);
    return fault;
  }

  /** Returns the addresses in the form that works on this computer, and leaves out those that cannot. */
  #usable(peers: BodyOf<'peers'>['peers'], senderHost: string): BodyOf<'peers'>['peers'] {
    const { published } = this.#init.network;
    return peers
      .flatMap(({ address }) => (published === undefined ? address : (published.get(address) ?? [])))
      .filter((address) => isAddress(address) && isDialableFrom(address, senderHost))
      .slice(0, LIMITS.addresses)
      .map((address) => ({ address }));
  }

  /**
   * Queues an event for the program, and carries out its answer. Never rejects.
   * @param begin is called at the event's turn. If it returns false, the event is left out.
   */
  #tell(event: Event, begin = (): boolean => true): Promise<Output[]> {
    return this.#queue.run(async () => {
      try {
        const outputs = this.#isStopped || !begin() ? [] : await this.#init.exchange(event);
        if (!this.#isStopped) for (const output of outputs) this.#carryOut(output, event);
        return outputs;
      } catch (error) {
        this.#isStopped = true;
        this.#init.fail(error);
        return [];
      }
    });
  }

  // From the program to the peers

  #carryOut(output: Output, cause: Event): void {
    if (output.kind === 'dial') return this.#links.dial(output.address);
    if (output.kind === 'new_block' && cause.kind === 'tick') this.#noteMined(output);
    if ('tip' in output.body) this.#chainNews.named(ownTipOf(output.body.tip));
    if (output.peer === USER) {
      if (isRequest(output)) this.#countWaiting(output, () => this.#tell(emptyAnswer(output, this.#genesisTip)));
      if (output.kind === 'goodbye') this.#countWaiting(output, () => this.#connectUser());
      return;
    }
    const link = this.#peers.get(output.peer);
    if (link === undefined) return;
    if (output.kind === 'goodbye') {
      this.#peers.delete(output.peer);
      link.session.close(output.body.reason);
    } else if (isRequest(output)) this.#countWaiting(output, () => this.#request(link, output));
    // #receive sends the answers.
    else if (output.inReplyTo === undefined) link.session.notify(toWire(output));
  }

  /** @throws Mistake if the program sends messages faster than it takes their answers. */
  #countWaiting({ body }: Message, answer: () => Promise<unknown>): void {
    const weight = Math.ceil(JSON.stringify(body).length / MESSAGE_CHARS);
    if (this.#waiting + weight > MAX_WAITING) {
      throw new Mistake({
        expected: `at most ${count(MAX_WAITING)} messages that wait for an answer, or fewer large ones`,
        got: 'more than that',
        rule: 'Send a request only when you need its answer, and do not answer each answer with new requests.',
        why: 'Each answer is an event, so the waiting messages would multiply until the memory is full.',
      });
    }
    this.#waiting += weight;
    void answer().finally(() => (this.#waiting -= weight));
  }

  #noteMined({ body }: Message<'new_block'>): void {
    const hash = this.#chainNews.saw(body.block.raw);
    if (hash === undefined) return;
    this.blocksToMine = Math.max(0, this.blocksToMine - 1);
    this.#chainNews.mined(hash, body.tip.length - 1);
    if (this.#peers.size === 0) this.#init.say('No other node is connected, so only your node has this block.');
  }

  async #request(link: Link, request: Message<RequestKind>): Promise<void> {
    const kind = ANSWER_TO[request.kind];
    try {
      const value = await link.session.request(toWire(request), CASES[kind], ANSWER_MS);
      const answer = fromWire(request.peer, kind, value);
      if (request.kind === 'new_block' && answer.kind === 'verdict') {
        const detail = safeDetail((value as BodyOf<'verdict'>).detail);
        this.#chainNews.judged(request.peer, request.body.block.raw, answer.body, detail);
      }
      await this.#deliver(link, { ...answer, inReplyTo: request.id! });
    } catch (error) {
      // If no answer comes, the program gets no event.
      const failure = failureOf(error);
      if (failure.of === 'peer') link.session.close(failure.error.code, failure.error.message);
      if (failure.of === 'self') this.#init.fail(error);
    }
  }
}
