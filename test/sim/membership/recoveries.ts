// The variants that end with `member recover`: the quorum is lost, the log has split, or final blocks are from the future.
import { quorumOf } from '../../../src/log/consensus/membership/finality.js';
import { missingSigners } from '../../../src/log/consensus/membership/recovery-plan.js';
import { inForce } from '../../../src/log/consensus/membership/version.js';
import {
  installRecovery,
  planRecovery,
  signRecovery,
} from '../../../src/log/node/maintenance/recover/recover-members.js';
import type { RecoveryRequest } from '../../../src/log/node/maintenance/recover/recover-members.js';
import type { Companies } from './companies.js';
import { keyOf, lineOf } from './list-files.js';
import { heal } from './mishaps.js';
import type { Run, Variant } from './variants.js';

const FUTURE_MS = 3 * 3_600_000;
const CONVERGENCE_MS = 240_000;
/** An amendment drops all signatures, so a plan may need more than one round of signing. */
const MAX_SIGNING_ROUNDS = 3;

const quorumLost: Variant = {
  sizes: [3, 4],
  start: (run) => ({
    async end() {
      const { companies } = run;
      const { voters } = companies;
      for (const name of voters.slice(quorumOf(voters.length) - 1)) await companies.remove(name);
      await recover(run, furthest(companies), {});
      // The plan's block may exist only on a follower, which must not be shut down before the members have it.
      await heal(companies);
      const hasBlock = (name: string): boolean =>
        companies.net.node(name).chain.node(companies.membershipOf(name).version.block) !== undefined;
      await companies.net.until(
        'all have the block of the recovery',
        () => companies.names.every(hasBlock),
        CONVERGENCE_MS,
      );
    },
  }),
};

/** One of three members runs two nodes, one on each side of a partition. One side may also replace a key. */
const split: Variant = {
  sizes: [3],
  maxMembers: 3,
  start: (run) => ({
    async end() {
      const { auditor, companies, watch } = run;
      const { net, dice } = companies;
      await awaitStableList(companies);
      const [equivocator, left, right] = companies.voters as [string, string, string];
      const { currentFile } = companies;
      net.equivocators.add(lineOf(equivocator).name);
      companies.faulty.add(equivocator).add('twin');
      watch.maySplit = true;
      await companies.add('twin', currentFile, { key: equivocator });
      await net.pass(2_000);
      const rightSide = ['twin', right];
      const rekeyed = `${lineOf(right).name}-split`;
      const file = dice.next() < 0.6 ? [...companies.end(currentFile, keyOf(right)), lineOf(rekeyed)] : undefined;
      if (file !== undefined) {
        await companies.add(rekeyed, file);
        await net.pass(1_000);
        rightSide.push(rekeyed);
      }
      net.partition(
        companies.names.filter((name) => !rightSide.includes(name)),
        rightSide,
      );
      if (file !== undefined) for (const name of rightSide) companies.give(name, file);
      await net.pass(4_000);
      for (const name of [left, right]) await companies.post(name, `posted to the side of ${name}`);
      await net.pass(3_000);
      auditor.collect();
      net.heal();
      await net.pass(dice.below(6_000));
      if (net.contradictions.length > 0) net.count('splits recovered');
      for (const name of [equivocator, 'twin']) await companies.remove(name);
      const author = dice.pick([left, right]);
      await recover(run, author, { at: companies.membershipOf(author).voting.finalBlock.hash });
      watch.maySplit = false;
    },
  }),
};

/** All clocks are hours fast for a while. The list may change in that time. */
const future: Variant = {
  sizes: [2, 3],
  start: (run) => ({
    async end() {
      const { auditor, companies } = run;
      const { net, dice } = companies;
      await awaitStableList(companies);
      const { names, voters } = companies;
      const [first] = voters as [string];
      const { height } = net.node(first).chain.tip;
      for (const name of names) net.jumpClock(name, FUTURE_MS);
      await companies.post(first, 'posted in the future');
      if (voters.length > 2 && dice.next() < 0.5) {
        const file = companies.end(companies.currentFile, keyOf(dice.pick(voters)));
        for (const name of names) companies.give(name, file);
      }
      await net.pass(4_000);
      auditor.collect();
      for (const name of names) net.jumpClock(name, -FUTURE_MS);
      await recover(run, furthest(companies), { before: String(height + 1) });
    },
  }),
};

export const RECOVERIES = { 'quorum lost': quorumLost, split, future };

/** Heals the network, and waits until no list change is in progress. */
async function awaitStableList(companies: Companies): Promise<void> {
  const { net } = companies;
  await heal(companies);
  for (let length = 0; length !== companies.newest.length;) {
    length = companies.newest.length;
    for (const name of companies.names) companies.give(name, companies.currentFile);
    await net.pass(2_500);
    await net.final(companies.voters, CONVERGENCE_MS);
  }
}

/** Returns the node with the highest final block. */
function furthest(companies: Companies): string {
  const heightOf = (name: string): number => companies.membershipOf(name).voting.finalBlock.height;
  return companies.names.reduce((one, other) => (heightOf(other) > heightOf(one) ? other : one));
}

/** Stops all nodes. `author` creates a plan without the lost members, and every node reviews, signs and installs it. */
async function recover({ auditor, companies, watch }: Run, author: string, request: RecoveryRequest): Promise<void> {
  const { names, net } = companies;
  for (const name of companies.alive) await net.stop(name);
  auditor.keepOnly(new Set(names.flatMap((name) => companies.membershipOf(name).versions.map(({ id }) => id))));
  const { members } = inForce(companies.membershipOf(author).versions);
  const gone = members.filter(({ key }) => !names.some((name) => keyOf(name) === key));
  for (const { key } of gone) companies.ended.add(key);
  const without = gone.map(({ name }) => name);
  net.note(`recover at ${author}: ${JSON.stringify({ ...request, without })}`);
  let plan = await planRecovery(companies.configOf(author), { ...request, without }, companies.nowSeconds);
  for (let round = 0; round < MAX_SIGNING_ROUNDS && missingSigners(plan).length > 0; round++) {
    for (const name of names) plan = await signRecovery(companies.configOf(name), plan);
  }
  for (const name of names) await installRecovery(companies.configOf(name), plan);
  net.forgetFinalBlocks();
  watch.forgetNumbers();
  net.count('recoveries');
}
