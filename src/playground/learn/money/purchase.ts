import { signal, type Signal } from '@preact/signals';
import type { TransactionStatus } from '../../../client/answers.js';
import { rereader } from '../../../page/model/rereader.js';
import type { Fact } from '../chapter.js';
import { mined, notMined } from '../facts.js';
import { Race } from '../race.jsx';
import { stopMining } from '../set-up.js';
import { waitUntil } from '../watched-step.js';
import { isMinedEverywhere } from '../world.js';
import type { Terms } from './chance-chart.jsx';
import { handOut, postValid, signSpend } from './hand-out.js';
import { balanceAt, statusOf, type Postable } from './purse.js';

export const PRICE_CENTS = 1_000;

/** The two payments that spend Eve's output. */
interface Pair<T> {
  readonly toShop: T;
  readonly toEve: T;
}

type Statuses = Pair<TransactionStatus | undefined>;

/** One attempt of Eve to get a bicycle and keep her coins. Its methods throw a MinichainError if a node fails them. */
export class Purchase {
  readonly race: Race;
  readonly terms: Terms;
  readonly hasStarted = signal(false);
  /** The payment to the shop as the shop's node sees it, and its rival as Eve's node sees it. */
  readonly statuses = signal<Statuses>({ toShop: undefined, toEve: undefined });
  /** The shop's balance when it handed over the bicycle, and after the race. */
  readonly shopCents = { before: 0, after: 0 };
  hasEveWon = false;
  #signed: (Pair<Postable> & { readonly fundingId: string }) | undefined;

  constructor(confirmations: Signal<number>, evesPercent: number) {
    this.race = new Race(evesPercent);
    this.terms = { share: this.race.share, confirmations };
  }

  /** Half of the power is enough to win in the end. */
  get isMajority(): boolean {
    return this.race.share.value >= 50;
  }

  get payments(): Pair<Postable> {
    if (this.#signed === undefined) throw new Error('Eve has no output to spend yet');
    return this.#signed;
  }

  /** Gives Eve one output, and signs both payments that spend it. */
  async fund(): Promise<void> {
    const { shop } = this.race;
    const { id, held } = await handOut(shop, [{ name: 'eve', amountCents: PRICE_CENTS }]);
    const payTo = (name: string): Promise<Postable> => signSpend(shop, 'eve', held, { name, amountCents: PRICE_CENTS });
    this.#signed = { fundingId: id, toShop: await payTo('shop'), toEve: await payTo('eve') };
  }

  async isFunded(): Promise<boolean> {
    return this.#signed !== undefined && isMinedEverywhere(this.#signed.fundingId);
  }

  /** Eve's node must not hear of this payment, or it would refuse the rival too. */
  async payShop(): Promise<void> {
    await this.race.split.cut();
    await postValid(this.race.shop, this.payments.toShop);
    await this.refresh();
  }

  async payEve(): Promise<void> {
    await postValid(this.race.eve, this.payments.toEve);
    await this.refresh();
  }

  async startRace(): Promise<void> {
    // This fixes the terms, so it must precede the request that contains them.
    this.hasStarted.value = true;
    await this.race.start();
  }

  async isHandedOver(): Promise<boolean> {
    await this.refresh();
    const seen = Math.min(this.statuses.peek().toShop?.confirmations ?? 0, this.race.lengths.honest);
    if (seen < this.terms.confirmations.peek()) return false;
    this.shopCents.before = await this.#balanceOfShop();
    return true;
  }

  /** Waits for the race's outcome, and then stops the miners. */
  async conclude(ended: AbortSignal): Promise<void> {
    await this.race.finish(ended);
    await waitUntil(() => this.#isDecided(), ended);
    await stopMining(ended);
    this.shopCents.after = await this.#balanceOfShop();
  }

  /** The winner's branch has its payment, and the other payment is in no chain. */
  facts(): Fact[] {
    const { toShop, toEve } = this.payments;
    const [winner, loser] = this.hasEveWon ? [toEve, toShop] : [toShop, toEve];
    return [...this.race.split.facts(this.hasEveWon ? 'alone' : 'rest'), mined(winner.id), notMined(loser.id)];
  }

  /** Reports whether all nodes have mined one payment and the other is dropped. */
  async #isDecided(): Promise<boolean> {
    await this.refresh();
    const { toShop, toEve } = this.statuses.peek();
    this.hasEveWon = toShop?.status === 'dropped';
    const [winner, loser] = this.hasEveWon ? [toEve, toShop] : [toShop, toEve];
    return winner !== undefined && loser?.status === 'dropped' && isMinedEverywhere(winner.id);
  }

  readonly refresh = rereader(async () => {
    if (this.#signed === undefined) return;
    const { shop, eve } = this.race;
    const [toShop, toEve] = await Promise.all([
      statusOf(shop, this.#signed.toShop.id),
      statusOf(eve, this.#signed.toEve.id),
    ]);
    this.statuses.value = { toShop, toEve };
  });

  async #balanceOfShop(): Promise<number> {
    return (await balanceAt(this.race.shop, 'shop')).spendableCents;
  }
}
