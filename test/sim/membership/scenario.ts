import { votersIn } from '../../../src/log/consensus/membership/member-file.js';
import { hasKey } from '../../../src/log/consensus/membership/version.js';
import { intentOf } from '../../../src/log/consensus/membership/intent.js';
import { MembersService } from '../../../src/log/node/members/members.service.js';
import type { Scenario } from '../scenario.js';
import { watchVotes } from '../vote-watch.js';
import { Auditor } from './auditor.js';
import { Companies } from './companies.js';
import { keyOf, lineOf, type ListFile } from './list-files.js';
import { ListWatch } from './list-watch.js';
import { heal, mishap, passWithAmbush } from './mishaps.js';
import { Operators } from './operators.js';
import { RECOVERIES } from './recoveries.js';
import { THIEF } from './thief.js';
import { STEPS, VARIANTS, type Hooks, type Run } from './variants.js';

const ALL = { ...VARIANTS, ...RECOVERIES };
const LAST = 'last';
const CONVERGENCE_MS = 300_000;
const COPY_EVERY_MS = 2_500;

/** Changes the member list during random faults. The variant sets the number of nodes. */
export const membershipWith = (variants: readonly (keyof typeof ALL)[]): Scenario => ({
  name: 'membership',
  nodes: 7,
  settings: { NETWORK_NAME: 'members' },
  banned: [THIEF],
  async run({ net, dice }) {
    const variant = dice.pick(variants);
    const { maxMembers, sizes } = ALL[variant];
    net.note(`variant ${variant}`);
    net.count(`runs: ${variant}`);
    const companies = new Companies(net, dice);
    const operators = new Operators(companies, sizes[0], maxMembers);
    const run: Run = { auditor: new Auditor(companies), companies, operators, watch: new ListWatch(companies) };
    const hooks = ALL[variant].start(run);
    watchVotes(net, variant === 'none');
    const founders = Array.from({ length: dice.pick(sizes) }, (_, at) => `n${at + 1}`);
    try {
      await found(companies, founders, hooks);
      for (let step = 0; step < STEPS && net.violations.length === 0; step++) await playStep(run, hooks, step);
      operators.stop();
      const handovers = companies.newest.length - 2;
      net.count('handovers after version 1, before healing', handovers);
      net.count('runs with a handover after version 1', Math.min(1, handovers));
      await hooks.end?.();
      await heal(companies);
      await operators.shutDownRetired();
      await changeOnceMore(companies);
      await audit(run);
    } catch (error) {
      // A violated invariant is the more likely cause, and is more informative than a timeout.
      const lines = [...net.violations.slice(0, 5), ...net.contradictions.slice(0, 5), (error as Error).message];
      throw new Error(`${variant}: ${lines.join('\n')}`, { cause: error });
    }
  },
});

export const membership = membershipWith(Object.keys(ALL) as (keyof typeof ALL)[]);

async function found(companies: Companies, founders: readonly string[], { dialect }: Hooks): Promise<void> {
  const file = founders.map((name) => lineOf(name));
  companies.drafts.push(file);
  for (const name of founders) await companies.add(name, file, { dialect: name === 'n1' ? dialect : undefined });
  await companies.net.inVersion(1);
}

async function playStep({ auditor, companies, operators }: Run, hooks: Hooks, step: number): Promise<void> {
  const { dice } = companies;
  await hooks.step?.(step);
  const roll = dice.next();
  if (step === 0 || roll < 0.2) await operators.change();
  else if (roll < 0.32) operators.restoreBackup();
  else if (roll < 0.34) await operators.addFollower();
  try {
    await mishap(companies, step);
    await passWithAmbush(companies, dice.below(dice.next() < 0.1 ? 12_000 : 4_000));
  } catch (error) {
    if (hooks.expects?.(error as Error) !== true) throw error;
  }
  auditor.collect();
}

/**
 * Adds or removes one more member, and retires the keys of faulty and lost nodes. Earlier approvals may take effect
 * first.
 */
async function changeOnceMore(companies: Companies): Promise<void> {
  const { net, dice } = companies;
  const line = lineOf(LAST, companies.nowSeconds);
  const honestVoters = companies.voters.filter((name) => !companies.faulty.has(name));
  const leaver = honestVoters.length > 3 ? keyOf(dice.pick(honestVoters)) : undefined;
  const desiredFile = (): ListFile => {
    const { honest, currentFile } = companies;
    const gone = votersIn(currentFile).filter(
      ({ key }) => key !== line.key && !honest.some((name) => keyOf(name) === key),
    );
    const joined = hasKey(currentFile, line.key) ? currentFile : [...currentFile, line];
    const file = leaver === undefined ? joined : companies.end(currentFile, leaver);
    return gone.reduce((edited, { key }) => companies.end(edited, key), file);
  };
  const isDone = (): boolean => intentOf(companies.newest, desiredFile()).kind === 'same';
  if (leaver === undefined) await companies.add(LAST, companies.currentFile);
  for (let waitedMs = 0; !isDone(); waitedMs += COPY_EVERY_MS) {
    if (waitedMs > CONVERGENCE_MS) await net.until('one more change takes effect', isDone, 0);
    for (const name of companies.names) {
      companies.give(name, companies.membershipOf(name).version.number > 0 ? desiredFile() : companies.currentFile);
    }
    await net.pass(COPY_EVERY_MS);
  }
  for (const name of companies.names) {
    if (companies.faulty.has(name)) await companies.remove(name);
    else companies.give(name, companies.currentFile);
  }
}

/** Checks that every node proves a new entry, all nodes export the same file, and all proofs of the run verify. */
async function audit({ auditor, companies, watch }: Run): Promise<void> {
  const { net, names } = companies;
  const id = await companies.post(companies.voters[0]!, 'posted after the last change');
  await net.inVersion(companies.newest.length - 1, undefined, CONVERGENCE_MS);
  await net.signed(CONVERGENCE_MS);
  companies.forgetLostEntries();
  for (const name of names) if (!auditor.fetch(name, id)) net.violations.push(`${name} has no proof of the last entry`);
  auditor.collect();
  const exports = new Set(net.nodes.map(({ app }) => app.get(MembersService).export()));
  if (exports.size !== 1) net.violations.push(`the nodes have ${exports.size} different exports`);
  auditor.verifyAll(watch.series.values(), companies.newest);
  net.count('handovers', companies.newest.slice(1).filter(({ recovery }) => recovery === undefined).length);
  if (net.violations.length + net.contradictions.length > 0) throw new Error('an invariant was violated');
}
