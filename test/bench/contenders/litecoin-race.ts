// The trial of `minichain measure double-spend` on two daemons of Litecoin Core. The comparison favours them: they
// check no signatures, they get each other's blocks by RPC, and a branch that has lost is never mined.
import { hash256 } from '../../../src/consensus/hash.js';
import type { Finder } from '../../../src/playground/measure/runs/double-spend.js';
import { freePort } from '../../support/free-port.js';
import { waitFor } from '../../support/wait.js';
import { splitCoin, type Coin } from './coins.js';
import type { LitecoinDaemons } from './litecoin-daemons.js';

const SHOP = 1;
const EVE = 2;
/** The script OP_TRUE. Anybody can spend from its hash by pushing it. */
const ANYBODY = { script: '51', unlock: '0151' };
const MATURITY = 100;
const REWARD = 5_000_000_000n;
const FEE = 10_000n;

export class LitecoinRace {
  private constructor(
    private readonly daemons: LitecoinDaemons,
    private readonly owner: { readonly address: string; readonly script: string },
    /** What Eve spends twice in the next trial. */
    private coin: Coin,
  ) {}

  static async start(daemons: LitecoinDaemons): Promise<LitecoinRace> {
    for (const node of [SHOP, EVE]) {
      daemons.spawn(await freePort(), await freePort());
      await waitFor('the daemon responds', () => daemons.call(node, 'getblockchaininfo'));
    }
    const { p2sh: address } = await daemons.call<{ p2sh: string }>(SHOP, 'decodescript', ANYBODY.script);
    const { scriptPubKey: script } = await daemons.call<{ scriptPubKey: string }>(SHOP, 'validateaddress', address);
    const hashes = await daemons.call<string[]>(SHOP, 'generatetoaddress', MATURITY + 1, address);
    const { tx } = await daemons.call<{ tx: [string] }>(SHOP, 'getblock', hashes[0]);
    const coin = { txid: tx[0], vout: 0, amount: REWARD, unlock: ANYBODY.unlock };
    const race = new LitecoinRace(daemons, { address, script }, coin);
    await race.#copy(SHOP, EVE, hashes);
    return race;
  }

  /**
   * @param isBlockByBlock whether each honest block is mined and delivered singly.
   * @throws Error if the shop's daemon does not follow the longer branch.
   */
  async trial(finders: readonly Finder[], isBlockByBlock: boolean): Promise<void> {
    const { daemons } = this;
    const own = finders.filter((finder) => finder === 'eve').length;
    const others = finders.length - own;
    const isWon = own > others;
    const [toShop, toEve] = [this.#spend(FEE), this.#spend(FEE + 1n)];
    await daemons.call(SHOP, 'sendrawtransaction', toShop.hex);
    const secret = isWon ? await this.#mineSecretly(toEve.hex, own) : [];
    for (const count of isBlockByBlock ? Array.from({ length: others }, () => 1) : [others]) {
      const hashes = await this.#mine(SHOP, count);
      if (isBlockByBlock || !isWon) await this.#copy(SHOP, EVE, hashes);
    }
    if (isWon) await this.#copy(EVE, SHOP, secret);
    this.coin = (isWon ? toEve : toShop).coin;
    const output = await daemons.call(SHOP, 'gettxout', this.coin.txid, 0, false);
    if (output === null) throw new Error('litecoind has not confirmed the payment of the longer branch');
  }

  #spend(fee: bigint): { readonly hex: string; readonly coin: Coin } {
    const hex = splitCoin(this.coin, 1, fee, this.owner.script);
    return { hex, coin: { ...this.coin, txid: hash256(Buffer.from(hex, 'hex')), amount: this.coin.amount - fee } };
  }

  #mine(node: number, count: number): Promise<string[]> {
    return this.daemons.call(node, 'generatetoaddress', count, this.owner.address);
  }

  async #mineSecretly(payment: string, count: number): Promise<string[]> {
    const { hash } = await this.daemons.call<{ hash: string }>(EVE, 'generateblock', this.owner.address, [payment]);
    return [hash, ...(await this.#mine(EVE, count - 1))];
  }

  async #copy(from: number, to: number, hashes: readonly string[]): Promise<void> {
    const blocks = await this.daemons.batch<string>(
      from,
      hashes.map((hash) => ['getblock', hash, 0]),
    );
    await this.daemons.batch(
      to,
      blocks.map((block) => ['submitblock', block]),
    );
  }
}
