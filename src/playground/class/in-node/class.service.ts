import { Inject, Injectable } from '@nestjs/common';
import { ChainService } from '../../../node/core/chain/chain.service.js';
import type { TipChange } from '../../../node/core/chain/chain.events.js';
import { every, type Clock, type Timer } from '../../../node/base/common/time/clock.js';
import type { Service } from '../../../node/base/common/lifecycle.js';
import { guestLabel, guestNumber } from '../../../common/chain-words/guest-label.js';
import { HttpProblem, tryAgainLater } from '../../../node/base/common/http/http-problem.js';
import type { Random } from '../../../node/base/common/random.js';
import { CLOCK, DATABASE, NODE_CONFIG, RANDOM } from '../../../node/base/common/injection-keys.js';
import { formatAddress } from '../../../node/base/config/address.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { isGone, readNetwork } from '../../../node/base/config/own-hosts.js';
import type { Database } from '../../../node/base/storage/database.js';
import { openStoredText, type StoredText } from '../../../node/base/storage/stored-text.js';
import { WorkDesk, type SubmitResult } from './desk/work-desk.js';
import { EventFeed } from '../../../node/api/events/event-feed.js';
import type { ClassEvent } from '../../../node/api/events/event-schemas.js';
import { ClusterControls } from '../../lab/in-node/cluster-controls.js';
import { LabService } from '../../lab/in-node/lab.service.js';
import { MempoolService } from '../../../node/core/mempool/mempool.service.js';
import { BlockBoard } from './block-board.js';
import type { ChainEnd, ClassSettings, ClassView, GuestChange } from './class-schemas.js';
import { Guests, type Guest, type GuestStream } from './guests.js';
import { charactersOf, plainLine } from './plain-line.js';
import { newRoomCode } from './room-code.js';
import { RoomNotifier } from './room-notifier.js';
import { wrongType } from './wrong-type.js';

const MAX_TEXT_CHARACTERS = 200;
const MAX_MESSAGES = 50;
/** The nodes resume their configured mining once no guest has mined for this long. */
const GUESTS_IDLE_MS = 60_000;
const ADDRESS_POLL_MS = 2_000;
/** Range to which the hash rate claimed by a phone is clamped, in hashes per second. */
const SPEEDS = { min: 10_000, max: 100_000_000 };

type Message = Omit<ClassView['messages'][number], 'name'>;

/** The unvalidated body of a join request. */
export interface JoinRequest {
  readonly code?: unknown;
  readonly name?: unknown;
  readonly rate?: unknown;
}

/** Manages a room of guests who mine on their phones, and carries out the teacher's commands. */
@Injectable()
export class ClassService implements Service {
  readonly code: string;
  /** The marker of assignments reads this to name a program's mistake. */
  lastRefusal: ClassView['lastRefusal'];
  readonly #config: NodeConfig['class'];
  readonly #guests: Guests;
  readonly #board: BlockBoard;
  readonly #notifier: RoomNotifier;
  readonly #speeds = new WeakMap<Guest, number | undefined>();
  readonly #storedApproval: StoredText;
  readonly #storedMode: StoredText;
  #port: number;
  #messages: Message[] = [];
  #isOpen = true;
  /** Whether the teacher has ended the lesson on the page. */
  #isOver = false;
  #approvesNames: boolean;
  /** Whether the teacher has hidden or removed a name since the node started. */
  #hasRejectedName = false;
  /** Whether the node started with approval on. It no longer knows whether a rejected name was the reason. */
  readonly #beganWithApproval: boolean;
  #isAddressGone = false;
  #addressWatch: Timer | undefined;
  /**
   * Set while the nodes leave the mining to the guests. It fires once no guest has mined for GUESTS_IDLE_MS, and the
   * nodes then resume mining.
   */
  #leaving: Timer | undefined;

  constructor(
    @Inject(NODE_CONFIG) config: NodeConfig,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(RANDOM) random: Random,
    @Inject(DATABASE) database: Database,
    private readonly chain: ChainService,
    private readonly mempool: MempoolService,
    private readonly desk: WorkDesk,
    private readonly lab: LabService,
    private readonly cluster: ClusterControls,
    private readonly feed: EventFeed,
  ) {
    this.#config = config.class;
    this.#port = config.class.port ?? 0;
    this.#storedApproval = openStoredText(database, 'class_approves_names');
    this.#storedMode = openStoredText(database, 'class_mode');
    // A damaged value must not let a rejected name in.
    this.#approvesNames = (this.#storedApproval.load() ?? 'false') !== 'false';
    this.#beganWithApproval = this.#approvesNames;
    this.code = (config.class.code ?? newRoomCode((count) => random.bytes(count))).toUpperCase();
    this.#guests = new Guests(config.class.maxGuests, clock, random, ({ miner }) => {
      if (miner !== undefined) desk.leave(miner);
    });
    this.#board = new BlockBoard(chain);
    const onRoomSent = (): void => this.#emit('guests');
    this.#notifier = new RoomNotifier({ guests: this.#guests, board: this.#board, desk, clock, onRoomSent });
  }

  start(): void {
    if (this.#storedMode.load() === 'fastest') this.desk.mode = 'fastest';
    this.#guests.lastNumber = this.#board.read();
    this.chain.events.on('tip', (change) => this.#onTip(change));
    this.desk.events.on('work', (work) => {
      for (const guest of this.#guests.all) this.#notifier.work(guest, work);
    });
    this.#addressWatch = every(this.clock, ADDRESS_POLL_MS, () => this.#noteAddress());
  }

  stop(): void {
    this.#addressWatch?.cancel();
    this.endStreams();
  }

  get url(): string {
    return `http://${formatAddress({ host: this.#config.host, port: this.#port })}/?r=${this.code}`;
  }

  listensOn(port: number): void {
    this.#port = port;
  }

  // Guest actions.

  /** @throws HttpProblem */
  join({ code, name, rate }: JoinRequest): Guest {
    if (typeof code !== 'string') throw new HttpProblem(403, 'wrong-code', wrongType('code', code));
    if (code.trim().toUpperCase() !== this.code) {
      throw new HttpProblem(403, 'wrong-code', 'This room code is wrong: please scan the QR code again.');
    }
    if (!this.#isOpen) throw new HttpProblem(403, 'room-closed', 'The teacher has closed the room to new guests.');
    const guest = this.#guests.add(name, this.#approvesNames ? 'waiting' : 'here');
    const { min, max } = SPEEDS;
    this.#speeds.set(guest, typeof rate === 'number' && rate > 0 ? Math.min(max, Math.max(min, rate)) : undefined);
    this.#updateMiner(guest);
    this.#notifier.roomSoon();
    return guest;
  }

  /**
   * Authenticates a guest's request and applies the guest's rate limit.
   * @throws HttpProblem if the guest is unknown or sends too many requests.
   */
  admit(id: unknown): Guest {
    const guest = this.#guests.withId(id);
    const nowMs = this.clock.monotonicMs();
    if (!guest.requests.takeWhole(1, nowMs)) {
      const waitMs = guest.requests.msUntil(1, nowMs);
      throw tryAgainLater(
        429,
        'too-many-requests',
        'Your phone is sending too many requests',
        Math.ceil(waitMs / 1000),
      );
    }
    return guest;
  }

  /**
   * Starts sending events to the guest. A second stream replaces the first.
   * @throws HttpProblem
   */
  connect(guest: Guest, stream: GuestStream): void {
    this.#guests.markConnected(guest);
    guest.stream?.send('elsewhere', {});
    guest.stream?.end();
    guest.stream = stream;
    this.#notifier.greet(guest);
    this.#notifier.roomSoon();
  }

  disconnected(guest: Guest, stream: GuestStream): void {
    if (guest.stream !== stream) return;
    guest.stream = undefined;
    guest.seenMs = this.clock.monotonicMs();
    this.#notifier.roomSoon();
  }

  /** @throws HttpProblem */
  async found(guest: Guest, work: unknown, nonce: unknown): Promise<SubmitResult> {
    if (typeof work !== 'string') throw new HttpProblem(400, 'bad-request', wrongType('work', work));
    if (typeof nonce !== 'number') throw new HttpProblem(400, 'bad-request', wrongType('nonce', nonce, 'a number'));
    if (nonce !== nonce >>> 0) {
      throw new HttpProblem(400, 'bad-request', 'The field "nonce" must be a whole number from 0 to 4294967295.');
    }
    if (guest.miner === undefined) return { kind: 'refused', detail: 'The teacher has to let you in first.' };
    const result = await this.desk.submit(guest.miner, { work, nonce });
    guest.seenMs = this.clock.monotonicMs();
    if (result.kind === 'share' || result.kind === 'block') {
      guest.shares += 1;
      this.#leaveMiningToGuests();
    } else this.lastRefusal = { code: result.kind, detail: result.detail };
    if (result.kind === 'block') this.#notifier.you(guest);
    return result;
  }

  /**
   * Posts a text as an entry. The chain does not record the author.
   * @throws HttpProblem, or any error of MempoolService.submit.
   */
  async post(guest: Guest, input: unknown): Promise<string> {
    if (typeof input !== 'string') throw new HttpProblem(400, 'bad-text', wrongType('text', input));
    const text = plainLine(input);
    if (text === '' || charactersOf(text).length > MAX_TEXT_CHARACTERS) {
      throw new HttpProblem(400, 'bad-text', `A message has 1 to ${MAX_TEXT_CHARACTERS} letters.`);
    }
    if (guest.miner === undefined) throw new HttpProblem(403, 'waiting', 'The teacher has to let you in first.');
    const nowMs = this.clock.monotonicMs();
    if (!guest.texts.takeWhole(1, nowMs)) {
      const waitMs = guest.texts.msUntil(1, nowMs);
      throw tryAgainLater(429, 'too-many-requests', 'You are sending messages too quickly', Math.ceil(waitMs / 1000));
    }
    const { id } = await this.mempool.submit(text);
    const message = { number: guest.number, text, atMs: this.clock.nowMs(), entryId: id };
    this.#messages = [message, ...this.#messages].slice(0, MAX_MESSAGES);
    this.#emit('message', guest.number);
    return id;
  }

  // Teacher actions.

  view(): ClassView {
    const nowMs = this.clock.monotonicMs();
    return {
      url: this.url,
      code: this.code,
      isAddressGone: this.#isAddressGone,
      isOpen: this.#isOpen,
      mode: this.desk.mode,
      approvesNames: this.#approvesNames,
      // The maximum number of guests. The field cannot be renamed, because `most` is part of the released API.
      most: this.#guests.max,
      guests: this.#guests.all.map(({ number, name, state, miner, shares, blocks, stream, seenMs }) => ({
        number,
        name,
        state,
        hashesPerSecond: miner === undefined ? 0 : Math.round(this.desk.speedOf(miner)),
        shares,
        blocks,
        lastSeenSeconds: stream === undefined ? Math.max(1, Math.round((nowMs - seenMs) / 1000)) : 0,
      })),
      messages: this.#messages.map((message) => ({
        ...message,
        name: this.#guests.withNumber(message.number)?.name ?? guestLabel(message.number),
      })),
      ...(this.lastRefusal && { lastRefusal: this.lastRefusal }),
    };
  }

  set({ mode, approvesNames, isOpen }: ClassSettings): void {
    if (isOpen !== undefined) this.#isOpen = isOpen;
    if (approvesNames !== undefined) this.#approvesNames = approvesNames;
    if (approvesNames === false) {
      // A rejected name may be among those that are waiting.
      const state = this.#hasRejectedName || this.#beganWithApproval ? 'hidden' : 'here';
      for (const guest of this.#guests.all) if (guest.state === 'waiting') this.#setState(guest, state);
    }
    if (mode !== undefined && mode !== this.desk.mode) {
      this.desk.mode = mode;
      for (const guest of this.#guests.all) this.#notifier.you(guest);
    }
    this.#emit('settings');
    this.#store();
  }

  /** @throws HttpProblem */
  change(number: number, { state }: GuestChange): void {
    const guest = this.#guests.withNumber(number);
    if (guest === undefined) throw new HttpProblem(404, 'unknown-guest', `there is no guest ${number} in this class`);
    this.#setState(guest, state);
    this.#notifier.roomSoon();
    this.#hasRejectedName ||= state === 'hidden' || state === 'removed';
    // A removed student could otherwise join again at once, as a new guest.
    if (state === 'removed') this.set({ approvesNames: true });
    else this.#store();
  }

  /** @throws HttpProblem if this node is not run by a cluster, because only a cluster can end the class. */
  checkEnd(): void {
    this.cluster.checkCluster();
  }

  /** Ends the class and stops all nodes of the cluster. */
  async end(chain: ChainEnd): Promise<void> {
    this.#isOver = true;
    this.#isOpen = false;
    this.endStreams();
    try {
      this.#store();
    } finally {
      await this.cluster.endCluster(chain);
    }
  }

  /**
   * Closes the event streams, because the HTTP servers would otherwise wait for them to end before shutting down. If
   * only this node stops, the phones keep reconnecting as after a crash, until the restarted node asks them to join.
   */
  endStreams(): void {
    this.#notifier.close(this.#isOver || this.cluster.isEnding);
  }

  /**
   * Stores the settings for the node's next start, which are the defaults once the lesson is over. Guests are never
   * stored, so a room that stayed closed would lock the whole class out, and only approval can keep a rejected name
   * out. Call this last, so that a full disk does not keep the teacher from hiding a name.
   */
  #store(): void {
    const approval = String(!this.#isOver && (this.#approvesNames || this.#hasRejectedName || !this.#isOpen));
    if (approval !== (this.#storedApproval.load() ?? 'false')) this.#storedApproval.save(approval, 'now');
    const mode = this.#isOver ? 'all' : this.desk.mode;
    if (mode !== (this.#storedMode.load() ?? 'all')) this.#storedMode.save(mode, 'now');
  }

  #noteAddress(): void {
    const isGoneNow = isGone(this.#config.host, readNetwork());
    if (isGoneNow === this.#isAddressGone) return;
    this.#isAddressGone = isGoneNow;
    this.#emit('settings');
  }

  #setState(guest: Guest, state: Guest['state']): void {
    guest.state = state;
    this.#updateMiner(guest);
    this.#notifier.you(guest);
    if (state === 'removed') guest.stream?.end();
    else this.#notifier.work(guest);
  }

  /** Registers or unregisters the guest as a miner, according to its state. */
  #updateMiner(guest: Guest): void {
    const mayMine = guest.state === 'here' || guest.state === 'hidden';
    if (mayMine && guest.miner === undefined) {
      guest.miner = this.desk.join(guestLabel(guest.number), this.#speeds.get(guest));
    } else if (!mayMine && guest.miner !== undefined) {
      this.desk.leave(guest.miner);
      guest.miner = undefined;
    }
  }

  #leaveMiningToGuests(): void {
    if (this.#leaving === undefined) void this.lab.leaveMining(true);
    this.#leaving?.cancel();
    this.#leaving = this.clock.after(GUESTS_IDLE_MS, () => {
      this.#leaving = undefined;
      void this.lab.leaveMining(false);
    });
  }

  #onTip(change: TipChange): void {
    const { added, removed } = this.#board.follow(change);
    for (const [blocks, sign] of [[added, 1] as const, [removed, -1] as const]) {
      for (const { miner } of blocks) {
        const guest = this.#guests.withNumber(guestNumber(miner) ?? 0);
        if (guest !== undefined) guest.blocks += sign;
      }
    }
    for (const block of added) if (this.#board.latest.includes(block)) this.#notifier.block(block);
    this.#notifier.roomSoon();
  }

  #emit(change: ClassEvent['change'], number: number | null = null): void {
    this.feed.emit({ type: 'class', change, number });
  }
}
