import { Inject, Injectable } from '@nestjs/common';
import { hash256 } from '../../../consensus/hash.js';
import { encodeHeader, HEADER_BYTES, type BlockHeader } from '../../../consensus/header.js';
import type { Clock } from '../../../node/base/common/time/clock.js';
import { HttpProblem } from '../../../node/base/common/http/http-problem.js';
import { CLOCK, LOGGER, NODE_CONFIG } from '../../../node/base/common/injection-keys.js';
import type { Service } from '../../../node/base/common/lifecycle.js';
import type { Logger } from '../../../node/base/common/logging/logger.js';
import { READABLE_LEVEL } from '../../../node/base/common/logging/readable-log.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';
import { ChainService } from '../../../node/core/chain/chain.service.js';
import { encodeTarget, NEW_HASHER, type NewHasher } from '../../../node/core/miner/hashing/hasher.js';
import type { BodyOf } from '../../../node/core/peers/protocol/messages.js';
import { RequestFailedError } from '../../../node/core/peers/sessions/open-requests.js';
import { encodeTip } from '../../../node/core/peers/protocol/wire.js';
import { PeersService } from '../../../node/core/peers/peers.service.js';
import { checkCallerWaits } from '../../lab/in-node/abandoned-changes.js';
import { LabBans } from '../../lab/in-node/lab-bans.js';
import { LabNetwork } from '../../lab/in-node/lab-network.js';
import { httpFor, LabNodes, type Caller } from '../../lab/in-node/lab-nodes.js';
import type { ListedNode } from '../../lab/in-node/lab-schemas.js';
import { cut, resultName } from '../../messages/in-node/describe.js';
import { makeBadBlock } from './bad-blocks.js';
import type { Cheat, CheatRequest, CheatVerdict, OutsideVerdict, Standing, StandingQuery } from './cheat-schemas.js';
import { checkOutsider, keyOfOutsider, notConnected } from './outside-receiver.js';

const MINE_MS = 60_000;
const SESSION_MS = 8_000;
const POLL_MS = 50;
const PASS_ON_MS = 5_000;
const PASS_ON_POLL_MS = 250;
/** Allows for the longest delay that the lab can put on a link, at both of its ends. */
const VERDICT_MS = 45_000;
/** An outside node adds no delay at its end. */
const OUTSIDE_VERDICT_MS = 25_000;
/** How long the lab's nodes get to ban an outside node that passes the block on. */
const BAN_MS = 2_000;
const NO_VERDICT = {
  timeout: `it said nothing for ${OUTSIDE_VERDICT_MS / 1_000} s`,
  slow: 'its answer took too long',
  closed: 'the connection ended first',
  'wrong-answer': 'it answered with another kind of message',
  unsupported: 'it does not know the message NewBlock',
} satisfies Record<RequestFailedError['reason'], string>;
const RESULTS = ['accepted', 'duplicate', 'orphan', 'rejected'] as const;

/**
 * Sends a bad block to the lab's other nodes as an ordinary NewBlock message. The block never enters this node's own
 * chain. The result consists of each receiver's Verdict message, and of what that receiver then says about its penalty.
 * A node outside the lab gets the block only if the request names it.
 */
@Injectable()
export class CheatService implements Service {
  readonly #log: Logger;
  readonly #stopped = new AbortController();
  #isCheating = false;

  constructor(
    @Inject(NODE_CONFIG) private readonly config: NodeConfig,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(LOGGER) logger: Logger,
    @Inject(NEW_HASHER) private readonly newHasher: NewHasher,
    private readonly chain: ChainService,
    private readonly peers: PeersService,
    private readonly nodes: LabNodes,
    private readonly bans: LabBans,
    private readonly network: LabNetwork,
  ) {
    this.#log = logger.child({ module: 'lab' });
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** @throws HttpProblem */
  async cheat(request: CheatRequest, caller: Caller): Promise<Cheat> {
    if (this.#isCheating) throw new HttpProblem(409, 'already-cheating', 'this node is still busy with another cheat');
    this.#isCheating = true;
    try {
      return await this.#cheat(request, caller);
    } finally {
      this.#isCheating = false;
    }
  }

  /** The receiver's side: what this node has made of a block and of its sender. */
  async standing({ key, block }: StandingQuery): Promise<Standing> {
    // A node penalises in a timer, just after it has sent its verdict.
    await this.#pause(0);
    const node = this.chain.node(block);
    const place = node === undefined ? 'none' : this.chain.isActive(node) ? 'active' : 'side';
    return { ...this.bans.penaltyOf(key), place };
  }

  async #cheat({ kind, block = '', to }: CheatRequest, caller: Caller): Promise<Cheat> {
    const { nodeId } = this.config.node;
    const found = await this.nodes.find(caller);
    const others = found.filter((node) => node.nodeId !== nodeId);
    if (to === undefined) checkAnyReceiver(others);
    else checkOutsider(to, { nodeId, labNodes: found, peers: this.peers.views.list(), peerIds: this.network.peerIds });
    const nodeIds = [nodeId, ...others.flatMap((node) => node.nodeId ?? [])];
    const workshop = { chain: this.chain, nodeId, nodeIds, nowMs: this.clock.nowMs(), mine: this.#mine };
    const raw = kind === undefined ? Buffer.from(block, 'base64') : (await makeBadBlock(kind, workshop)).bytes;
    const hash = hash256(raw.subarray(0, HEADER_BYTES));
    await checkCallerWaits(caller);
    if (to !== undefined) this.bans.include(to);
    await this.bans.lift();
    // A node that does not lift its bans now would keep the next one for a day, so it gets no block.
    const missed = await this.nodes.passOn(found, '/lab/pardon', { outsider: to }, caller);
    const receivers = others.map((node) => ({
      ...node,
      problem: missed.find(({ url }) => url === node.url)?.reason ?? null,
    }));
    if (to === undefined) checkAnyReceiver(receivers);
    const outsider = to === undefined ? undefined : { nodeId: to, key: await this.#waitForOutsider(to) };
    await checkCallerWaits(caller);
    this.#log.warn(
      { block: hash, [READABLE_LEVEL]: 'info' },
      `Lab: sending ${kind === undefined ? "a caller's block" : `a bad block (${kind})`}`,
    );
    const verdicts = receivers.map(async ({ url, nodeId: receiver, key, problem }): Promise<CheatVerdict> => {
      const verdict = problem === null && key !== null ? await this.#send(key, raw) : undefined;
      const result = (verdict && resultOf(verdict)) ?? 'unreached';
      const said = {
        nodeId: receiver ?? url,
        result,
        code: cut(verdict?.code ?? ''),
        detail: verdict?.detail ?? '',
      } as const;
      const standing = verdict && (await this.#standingAt(url, hash, caller));
      return { ...said, points: null, isBanned: false, place: null, ...(problem !== null && { problem }), ...standing };
    });
    const [direct, outside] = await Promise.all([
      Promise.all(verdicts),
      outsider && this.#cheatOutsider(outsider, { raw, hash }, receivers, caller),
    ]);
    const mayBePassedOn = direct.some(({ place }) => place === 'active');
    const all = receivers.map(async ({ url, key, problem }, i): Promise<CheatVerdict> => {
      const verdict = direct[i]!;
      const isUnlinked = problem === null && key !== null && this.peers.sessionWith(key) === undefined;
      if (verdict.result !== 'unreached' || !isUnlinked) return verdict;
      return { ...verdict, place: await this.#placeAt(url, hash, caller, mayBePassedOn ? PASS_ON_MS : 0) };
    });
    return { nodeId, kind: kind ?? null, hash, verdicts: await Promise.all(all), outsider: outside };
  }

  /**
   * The cheat before this one may have ended the session, so the node gets time to return.
   * @returns its key.
   * @throws HttpProblem
   */
  async #waitForOutsider(name: string): Promise<string> {
    const { nodeId } = this.config.node;
    const endMs = this.clock.monotonicMs() + SESSION_MS;
    for (;;) {
      const key = keyOfOutsider(name, nodeId, this.peers.views.list());
      if (key !== undefined) return key;
      if (this.clock.monotonicMs() >= endMs || this.#stopped.signal.aborted) throw notConnected(name, nodeId);
      await this.#pause(POLL_MS);
    }
  }

  async #cheatOutsider(
    { nodeId, key }: { readonly nodeId: string; readonly key: string },
    { raw, hash }: { readonly raw: Buffer; readonly hash: string },
    receivers: readonly ListedNode[],
    caller: Caller,
  ): Promise<OutsideVerdict> {
    const said = await this.#askOutsider(key, raw);
    const present = receivers.filter(({ problem }) => problem === null);
    const endMs = this.clock.monotonicMs() + (said.result === 'accepted' ? BAN_MS : 0);
    for (;;) {
      const standings = await Promise.all(present.map(({ url }) => this.#standingAt(url, hash, caller, key)));
      const bannedBy = present.flatMap((node, i) => (standings[i]?.isBanned ? (node.nodeId ?? node.url) : []));
      if (bannedBy.length === present.length || this.clock.monotonicMs() >= endMs || this.#stopped.signal.aborted) {
        if (this.bans.penaltyOf(key).isBanned) bannedBy.push(this.config.node.nodeId);
        return { nodeId, ...said, bannedBy };
      }
      await this.#pause(PASS_ON_POLL_MS);
    }
  }

  /** Sends the block only once, because the verdict on a second copy could hide that on the first. */
  async #askOutsider(key: string, raw: Buffer): Promise<Omit<OutsideVerdict, 'nodeId' | 'bannedBy'>> {
    const unanswered = (detail: string) => ({ result: 'unanswered', code: '', detail }) as const;
    try {
      const verdict = await this.#announce(key, raw, OUTSIDE_VERDICT_MS);
      if (verdict === undefined) return unanswered(NO_VERDICT.closed);
      const result = resultOf(verdict);
      if (result === undefined) return unanswered('its Verdict message has no known result');
      return { result, code: cut(verdict.code), detail: cut(verdict.detail) };
    } catch (error) {
      if (!(error instanceof RequestFailedError)) throw error;
      return unanswered(NO_VERDICT[error.reason]);
    }
  }

  /** Returns undefined if there is no session with that node. */
  #announce(key: string, raw: Buffer, timeoutMs: number): Promise<BodyOf<'verdict'>> | undefined {
    const value = { block: { raw }, tip: encodeTip(this.chain.tip) };
    return this.peers.sessionWith(key)?.request({ $case: 'newBlock', value }, 'verdict', timeoutMs);
  }

  /** A node without a link to this one can get the block only from a node in between, which takes a moment. */
  async #placeAt(url: string, hash: string, caller: Caller, waitMs: number): Promise<CheatVerdict['place']> {
    const endMs = this.clock.monotonicMs() + waitMs;
    for (;;) {
      const place = (await this.#standingAt(url, hash, caller))?.place ?? null;
      if (place !== 'none' || this.clock.monotonicMs() >= endMs || this.#stopped.signal.aborted) return place;
      await this.#pause(PASS_ON_POLL_MS);
    }
  }

  async #standingAt(url: string, hash: string, caller: Caller, key = this.peers.key): Promise<Standing | undefined> {
    const path = `/lab/standing?key=${key}&block=${hash}`;
    const answer = await httpFor(caller, url)
      .json<Standing>('GET', path)
      .catch(() => undefined);
    return answer?.body;
  }

  /** Waits for a session, and announces the block. Returns undefined if no verdict came. */
  async #send(key: string, raw: Buffer): Promise<BodyOf<'verdict'> | undefined> {
    const endMs = this.clock.monotonicMs() + SESSION_MS;
    const mayWait = (): boolean => this.clock.monotonicMs() < endMs && !this.#stopped.signal.aborted;
    while (mayWait() && this.peers.controls.linkOf(key)?.refused !== true) {
      try {
        const verdict = await this.#announce(key, raw, VERDICT_MS);
        if (verdict !== undefined) return verdict;
      } catch (error) {
        // Two nodes that dial each other after a ban close one of the two sessions, so try again.
        if (!(error instanceof RequestFailedError)) throw error;
      }
      await this.#pause(POLL_MS);
    }
    return undefined;
  }

  /**
   * Uses a hasher of its own, so that the node's mining and the lab's limit on it are unaffected.
   * @throws HttpProblem
   */
  readonly #mine = async (header: BlockHeader): Promise<number> => {
    const hasher = this.newHasher(0);
    const cancel = (): void => hasher.cancel();
    const timer = this.clock.after(MINE_MS, cancel);
    this.#stopped.signal.addEventListener('abort', cancel);
    try {
      await hasher.start();
      const found = await hasher.search(encodeHeader(header), encodeTarget(header.bits));
      if (found.kind === 'found') return found.nonce;
      const detail = `the block was not found within ${MINE_MS / 1_000} s; try again, or use a lower difficulty`;
      throw new HttpProblem(409, 'not-mined', detail);
    } finally {
      timer.cancel();
      this.#stopped.signal.removeEventListener('abort', cancel);
      await hasher.stop();
    }
  };

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => void this.clock.after(ms, resolve));
  }
}

function resultOf({ result }: BodyOf<'verdict'>): (typeof RESULTS)[number] | undefined {
  return RESULTS.find((known) => known === resultName(result));
}

/** @throws HttpProblem */
function checkAnyReceiver(others: readonly ListedNode[]): void {
  if (others.some(({ problem }) => problem === null)) return;
  const reasons = others.map(({ url, nodeId, problem }) => `; ${nodeId ?? url}: ${problem}`).join('');
  const detail = `a cheat goes only to other nodes in lab.nodes on which you can lift the ban, and there is none${reasons}`;
  throw new HttpProblem(409, 'no-receivers', detail);
}
