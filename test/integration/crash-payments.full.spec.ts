import { expect, it } from 'vitest';
import type { Hash } from '../../src/consensus/codec.js';
import type { Payment } from '../../src/consensus/coins/payment.js';
import { run } from '../support/cli-rig.js';
import { outputsFor, paymentOf, walletOf, type Spendable } from '../support/coins.js';
import type { NodeProcess } from '../support/node-process.js';
import { useNodeProcesses } from '../support/node-processes.js';
import { scaled } from '../support/scale.js';
import { SeededRandom } from '../../src/playground/simulation/seeded-random.js';
import { chooseSeed } from '../support/seed.js';
import { waitFor } from '../support/wait.js';

const KILLS = scaled(2, 20);
const PAYERS = ['alice', 'bob', 'carol', 'dave'];
const [REWARD_CENTS, AMOUNT_CENTS, FEE_CENTS] = [100_000, 3, 1];

interface WalletBody {
  readonly height: number;
  readonly tip: Hash;
  readonly spendableCents: number;
  readonly immatureCents: number;
  readonly outputs: Spendable;
}

const keyOf = (name: string): string => walletOf(name).key.toString('hex');
const walletAt = (node: NodeProcess, name: string): Promise<WalletBody> => node.get(`/wallets/${keyOf(name)}`);

/** Pays the shop again and again, each time from the last change. A payment without a response is posted again. */
class Payer {
  readonly acknowledged: Hash[] = [];
  #next: Payment;

  constructor(
    readonly name: string,
    outputs: Spendable,
    private readonly genesis: Hash,
  ) {
    this.#next = this.#sign(outputs);
  }

  async payOnce(node: NodeProcess): Promise<void> {
    const payment = this.#next;
    const body = JSON.stringify({ payment: Buffer.from(payment.bytes).toString('hex') });
    const response = await fetch(`${node.url}/payments`, { method: 'POST', body });
    const text = await response.text();
    // A node that is in a reorganisation asks for a retry.
    if (response.status === 503) return;
    if (!response.ok) throw new Error(`POST /payments: ${response.status} ${text}`);
    this.acknowledged.push(payment.id);
    this.#next = this.#sign(outputsFor(this.name, payment));
  }

  #sign(outputs: Spendable): Payment {
    return paymentOf([this.name, 'shop', AMOUNT_CENTS, FEE_CENTS], outputs, this.genesis);
  }
}

const processes = useNodeProcesses({
  BLOCKCHAIN_DIFFICULTY: '2',
  COINS_ENABLED: 'true',
  COINS_REWARD: '1000',
  COINS_HALVING_INTERVAL: '1000000',
  COINS_MATURITY: '1',
});

it('nodes that are killed under payments keep every acknowledged one, and their coins add up', async () => {
  const dice = new SeededRandom(chooseSeed());
  const [one, two] = [await processes.create('one'), await processes.create('two')];
  await Promise.all([one.spawn([two]).ready(), two.spawn([one]).ready()]);
  await one.connectedTo(two);
  const genesis = (await one.chain()).blocks[0]!.hash;
  const payers: Payer[] = [];
  for (const name of PAYERS) {
    await one.post('/mine', { blocks: 1, to: keyOf(name) });
    payers.push(new Payer(name, (await walletAt(one, name)).outputs, genesis));
  }
  const acknowledged = (): Hash[] => payers.flatMap((payer) => payer.acknowledged);

  for (let kill = 0; kill < KILLS; kill++) {
    const goal = acknowledged().length + 60 + dice.below(60);
    let killing: Promise<unknown> | undefined;
    // The first payer to see the goal kills both nodes, while the others wait for responses.
    const keepPaying = async (payer: Payer): Promise<void> => {
      while (killing === undefined) {
        await payer.payOnce(one).catch((error: unknown) => {
          if (killing === undefined || !(error instanceof TypeError)) throw error;
        });
        if (acknowledged().length >= goal) killing ??= Promise.all([one.kill('SIGKILL'), two.kill('SIGKILL')]);
      }
    };
    await Promise.all(payers.map(keepPaying));
    await killing;
    for (const { dataDir } of [one, two]) {
      expect(await run(['check-data', '--data-dir', dataDir])).toMatchObject({ code: 0 });
    }
    // The peer is still down, and so cannot supply what the node has lost.
    await one.spawn([two]).ready();
    for (const id of acknowledged()) {
      expect(['pending', 'confirmed']).toContain((await one.get<{ status: string }>(`/transactions/${id}`)).status);
    }
    await two.spawn([one]).ready();
    await two.connectedTo(one);
  }

  for (const payer of payers) {
    const before = payer.acknowledged.length;
    while (payer.acknowledged.length === before) await payer.payOnce(one);
  }
  const names = ['shop', ...PAYERS, 'one', 'two'];
  const wallets = await waitFor('both nodes have mined all payments on one tip', async () => {
    const found = await Promise.all([one, two].flatMap((node) => names.map((name) => walletAt(node, name))));
    const pending = await Promise.all([one, two].map((node) => node.get<{ transactions: number }>('/mempool')));
    const { tip } = await walletAt(one, 'shop');
    return pending.every(({ transactions }) => transactions === 0) && found.every((item) => item.tip === tip) && found;
  });
  const balances = wallets.map(({ spendableCents, immatureCents }) => spendableCents + immatureCents);
  const [atOne, atTwo] = [balances.slice(0, names.length), balances.slice(names.length)];
  expect(atTwo).toEqual(atOne);
  expect(atOne.slice(0, -2)).toEqual([
    AMOUNT_CENTS * acknowledged().length,
    ...payers.map((payer) => REWARD_CENTS - (AMOUNT_CENTS + FEE_CENTS) * payer.acknowledged.length),
  ]);
  expect(atOne.reduce((sum, cents) => sum + cents)).toBe(REWARD_CENTS * wallets[0]!.height);
  for (const node of [one, two]) expect(node.output).not.toMatch(/misbehaved|ERROR/);
});
