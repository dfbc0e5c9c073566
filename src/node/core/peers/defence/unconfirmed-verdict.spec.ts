// The search for a lost reward reads one page of the payer's outputs at once, and the others in the background.
import { describe, expect, it } from 'vitest';
import { accept, nodeOf } from '../../../../../test/support/chain-builders.js';
import {
  coinParams,
  earn,
  minePaying,
  outputsFor,
  paymentOf,
  rawPayment,
  walletOf,
} from '../../../../../test/support/coins.js';
import { onHostNetwork, type HostNetwork } from '../../../../../test/support/host-network.js';
import { greet } from '../../../../../test/support/peers-host.js';
import type { Block } from '../../../../consensus/block.js';
import { MAX_SCANNED_OUTPUTS } from '../../coins/ledger.js';
import { encodeTip } from '../protocol/wire.js';

const OUTPUTS_PER_PAYMENT = 100;
const MADE_UP = { id: 'ab'.repeat(32), index: 0, amountCents: 5_000 };

describe('a block that spends an output which the ledger lacks', () => {
  let network: HostNetwork;
  onHostNetwork((created) => (network = created));

  /** Bob has the reward of block 1, and then receives more outputs than one page has. */
  async function start() {
    const { clock, net, open } = network;
    const host = open('a', { params: coinParams });
    const { chain } = host;
    const reward = earn(chain, 'bob', 1);
    const funds = earn(chain, 'alice', MAX_SCANNED_OUTPUTS / OUTPUTS_PER_PAYMENT + 1);
    earn(chain, 'miner', 2);
    const cents = Array.from({ length: OUTPUTS_PER_PAYMENT }, () => 1);
    const payments = funds.map((input) => rawPayment(['alice', 'bob'], [input], cents));
    for (const payment of payments) accept(chain, minePaying(chain.tip, 'miner', [payment]));
    const peer = await greet(net, host, 'x');
    const offer = async (block: Block): Promise<string> => {
      const value = { block: { raw: block.bytes }, tip: encodeTip(nodeOf(block, chain.tip)) };
      const verdict = await clock.during(
        'a block',
        peer.session.request({ $case: 'newBlock', value }, 'verdict', 5_000),
      );
      await clock.advance(1_000);
      return verdict.code;
    };
    const faults: string[] = [];
    host.faults.on(({ message }) => faults.push(message));
    return { host, chain, peer, faults, reward, offer, small: outputsFor('bob', payments[0]!) };
  }

  it('is refused without a penalty if the row is lost, which the node then finds, and accepted after a repair', async () => {
    const { host, chain, peer, faults, reward, offer } = await start();
    const { database } = host;
    database.exec('CREATE TEMP TABLE lost AS SELECT * FROM coin_outputs WHERE height = 1');
    database.exec('DELETE FROM coin_outputs WHERE height = 1');
    const block = minePaying(chain.tip, 'miner', [paymentOf(['bob', 'eve', 5_000], reward)]);
    expect(await offer(block)).toBe('bad-txns-inputs-missingorspent');
    expect(peer.closedBecause).toBeUndefined();
    expect(faults).toEqual([expect.stringContaining('do not add up to its balance')]);
    expect(chain.ledgerAudit?.damage?.message).toBe(faults[0]);
    database.exec('INSERT INTO coin_outputs SELECT * FROM lost');
    await offer(block);
    expect(chain.tip.hash).toBe(block.hash);
  });

  it('is invalid once the search has found no loss, and is no fault of the node', async () => {
    const { chain, peer, faults, offer } = await start();
    const block = minePaying(chain.tip, 'miner', [paymentOf(['bob', 'eve', 5_000], [MADE_UP])]);
    await offer(block);
    expect([peer.closedBecause, faults]).toEqual([undefined, []]);
    expect(chain.validator.invalidCode(block.hash)).toBe('bad-txns-inputs-missingorspent');
  });

  it('does not get a pending payment of a large wallet dropped', async () => {
    const { host, chain, faults, reward } = await start();
    const payment = paymentOf(['bob', 'eve', 5_000], reward);
    await network.clock.during('gossip', host.mempool.acceptFromPeer([payment], 'x'));
    host.database.exec('DELETE FROM coin_outputs WHERE height = 1');
    earn(chain, 'miner', 1);
    await network.clock.until('the loss is found', () => faults.length > 0);
    expect(host.mempool.size).toBe(1);
  });

  it('gets such a payment dropped once the search has found no loss', async () => {
    const { host, chain, faults, reward } = await start();
    const payment = paymentOf(['bob', 'eve', 5_000], reward);
    await network.clock.during('gossip', host.mempool.acceptFromPeer([payment], 'x'));
    // The ledger is then as if block 1 had paid somebody else.
    host.database.exec(`DELETE FROM coin_outputs WHERE height = 1;
      UPDATE coin_balances SET balance_cents = balance_cents - 5000 WHERE owner = x'${walletOf('bob').key.toString('hex')}'`);
    earn(chain, 'miner', 1);
    await network.clock.until('the payment is dropped', () => host.mempool.size === 0);
    expect(faults).toEqual([]);
  });

  it('does not keep its parent out of the chain if it arrives first', async () => {
    const { chain } = await start();
    const parent = minePaying(chain.tip, 'miner');
    accept(chain, minePaying(nodeOf(parent, chain.tip), 'miner', [paymentOf(['bob', 'eve', 5_000], [MADE_UP])]));
    accept(chain, parent);
    expect(chain.tip.hash).toBe(parent.hash);
  });

  it('gets its sender banned if the wallet is small', async () => {
    const { chain, peer, offer } = await start();
    await offer(minePaying(chain.tip, 'miner', [paymentOf(['eve', 'bob', 5_000], [MADE_UP])]));
    expect(peer.closedBecause).toBe('banned: bad-txns-inputs-missingorspent');
  });

  it('gets its sender banned if a large wallet has already spent the output', async () => {
    const { chain, peer, offer, small } = await start();
    accept(chain, minePaying(chain.tip, 'miner', [paymentOf(['bob', 'shop', 1], small)]));
    await offer(minePaying(chain.tip, 'miner', [paymentOf(['bob', 'eve', 1], small)]));
    expect(peer.closedBecause).toBe('banned: bad-txns-inputs-missingorspent');
  });
});
