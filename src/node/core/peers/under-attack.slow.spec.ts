import { describe, expect, it } from 'vitest';
import { acceptBatch, mineChain, mineOn, silentLog } from '../../../../test/support/chain-builders.js';
import { onHostNetwork, type HostNetwork } from '../../../../test/support/host-network.js';
import type { MemoryNetwork } from '../../../playground/simulation/memory-network.js';
import { greet, openHost, type PeersHost } from '../../../../test/support/peers-host.js';
import { ScriptedPeer, serving } from '../../../../test/support/scripted-peer.js';
import { temporaryDirectory } from '../../../../test/support/temp-dir.js';
import type { VirtualClock } from '../../../playground/simulation/virtual-clock.js';
import type { Block } from '../../../consensus/block.js';
import { openDatabase } from '../../base/storage/database.js';
import { Verdict_Result } from './generated/minichain/v1/peer.js';
import type { Body } from './protocol/messages.js';
import { encodeTip } from './protocol/wire.js';

const MINUTE_MS = 60_000;

describe('A node under attack', () => {
  let clock: VirtualClock;
  let net: MemoryNetwork;
  let open: HostNetwork['open'];
  onHostNetwork((network) => ({ clock, net, open } = network));

  const scoreOf = (host: PeersHost, name: string): number | undefined =>
    host.peers.views.list().find(({ id }) => id === name)?.score;
  const announce = async (peer: ScriptedPeer, host: PeersHost, block: Block): Promise<string> => {
    const body: Body = {
      $case: 'newBlock',
      value: { block: { raw: block.bytes }, tip: encodeTip(host.chain.genesis) },
    };
    const { code } = await clock.during('a verdict', peer.session.request(body, 'verdict', 5_000));
    return code;
  };

  describe('by a flood of messages', () => {
    it('drops the flooding peer, and keeps the others', async () => {
      const host = open('a');
      const honest = await greet(net, host, 'honest');
      const flooder = await greet(net, host, 'flooder');
      for (let count = 0; count < 2_100; count++) flooder.session.notify({ $case: 'getPeers', value: {} });
      await clock.until('the peer is dropped', () => flooder.closedBecause !== undefined);
      expect(flooder.closedBecause).toBe('flood of getPeers');
      expect([host.connected(), scoreOf(host, 'honest')]).toEqual([['honest'], 0]);
      expect(honest.closedBecause).toBeUndefined();
    });

    it('penalises a peer that keeps announcing the same block', async () => {
      const host = open('a');
      const stubborn = await greet(net, host, 'stubborn');
      const { bytes: raw } = mineOn(host.chain.genesis);
      const body: Body = { $case: 'newBlock', value: { block: { raw }, tip: encodeTip(host.chain.genesis) } };
      for (let second = 0; second < 40 && stubborn.closedBecause === undefined; second++) {
        for (let count = 0; count < 60; count++) stubborn.session.notify(body);
        await clock.advance(1_000);
      }
      expect(stubborn.closedBecause).toMatch(/too-many-messages|flood of newBlock/);
    });

    it('does not verify the body of a large block with an unknown parent', async () => {
      const host = open('a');
      const peer = await greet(net, host, 'peer');
      const data = Array.from({ length: 5 }, (_, n) => `${n}`.padEnd(16_000, 'x'));
      const unknown = mineChain(host.chain.genesis, 2, () => data).blocks[1]!;
      // Corrupt the body, so that the test can tell whether the node verifies the block: if it did, it would ban the
      // peer.
      const raw = Buffer.concat([unknown.bytes.subarray(0, -1), Buffer.of(0xff)]);
      const value = { block: { raw }, tip: encodeTip(host.chain.genesis) };
      const request = peer.session.request({ $case: 'newBlock', value }, 'verdict', 5_000);
      expect((await clock.during('a verdict', request)).result).toBe(Verdict_Result.RESULT_ORPHAN);
      expect(host.chain.orphans.count).toBe(0);
      await clock.advance(1_000);
      expect([host.connected(), scoreOf(host, 'peer')]).toEqual([['peer'], 0]);
    });

    it('bans a peer that exceeds the rate limits for a long time', async () => {
      const host = open('a');
      const pushy = await greet(net, host, 'pushy');
      const knock = async (): Promise<void> => {
        for (let second = 0; second < 120 && pushy.closedBecause === undefined; second++) {
          for (let count = 0; count < 25; count++) {
            pushy.session.notify({ $case: 'ping', value: { tip: encodeTip(host.chain.tip) } });
          }
          await clock.advance(1_000);
        }
      };
      await knock();
      expect(pushy.closedBecause).toBe('banned: too-many-messages');
    });

    it('drops a peer that floods it with unsolicited responses', async () => {
      const host = open('a');
      const flooder = await greet(net, host, 'flooder');
      for (let count = 0; count < 2_000; count++) {
        flooder.session.notify({ $case: 'mempool', value: { ids: [] } });
      }
      await clock.until('the peer is dropped', () => flooder.closedBecause !== undefined);
    });

    it('does not penalise a node for relaying heavy traffic from its users', async () => {
      const [a, b] = [open('a'), open('b', { bootstrap: ['a:9000'] })];
      await clock.until('connected', () => b.connected().length === 1);
      for (let tick = 0; tick < 25; tick++) {
        for (let count = 0; count < 80; count++) void a.mempool.submit(`${tick} ${count}`).catch(() => {});
        await clock.advance(20);
      }
      await clock.advance(1_000);
      expect(b.mempool.size).toBe(1_600);
      expect([b.connected(), scoreOf(b, 'a'), scoreOf(a, 'b')]).toEqual([['a'], 0, 0]);
    });

    it('accepts 60 addresses a minute from a peer, and ignores more without a penalty', async () => {
      const host = open('a');
      const attacker = await greet(net, host, 'liar');
      for (let round = 0; round < 5; round++) {
        const peers = Array.from({ length: 100 }, (_, index) => ({ address: `h${round}x${index}:1` }));
        attacker.session.notify({ $case: 'peers', value: { peers } });
      }
      await clock.advance(100);
      expect(host.peers.views.summary().known).toBeLessThanOrEqual(201);
      expect([host.connected(), scoreOf(host, 'liar')]).toEqual([['liar'], 0]);
    });

    it('cannot be made to flood an honest peer by an impostor that uses its node id', async () => {
      const host = open('a');
      const honest = await greet(net, host, 'x');
      await clock.advance(100);
      const before = honest.count('ping');
      for (let attempt = 0; attempt < 50; attempt++) {
        const impostor = new ScriptedPeer(net, 'evil');
        impostor.dial(host.address);
        impostor.sayHello(host.chain.genesis, host.chain.genesis, { nodeId: 'x' });
        await clock.advance(40);
      }
      expect(honest.count('ping') - before).toBeLessThanOrEqual(4);
      expect(honest.closedBecause).toBeUndefined();
    });
  });

  describe('by claims of work', () => {
    it('bans a peer that keeps claiming work its headers do not show, and syncs with an honest peer meanwhile', async () => {
      const host = open('a');
      const source = open('s');
      acceptBatch(source.chain, mineChain(source.chain.genesis, 20).blocks);
      const lie = { ...encodeTip(source.chain.tip), chainWork: Buffer.alloc(16, 0xff), hash: Buffer.alloc(32, 7) };
      const attacker = await greet(net, host, 'liar', {
        ...serving(host.chain),
        ping: () => ({ $case: 'pong', value: { tip: lie } }),
      });
      await clock.advance(10_000);
      expect(attacker.closedBecause).toBeUndefined();
      await greet(net, host, 'honest', serving(source.chain));
      await clock.until('the node has the chain', () => host.chain.tip.hash === source.chain.tip.hash);
      await clock.until('the lying peer is banned', () => attacker.closedBecause !== undefined, 5 * MINUTE_MS);
      expect(attacker.closedBecause).toBe('banned: unproven-work');
      expect([host.connected(), scoreOf(host, 'honest')]).toEqual([['honest'], 0]);
    });

    it('asks a peer that keeps withdrawing its claim ever less often, and syncs with an honest peer meanwhile', async () => {
      const host = open('a');
      const source = open('s');
      acceptBatch(source.chain, mineChain(source.chain.genesis, 20).blocks);
      const lie = { ...encodeTip(source.chain.tip), chainWork: Buffer.alloc(16, 0xff), hash: Buffer.alloc(32, 7) };
      const attacker: ScriptedPeer = await greet(net, host, 'liar', {
        ...serving(host.chain),
        ping: () => ({ $case: 'pong', value: { tip: lie } }),
        getHeaders: () => {
          for (const tip of [encodeTip(host.chain.genesis), lie])
            void attacker.session.request({ $case: 'ping', value: { tip } }, 'pong', 5_000);
          return { $case: 'headers', value: { headers: [] } };
        },
      });
      await clock.advance(5 * MINUTE_MS);
      expect(attacker.count('getHeaders')).toBeGreaterThan(4);
      expect(attacker.count('getHeaders')).toBeLessThan(12);
      const honest = await greet(net, host, 'honest', serving(source.chain));
      void honest.session.request({ $case: 'ping', value: { tip: encodeTip(source.chain.tip) } }, 'pong', 5_000);
      await clock.until('the node has the chain', () => host.chain.tip.hash === source.chain.tip.hash, 1_000);
    });

    it('with a rule of its own, fetches a weaker branch only if that is not far behind', async () => {
      const host = open('a');
      const { blocks, nodes } = mineChain(host.chain.genesis, 200);
      acceptBatch(host.chain, blocks);
      host.chain.branches.useOwnRules([{ fromHeight: 1, maxTransactions: 2 }]);
      const isFetched = async (name: string, fork: number): Promise<boolean> => {
        const { chain } = open(`chain-of-${name}`);
        acceptBatch(chain, [...blocks.slice(0, fork + 1), mineOn(nodes[fork]!, [name])]);
        await greet(net, host, name, serving(chain));
        await clock.advance(MINUTE_MS);
        return host.chain.node(chain.tip.hash) !== undefined;
      };
      expect([await isFetched('old', 20), await isFetched('recent', 150)]).toEqual([false, true]);
    });

    it('rejects a block on a branch that is far behind, but accepts one on a recent fork', async () => {
      const host = open('a');
      const { blocks, nodes } = mineChain(host.chain.genesis, 200);
      acceptBatch(host.chain, blocks);
      const peer = await greet(net, host, 'x');
      const old = mineOn(nodes[20]!);
      expect(await announce(peer, host, old)).toBe('too-little-chainwork');
      expect(host.chain.node(old.hash)).toBeUndefined();
      const recent = mineOn(nodes[150]!);
      expect(await announce(peer, host, recent)).toBe('');
      expect(host.chain.node(recent.hash)).toBeDefined();
      expect(await announce(peer, host, blocks[10]!)).toBe('');
      expect(scoreOf(host, 'x')).toBe(0);
    });
  });

  describe('for its slots', () => {
    it('limits the silent connections from one host', async () => {
      const host = open('a');
      for (let index = 0; index < 100; index++) new ScriptedPeer(net, 'evil').dial(host.address);
      await clock.advance(50);
      const honest = await greet(net, host, 'honest');
      expect(honest.closedBecause).toBeUndefined();
    });

    it('reserves a quarter of the slots for outbound peers', async () => {
      const host = open('a', { maxPeers: 8 });
      const crowd: ScriptedPeer[] = [];
      for (let index = 0; index < 6; index++) crowd.push(await greet(net, host, `evil${index}`));
      const late = new ScriptedPeer(net, 'late');
      late.dial(host.address);
      late.sayHello(host.chain.genesis);
      await clock.advance(100);
      expect(late.closedBecause).toBe('no free slot');
      for (const name of ['b', 'c']) open(name);
      const value = { peers: [{ address: 'b:9000' }, { address: 'c:9000' }] };
      crowd[0]!.session.notify({ $case: 'peers', value });
      await clock.until('the node has dialled both peers', () => host.connected().length === 8);
      expect(host.connected()).toEqual(expect.arrayContaining(['b', 'c']));
    });

    it('evicts an idle inbound peer for a newcomer, never one that delivered a block', async () => {
      const host = open('a', { maxPeers: 4 });
      const useful = await greet(net, host, 'useful');
      const idle = [await greet(net, host, 'idle0'), await greet(net, host, 'idle1')];
      await clock.advance(6 * MINUTE_MS);
      expect(await announce(useful, host, mineOn(host.chain.genesis))).toBe('');
      await greet(net, host, 'new');
      await clock.advance(100);
      expect(useful.closedBecause).toBeUndefined();
      expect(idle.map(({ closedBecause }) => closedBecause)).toContain(
        'evicted: another peer needs the slot, and network.max_peers allows no more',
      );
      expect(host.connected()).toHaveLength(3);
    });
  });

  describe('through its address book', () => {
    it('dials its protected peers first after a restart, despite hundreds of silent addresses in the book', async () => {
      const dataDir = temporaryDirectory();
      const source = open('source');
      // These peers accept connections but never dial.
      const [b, c] = ['b', 'c'].map((name) => {
        const peer = new ScriptedPeer(net, name, serving(source.chain));
        peer.handlers = { ...peer.handlers, hello: () => peer.sayHello(source.chain.genesis) };
        peer.listen();
        return peer;
      }) as [ScriptedPeer, ScriptedPeer];
      const first = openHost(net, 'a', { bootstrap: [b.address, c.address], dataDir });
      await clock.until('connected', () => first.connected().length === 2);
      first.close();
      const database = openDatabase(dataDir, silentLog);
      const insert = database.prepare("INSERT INTO peers (address, source, last_seen_ms) VALUES (?, 'learnt', ?)");
      for (let index = 0; index < 500; index++) {
        const evil = new ScriptedPeer(net, `evil${index}`);
        evil.listen();
        insert.run(evil.address, clock.nowMs() + index);
      }
      database.close();
      await clock.advance(1_000);
      const again = open('a', { dataDir });
      await clock.until('both peers are connected again', () => again.connected().join() === 'b,c', 1_000);
    });
  });

  describe('and a restart in the middle of a sync', () => {
    it('resumes from the blocks that it already has', async () => {
      const dataDir = temporaryDirectory();
      const source = open('s');
      acceptBatch(source.chain, mineChain(source.chain.genesis, 1_500).blocks);
      const first = openHost(net, 'a', { dataDir });
      await greet(net, first, 'x', serving(source.chain));
      const greeted = first.chain;
      const peer = await greet(net, first, 'y', {
        ...serving(source.chain),
        ping: () => ({ $case: 'pong', value: { tip: encodeTip(source.chain.tip) } }),
      });
      await clock.until('some blocks are connected', () => greeted.tip.height > 0, MINUTE_MS);
      const reached = greeted.tip.height;
      expect(reached).toBeLessThan(1_500);
      first.close();
      expect(peer).toBeDefined();
      await clock.advance(1_000);
      const again = open('a', { dataDir });
      expect(again.chain.tip.height).toBeGreaterThanOrEqual(reached);
      const resumed = await greet(net, again, 'z', serving(source.chain));
      await clock.until('the node has all blocks', () => again.chain.tip.hash === source.chain.tip.hash, MINUTE_MS);
      const asked = resumed.received.flatMap((body) => (body.$case === 'getBlocks' ? body.value.hashes : []));
      expect(asked).toHaveLength(1_500 - reached);
      expect(again.peers.syncStatus().state).toBe('idle');
    });
  });
});
