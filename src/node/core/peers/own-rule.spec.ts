import { pino } from 'pino';
import { describe, expect, it } from 'vitest';
import { accept, acceptBatch, mineChain, mineOn } from '../../../../test/support/chain-builders.js';
import { onHostNetwork, type HostNetwork } from '../../../../test/support/host-network.js';
import { GOOD_LINK, type MemoryNetwork } from '../../../playground/simulation/memory-network.js';
import { greet, type HostOptions, type PeersHost } from '../../../../test/support/peers-host.js';
import { postAll } from '../../../../test/support/post-all.js';
import type { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import type { Block } from '../../../consensus/block.js';
import { Verdict_Result } from './generated/minichain/v1/peer.js';
import type { Verdict } from './protocol/announcement.js';
import { encodeTip } from './protocol/wire.js';

const LIMIT = [{ fromHeight: 1, maxTransactions: 2 }];
const BIG = ['one', 'two', 'three'];
const DETAIL = 'block 1 is refused: it has 3 entries, and this node allows 2';

describe('peers with different rules', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let hosts: PeersHost[];
  let open: HostNetwork['open'];
  onHostNetwork((network) => ({ clock, net, hosts, open } = network));

  const openStrict = (): PeersHost => {
    const host = open('strict');
    host.chain.branches.useOwnRules(LIMIT);
    return host;
  };
  const join = async (name: string, other: PeersHost, options: HostOptions = {}): Promise<PeersHost> => {
    const host = open(name, { bootstrap: [other.address], ...options });
    await clock.until('a session', () => host.connected().includes(other.name));
    await clock.advance(1_000);
    return host;
  };
  const bigBranch = (host: PeersHost, count: number): Block[] =>
    mineChain(host.chain.tip, count, (index) => (index === 0 ? BIG : [])).blocks;
  const penalised = (): unknown[] => hosts.flatMap(({ peers }) => peers.views.list().filter(({ score }) => score > 0));
  const logInto = (lines: string[]): HostOptions => ({
    log: pino({ level: 'info' }, { write: (line) => void lines.push(JSON.parse(line).msg) }),
  });

  it('tell the sender of a refused block why, also after an orphan, and pass nothing on', async () => {
    const strict = openStrict();
    const [sender, other] = [await greet(net, strict, 'sender'), await greet(net, strict, 'other')];
    const announce = ({ bytes }: Block): Promise<Verdict> => {
      const value = { block: { raw: bytes }, tip: encodeTip(strict.chain.genesis) };
      return clock.during('a verdict', sender.session.request({ $case: 'newBlock', value }, 'verdict', 5_000));
    };
    const [first, second, third] = bigBranch(strict, 3);
    expect((await announce(second!)).result).toBe(Verdict_Result.RESULT_ORPHAN);
    const refusal = { result: Verdict_Result.RESULT_REJECTED, code: 'own-rule', detail: DETAIL };
    for (const block of [first, second, third]) expect(await announce(block!)).toMatchObject(refusal);
    await clock.advance(1_000);
    expect([strict.chain.tip.height, other.count('newBlock'), penalised()]).toEqual([0, 0, []]);
  });

  it('refuse a compact block, and its sender logs the reason once for the whole branch', async () => {
    const strict = openStrict();
    const lines: string[] = [];
    const old = await join('old', strict, logInto(lines));
    const texts = BIG.map((text) => text.padEnd(6_000));
    const entries = await clock.during('the entries are stored', postAll(old.mempool, texts));
    await clock.until('the entries arrive', () => strict.mempool.size === 3);
    for (let count = 0; count < 4; count++) {
      accept(old.chain, mineOn(old.chain.tip, count === 0 ? entries : []));
      await clock.advance(500);
    }
    const { values } = await strict.registry.getSingleMetric('minichain_compact_blocks_total')!.get();
    expect(values.reduce((sum, { value }) => sum + value, 0)).toBe(1);
    expect(lines.filter((line) => /refused/.test(line))).toEqual([
      `strict has a rule of its own, and says: "${DETAIL}"`,
    ]);
    expect([strict.chain.tip.height, strict.mempool.size, penalised()]).toEqual([0, 3, []]);
  });

  it('download a long refused branch once, without catching up, and follow it when the rule ends', async () => {
    const strict = openStrict();
    const [catchingUp, syncs]: [boolean[], string[]] = [[], []];
    strict.peers.events.on('catchingUp', (is) => catchingUp.push(is));
    strict.peers.events.on('sync', (state) => syncs.push(state));
    const old = open('old', { bootstrap: [strict.address] });
    acceptBatch(old.chain, bigBranch(old, 300));
    await clock.until('the download', () => strict.chain.node(old.chain.tip.hash) !== undefined);
    await clock.advance(30_000);
    expect([strict.chain.tip.height, catchingUp, penalised()]).toEqual([0, [], []]);
    expect(syncs).toEqual(['headers', 'blocks', 'idle']);
    strict.chain.branches.useOwnRules([]);
    expect(strict.chain.tip.hash).toBe(old.chain.tip.hash);
  });

  it('fetch a weaker branch at once when their own is refused', async () => {
    const late = open('late', { heartbeatSeconds: 60 });
    acceptBatch(late.chain, bigBranch(late, 5));
    const strict = open('strict', { bootstrap: [late.address], heartbeatSeconds: 60 });
    strict.chain.branches.useOwnRules(LIMIT);
    acceptBatch(strict.chain, mineChain(strict.chain.genesis, 2).blocks);
    await clock.advance(2_000);
    expect(late.chain.node(strict.chain.tip.hash)).toBeUndefined();
    late.chain.branches.useOwnRules(LIMIT);
    await clock.until('the same tip', () => late.chain.tip.hash === strict.chain.tip.hash, 2_000);
    expect(penalised()).toEqual([]);
  });

  it('keep naming the refused branch that a peer follows, although it has less work', async () => {
    const strict = openStrict();
    acceptBatch(strict.chain, mineChain(strict.chain.genesis, 5).blocks);
    const away = open('away', { bootstrap: [strict.address] });
    away.chain.branches.useOwnRules([{ fromHeight: 1, toHeight: 1, minTransactions: 3 }]);
    for (let count = 0; count < 2; count++) {
      acceptBatch(away.chain, bigBranch(away, 1));
      await clock.advance(10_000);
      const refused = [strict, away].map(({ chain, peers }) => chain.branches.own.refusedBranch(peers.tips)?.hash);
      expect(refused).toEqual([away, strict].map(({ chain }) => chain.nodeAt(1)!.hash));
    }
    expect([strict.chain.tip.height, away.chain.tip.height, penalised()]).toEqual([5, 2, []]);
  });

  // The node that dials completes the handshake first, and asks before the other has admitted it.
  it.each(['late', 'asker'])(
    'do not penalise a tip that is left during a request for headers (%s dials)',
    async (dialler) => {
      net.setLink('late', 'asker', { ...GOOD_LINK, latencyMs: [200, 200] });
      const late = open('late', { bootstrap: dialler === 'late' ? ['asker:9000'] : [] });
      acceptBatch(late.chain, bigBranch(late, 5));
      const asker = open('asker', { bootstrap: dialler === 'asker' ? [late.address] : [] });
      asker.peers.events.on('sync', (state) => {
        if (state === 'headers') clock.after(150, () => late.chain.branches.useOwnRules(LIMIT));
      });
      await clock.until('the retreat', () => late.chain.tip.height === 0);
      await clock.advance(2_000);
      expect([asker.chain.tip.height, asker.peers.syncStatus().state, penalised()]).toEqual([0, 'idle', []]);
    },
  );
});
