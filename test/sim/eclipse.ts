import type { BlockNode } from '../../src/consensus/block-tree.js';
import { Verdict_Result } from '../../src/node/core/peers/generated/minichain/v1/peer.js';
import type { HandlerTable } from '../../src/node/core/peers/sessions/session.js';
import { encodeTip } from '../../src/node/core/peers/protocol/wire.js';
import { ScriptedPeer } from '../support/scripted-peer.js';
import { addressOf } from '../support/sim-node.js';
import type { SimNetwork } from '../support/sim-network.js';
import { grow, type Scenario } from './scenario.js';

const VICTIM = 'victim';
const VICTIM_SLOTS = 8;
const ATTACKERS = Array.from({ length: 12 }, (_, index) => `attacker${index + 1}`);
const REDIAL_MS = 500;
/**
 * Link conditions that drop every message and delay Hello past its timeout. The latency is finite because each message
 * in flight is a timer, which must eventually fire.
 */
const UNREACHABLE = { lossRate: 1, latencyMs: [60_000, 60_000] } as const;
/** Time within which an honest block must arrive, whatever the attackers claim. */
const FOLLOW_MS = 5_000;
/** Time allowed to catch up. The victim may first try to sync with each silent attacker. */
const CATCH_UP_MS = 60_000;

/**
 * An attacker that claims more chain work than anyone but serves no blocks. A silent attacker does not respond to sync
 * requests at all.
 */
class Withholder {
  readonly #handlers: HandlerTable;
  readonly #claimed: BlockNode;
  #isActive = true;

  constructor(
    private readonly net: SimNetwork,
    private readonly genesis: BlockNode,
    private readonly name: string,
    isSilent: boolean,
  ) {
    this.#claimed = { ...genesis, height: 1_000_000, chainWork: 2n ** 200n, hash: 'ab'.repeat(32) };
    const tip = encodeTip(this.#claimed);
    const evasions: HandlerTable = {
      getHeaders: () => ({ $case: 'headers', value: { headers: [] } }),
      getBlocks: () => ({ $case: 'blocks', value: { blocks: [] } }),
    };
    this.#handlers = {
      ping: () => ({ $case: 'pong', value: { tip } }),
      newBlock: () => ({ $case: 'verdict', value: { result: Verdict_Result.RESULT_ACCEPTED, code: '', detail: '' } }),
      getPeers: () => ({ $case: 'peers', value: { peers: ATTACKERS.map((other) => ({ address: addressOf(other) })) } }),
      getMempool: () => ({ $case: 'mempool', value: { ids: [] } }),
      ...(isSilent ? {} : evasions),
    };
    net.net.listen(addressOf(name), (channel) => {
      if (!this.#isActive) return channel.close();
      const peer = this.#createPeer();
      peer.open(channel);
      peer.sayHello(this.genesis, this.#claimed);
    });
    this.#keepDialling();
  }

  end(): void {
    this.#isActive = false;
    this.net.net.drop(this.name);
  }

  #createPeer(): ScriptedPeer {
    return new ScriptedPeer(this.net.net, this.name, this.#handlers);
  }

  /** Dials the victim whenever there is no session with it. */
  #keepDialling(peer?: ScriptedPeer): void {
    if (!this.#isActive) return;
    let present = peer;
    if (present === undefined || present.closedBecause !== undefined) {
      present = this.#createPeer();
      present.dial(addressOf(VICTIM));
      present.sayHello(this.genesis, this.#claimed);
    }
    this.net.clock.after(REDIAL_MS, () => this.#keepDialling(present));
  }
}

/**
 * Attackers occupy all but one of a victim's peer slots. They withhold blocks, claim work that they do not have, and
 * advertise only their own addresses. The single honest peer must be enough to keep the victim in sync.
 */
export const eclipse: Scenario = {
  name: 'eclipse',
  nodes: 5,
  banned: ATTACKERS,
  async run(stage) {
    const { net, dice, names } = stage;
    await grow(stage, names);
    await net.meshed();
    await net.mine(dice.pick(names), 50);
    await net.converged();
    await net.add(VICTIM, {
      bootstrap: ['n1'],
      isDurable: true,
      settings: { NETWORK_MAX_PEERS: String(VICTIM_SLOTS) },
    });
    const isHonest = (id: string | null): boolean => id !== null && !ATTACKERS.includes(id);
    const peersOf = (name: string): (string | null)[] =>
      net
        .node(name)
        .peers.views.list()
        .flatMap((peer) => (peer.connected ? peer.id : []));
    // Makes the other honest nodes unreachable, so that n1 is the victim's only honest peer.
    for (const name of names.slice(1)) net.link(VICTIM, name, UNREACHABLE);
    await net.until('n1 is connected', () => peersOf(VICTIM).includes('n1'));
    const { genesis } = net.node('n1').chain;
    const attackers = ATTACKERS.map((name, index) => new Withholder(net, genesis, name, index % 2 === 0));
    await net.until(
      'the slots are taken',
      () => peersOf(VICTIM).filter((id) => !isHonest(id)).length >= VICTIM_SLOTS - 2,
    );
    // `converged` does not work here, because the attackers keep the nodes from becoming idle.
    const agree = (who: readonly string[], limitMs: number): Promise<void> =>
      net.until(`one tip at ${who.join(' ')}`, () => new Set(who.map((name) => tipOf(net, name))).size === 1, limitMs);
    await agree(['n1', VICTIM], CATCH_UP_MS);
    for (let round = 0; round < 10; round++) {
      await net.mine(dice.pick(names), 1 + dice.below(3));
      await agree(names, FOLLOW_MS);
      await agree(['n1', VICTIM], FOLLOW_MS);
      await net.pass(dice.below(10_000));
    }
    // Creates a longer gap, so that the victim must sync while most of its peers claim more work.
    net.partition(names, [VICTIM, ...ATTACKERS]);
    await net.mine(dice.pick(names), 300);
    await agree(names, FOLLOW_MS);
    net.partition([...names, VICTIM, ...ATTACKERS]);
    await net.until('n1 is connected again', () => peersOf(VICTIM).includes('n1'), CATCH_UP_MS);
    await agree(['n1', VICTIM], CATCH_UP_MS);
    const id = await net.post(VICTIM, 'heard in spite of all');
    await net.until(
      'n1 has received the entry',
      () => net.node('n1').mempool.has(id) || net.node('n1').chain.entries.confirmedAmong([id]).has(id),
    );
    for (const attacker of attackers) attacker.end();
  },
};

function tipOf(net: SimNetwork, name: string): string {
  return net.node(name).chain.tip.hash;
}
