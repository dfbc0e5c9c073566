import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Inject, Injectable, type BeforeApplicationShutdown, type OnApplicationBootstrap } from '@nestjs/common';
import { count } from '../../common/words.js';
import type { BlockNode } from '../../consensus/block-tree.js';
import { Finality, quorumOf, type Vote } from '../../consensus/finality.js';
import { signVote, type SignedVote } from '../../consensus/vote.js';
import { ChainService } from '../chain/chain.service.js';
import type { Clock, Timer } from '../common/clock.js';
import { EventHub, type EventSource } from '../common/event-hub.js';
import { Faults } from '../common/faults.js';
import type { Logger } from '../common/logger.js';
import { CLOCK, LOGGER, NODE_CONFIG } from '../common/tokens.js';
import type { NodeConfig } from '../config/node-config.js';
import { DATABASE } from '../storage/database-token.js';
import type { Database } from '../storage/database.js';
import { openPastVotes, type PastVotes } from './past-votes.store.js';
import type { MemberView } from './members-schemas.js';
import { RollCall } from './roll-call.js';
import { VoteFile, type KeptVotes } from './vote-file.js';
import { Voters } from './voters.js';

/** A tip that is not final after so long makes the node ask others for their votes. Then it waits longer each time. */
const PATIENCE_MS = 2_000;
/** So often it also asks when all is final, to know who is there. */
const MOST_PATIENCE_MS = 60_000;
/** The node stands still while votes go to disk. Under load it begins a new round after so many times that long. */
const PAUSE_PER_SAVE = 30;
/** And so much later for each further block that waits: round after round would take a third of the node's time. */
const PAUSE_PER_BLOCK_MS = 100;
const MOST_PAUSE_MS = 1_000;

export interface MembersEventMap {
  /** Votes that peers may not know. */
  readonly votes: readonly SignedVote[];
  /** The tip has not become final for a while: peers may know more. */
  readonly overdue: undefined;
  /** This block and all before it are final now. */
  readonly final: BlockNode;
  /** This node's member may vote and sign from now on. */
  readonly recovered: undefined;
  /** A member broke the rules, or two final blocks contradict each other. */
  readonly alarm: string;
}

/**
 * Who has a say in this network, and which block they have made final. Without a list of members nothing votes, and work alone
 * decides.
 */
@Injectable()
export class MembersService implements OnApplicationBootstrap, BeforeApplicationShutdown {
  readonly voters: Voters | undefined;
  /** The name of this node's member; undefined for a node that only watches. */
  readonly self: string | undefined;
  readonly rollCall: RollCall | undefined;
  readonly #key: string | undefined;
  readonly #events: EventHub<MembersEventMap>;
  readonly #log: Logger;
  readonly #file: VoteFile | undefined;
  readonly #finality: Finality<SignedVote> | undefined;
  readonly #past: PastVotes | undefined;
  readonly #alarms = new Set<string>();
  /** Members that have shown their votes since this node's start. */
  readonly #answered = new Set<string>();
  /** May this member have cast votes that its record lacks? Then what the record is, in words. */
  #lack: 'new' | 'missing or old' | undefined;
  /** It is silent until so many others have answered. One may know that the record is older than its votes. */
  #needed = 0;
  /** Two while a change of members is not final yet; the finality sees each change of this array. */
  readonly #lists: (readonly string[])[] = [];
  /** Of the final block at this node's start: it says nothing about a list that is read then. */
  #firstRound = 0;
  #finalHash: string;
  #signed: KeptVotes['signed'];
  #isUpdating = false;
  #isStale = false;
  #isResting = false;
  #overdue: Timer | undefined;
  #pause: Timer | undefined;
  #patienceMs = PATIENCE_MS;
  #unsubscribe: (() => void)[] = [];

  constructor(
    @Inject(NODE_CONFIG) config: NodeConfig,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(LOGGER) logger: Logger,
    private readonly faults: Faults,
    private readonly chain: ChainService,
    @Inject(DATABASE) database: Database,
  ) {
    this.#events = new EventHub(faults.report);
    this.#log = logger.child({ module: 'members' });
    this.#finalHash = chain.genesis.hash;
    const { list: lines, key, votesPath } = config.members;
    if (lines === undefined) return;
    const genesis = chain.genesis.hash;
    this.voters = new Voters(lines, genesis);
    this.#past = openPastVotes(database);
    this.#key = key && Buffer.from(key.publicKey).toString('hex');
    this.self = this.#key && this.voters.voterOf(this.#key);
    const isChanging = (): boolean => this.#lists.length > 1 || this.#lack !== undefined;
    this.rollCall = new RollCall(this.voters, this.self, clock, isChanging);
    // A node that only watches keeps what is final beside its chain.
    const { dataDir } = config.node;
    const path = votesPath ?? (dataDir === ':memory:' ? undefined : join(dataDir, 'final.json'));
    this.#file = path === undefined ? undefined : new VoteFile(path);
    const kept = this.#file?.load(genesis);
    const record = kept === 'new' ? undefined : kept;
    this.#signed = record?.signed;
    const { names } = this.voters;
    const before = record?.lists[0];
    const isSame = before === undefined || before.toSorted().join('\n') === names.toSorted().join('\n');
    this.#lists.push(...(isSame ? (record?.lists ?? [names]) : [names, before]));
    this.#finality = new Finality<SignedVote>({
      lists: this.#lists,
      self:
        key && this.self !== undefined
          ? { name: this.self, sign: (vote: Vote) => signVote(vote, key, genesis) }
          : undefined,
      chain,
      genesis,
      record,
    });
    // Without its record it still knows what was final, and does not leave that for more work.
    if (kept === undefined) this.#finality.take(this.#past.lastFinal());
    this.#finalHash = this.finalBlock!.hash;
    this.#firstRound = this.#finality.final.round;
    if (this.self !== undefined) {
      // A new key may have replaced another. A member that is alone begins at once.
      if (kept === 'new' ? names.length > 1 : (record?.own.length ?? 0) === 0)
        this.#recover(kept === 'new' ? 'new' : 'missing or old');
      else if (names.length > 1) this.#needed = 1;
      if (this.problem !== undefined) this.#log.warn(this.problem);
    }
    const finality = this.#finality;
    chain.forkRule = {
      isBetter: (candidate, tip) => finality.isBetter(candidate, tip),
      isDecided: (candidate, tip) => finality.decides(candidate, tip) === 'one',
      final: () => this.finalBlock,
    };
  }

  get events(): EventSource<MembersEventMap> {
    return this.#events;
  }

  /** The highest final block; undefined in a network without members. */
  get finalBlock(): BlockNode | undefined {
    return this.#finality && (this.chain.node(this.#finality.final.hash) ?? this.chain.genesis);
  }

  /** Do the members follow a block that this node still has to fetch, whatever its work? */
  get lacksBlocks(): boolean {
    return this.#finality?.missing !== undefined;
  }

  /** What a peer has to know. */
  get view(): readonly SignedVote[] {
    if (this.#finality?.contradiction === undefined) return this.#finality?.view ?? [];
    const { view, final, evidence } = this.#finality;
    return [...view, ...this.#past!.from(final.round), ...[...evidence.values()].flat()];
  }

  /** What went wrong so far, in sentences. */
  get alarms(): readonly string[] {
    return [...this.#alarms];
  }

  /** Is this member silent until others have shown it what it may have voted for? */
  get isRecovering(): boolean {
    return this.#needed > 0;
  }

  /** Why this node's member does not vote, and what to do. */
  get problem(): string | undefined {
    if (this.#lack === undefined) return undefined;
    const what = `${this.self} does not vote: the record of its votes is ${this.#lack}`;
    const others = this.voters!.names.length - 1;
    const advice = 'move members.folder away, then give the line of `minichain member key` to `minichain member add`';
    if (others === 0) return `${what}, and no other member knows them. It needs a new key: ${advice}`;
    return `${what}. It votes once ${this.#needed} of the ${others} others have answered`;
  }

  /** What is final, and who is missing. */
  get summary(): string | undefined {
    if (this.voters === undefined) return undefined;
    const { tip } = this.chain;
    const missing = this.#finality!.missing?.hash;
    const lack = missing && `this node lacks block ${missing}, which the members have voted for`;
    const reasons = [this.problem, lack, ...this.rollCall!.troubles()].filter(Boolean);
    const state = tip.hash === this.#finalHash ? 'final; ' : 'not final: ';
    return `block ${count(tip.height)} is ${state}${reasons.join('; ')}`.replace(/[:;] $/, '');
  }

  onApplicationBootstrap(): void {
    if (this.#finality === undefined) return;
    this.#unsubscribe = [
      this.chain.events.on('tip', () => this.#update()),
      this.chain.events.on('block', () => {
        if (this.lacksBlocks) this.#update();
      }),
    ];
    // Without its votes it may not know all that is final, and must not leave that for a branch with more work.
    if (this.#lack === undefined) this.chain.follow();
    this.#update();
  }

  beforeApplicationShutdown(): void {
    for (const unsubscribe of this.#unsubscribe) unsubscribe();
    this.#overdue?.cancel();
    this.#pause?.cancel();
  }

  get signed(): KeptVotes['signed'] {
    return this.#signed;
  }

  /** Notes what this member is about to sign of the log. Returns once that and the final block are on disk. */
  keepSigned(signed: KeptVotes['signed']): void {
    this.#signed = signed;
    this.#write();
  }

  /** Was the signature of this very vote checked before? */
  isKnown(vote: SignedVote): boolean {
    return this.#finality?.votesOf(vote.member).some((known) => isDeepStrictEqual(known, vote)) === true;
  }

  /** Takes votes whose signatures were checked. @returns those that were news, to be passed on. */
  take(votes: readonly SignedVote[]): readonly SignedVote[] {
    if (this.#finality === undefined || votes.length === 0) return [];
    const news = this.#finality.take(votes);
    if (this.#finality.contradiction !== undefined) {
      for (const vote of votes) this.#finality.compare(vote, [...votes, ...this.#past!.from(vote.round)]);
    }
    const own = news.filter(({ member }) => member === this.self);
    if (own.some(({ key }) => key === this.#key) && this.#needed === 0) {
      this.raise(`another node votes with the key of ${this.self}, or its record of votes here is an old copy`);
    }
    if (own.some(({ key }) => key === this.#key)) this.#recover('missing or old');
    // Those of a key that this one has replaced.
    else if (own.length > 0) this.#finality.recover();
    this.chain.follow();
    this.#update();
    return news;
  }

  /** A member has shown all that it knows. @param shown see RollCall.shownList. */
  heard(member: string, shown: string): void {
    this.rollCall!.heard(member, shown);
    if (this.#needed === 0 || member === this.self) return;
    this.#answered.add(member);
    this.#resume();
  }

  members(): MemberView[] {
    return (this.rollCall?.members() ?? []).map((member) => ({
      ...member,
      evidence: this.#finality!.evidence.get(member.name)?.slice() ?? null,
    }));
  }

  /** Silent from now on, until enough others have shown what this member may have voted for: one knows its last commit. */
  #recover(lack: 'new' | 'missing or old'): void {
    const members = this.voters!.names.length;
    this.#lack = lack;
    this.#needed = members - quorumOf(members) + 1;
    this.#resume();
  }

  #resume(): void {
    // Without the blocks that the others agreed on, it would ignore what it has committed to.
    if (this.#answered.size < this.#needed || (this.#lack !== undefined && this.lacksBlocks)) return;
    if (this.#lack !== undefined) this.#finality!.recover();
    this.#lack = undefined;
    this.#needed = 0;
    this.#log.info(`${this.self} votes: other members have shown their votes`);
    this.#events.emit('recovered', undefined);
    // Their votes may have made a block of another branch final.
    this.chain.follow();
    this.#update();
  }

  /** Votes as often as anything changes, and tells what became final. */
  #update(isOverdue = false): void {
    this.#isStale = true;
    if (this.#isUpdating) return;
    this.#isUpdating = true;
    try {
      while (this.#isStale) {
        this.#isStale = false;
        this.#step(isOverdue);
        // After a restore the record may name blocks that the database lacks.
        const { certified, final } = this.#finality!;
        for (const known of [certified, final]) if (this.chain.node(known.hash)) this.#past!.keep(known);
      }
    } catch (error) {
      this.faults.report(error as Error);
    } finally {
      this.#isUpdating = false;
    }
    this.#watch();
  }

  #step(isOverdue: boolean): void {
    const finality = this.#finality!;
    if (finality.missing !== undefined) {
      finality.onBlocks();
      this.chain.follow();
      if (this.#needed > 0) this.#resume();
    }
    const votes = this.#needed === 0 ? finality.next(isOverdue, this.#pause !== undefined) : [];
    const final = this.finalBlock!;
    const isNew = final.hash !== this.#finalHash;
    const isChanged = this.#lists.length > 1 && this.#isFinalByList();
    if (isChanged) this.#lists.length = 1;
    // On disk before others see them: after a crash it must not vote otherwise, or leave what it has called final.
    if (votes.length > 0) this.#save(this.chain.tip.height - this.chain.node(this.#finalHash)!.height);
    else if (isNew || isChanged) this.#write();
    if (votes.length > 0) this.#events.emit('votes', votes);
    this.#raiseAlarms();
    if (!isNew) return;
    this.#finalHash = final.hash;
    this.#patienceMs = PATIENCE_MS;
    this.#events.emit('final', final);
  }

  /** The smaller of two lists may have made a block final before others have voted for it, too. */
  #isFinalByList(): boolean {
    const { final } = this.#finality!;
    const [names = []] = this.#lists;
    if (final.round === this.#firstRound) return false;
    const isFor = (vote: Vote): boolean =>
      vote.kind === 'commit' && vote.round === final.round && vote.hash === final.hash;
    return names.filter((name) => this.#finality!.votesOf(name).some(isFor)).length >= quorumOf(names.length);
  }

  /** @param waiting blocks that were not final when it voted. */
  #save(waiting: number): void {
    const startMs = this.clock.monotonicMs();
    this.#write();
    const diskMs = PAUSE_PER_SAVE * (this.clock.monotonicMs() - startMs);
    const pauseMs = Math.min(MOST_PAUSE_MS, Math.max(diskMs, (waiting - 1) * PAUSE_PER_BLOCK_MS));
    if (pauseMs === 0) return;
    this.#pause?.cancel();
    this.#pause = this.clock.after(pauseMs, () => {
      this.#pause = undefined;
      this.#update();
    });
  }

  #write(): void {
    this.#file?.save({
      ...this.#finality!.record,
      // So that it goes on recovering after a restart.
      ...(this.#lack !== undefined && { own: [] }),
      genesis: this.chain.genesis.hash,
      signed: this.#signed,
      lists: this.#lists.map((list) => [...list]),
    });
  }

  #raiseAlarms(): void {
    const { contradiction, evidence } = this.#finality!;
    const liars = [...evidence.keys()];
    const texts = liars.map(
      (name) => `${name} has signed two votes that contradict each other: its key or its node cannot be trusted`,
    );
    if (contradiction !== undefined) {
      texts.push(
        `other members made block ${contradiction.hash} final, which contradicts the final block of this node: people have to decide`,
      );
    }
    for (const text of texts) this.raise(text);
  }

  /** Raises an alarm, once for each text. */
  raise(text: string): void {
    if (this.#alarms.has(text)) return;
    this.#alarms.add(text);
    this.#log.error(`ALARM: ${text}`);
    this.#events.emit('alarm', text);
  }

  /** Asks and votes again while the tip does not become final, less and less often. */
  #watch(): void {
    const isResting = this.chain.tip.hash === this.#finality!.final.hash && this.#needed === 0;
    if (this.#overdue !== undefined && (isResting || !this.#isResting)) return;
    this.#overdue?.cancel();
    this.#isResting = isResting;
    this.#overdue = this.clock.after(isResting ? MOST_PATIENCE_MS : this.#patienceMs, () => {
      this.#overdue = undefined;
      if (!isResting) this.#patienceMs = Math.min(MOST_PATIENCE_MS, this.#patienceMs * 1.5);
      this.rollCall!.asked();
      const { brokenCheckpoint } = this.chain;
      if (this.lacksBlocks && brokenCheckpoint !== undefined) {
        this.raise(`a checkpoint of this node contradicts the members: ${brokenCheckpoint}`);
      }
      this.#events.emit('overdue', undefined);
      this.#update(true);
    });
  }
}
