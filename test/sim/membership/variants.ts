// Faults that a run adds to the usual edits, partitions, kills and forks.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { MEMBER_VOTES } from '../../../src/node/base/log/member-files.js';
import type { Dialect } from '../../support/dialects.js';
import { watchDisk } from '../disk-watch.js';
import { restoreRecord, injectJunkVotes, splitTwins, troubleDisk } from '../member-troubles.js';
import type { Auditor } from './auditor.js';
import type { Companies } from './companies.js';
import type { ListWatch } from './list-watch.js';
import type { Operators } from './operators.js';
import { THIEF, Thief } from './thief.js';

export const STEPS = 8;

export interface Run {
  readonly auditor: Auditor;
  readonly companies: Companies;
  readonly operators: Operators;
  readonly watch: ListWatch;
}

/** The parts of a run that a variant adds. */
export interface Hooks {
  /** The dialect of node `n1`. */
  readonly dialect?: Dialect;
  /** Called before each step. */
  step?(step: number): Promise<void> | void;
  /** Called after the last step, before the network heals. */
  end?(): Promise<void> | void;
  /** Reports whether an error in a step is an expected consequence of the variant. */
  expects?(error: Error): boolean;
}

export interface Variant {
  /** The possible numbers of founders. The first number is also the minimum size of the list. */
  readonly sizes: readonly [number, ...number[]];
  readonly maxMembers?: number;
  start(run: Run): Hooks;
}

function markEquivocator({ faulty, net }: Companies): void {
  net.equivocators.add('n1');
  faulty.add('n1').add('twin');
}

const none: Variant = { sizes: [1, 2, 3, 3], start: () => ({}) };

/** Two nodes vote with one key. */
const twins: Variant = {
  sizes: [4],
  start({ companies }) {
    markEquivocator(companies);
    const { net, dice } = companies;
    return {
      async step(step) {
        if (step === 0) await companies.add('twin', companies.currentFile, { key: 'n1' });
        const others = companies.names.filter((name) => name !== 'twin');
        if (step > 0 && dice.next() < 0.15) await splitTwins(net, dice, others);
      },
    };
  },
};

/** One member signs arbitrary votes and approves arbitrary drafts. */
const junk: Variant = {
  sizes: [4],
  start({ companies }) {
    markEquivocator(companies);
    const { net, dice, drafts } = companies;
    return {
      step() {
        if (dice.next() < 0.4) injectJunkVotes(net, dice, 'n1');
        if (dice.next() < 0.2) companies.give('n1', dice.pick(drafts));
      },
    };
  },
};

const lostMember: Variant = {
  sizes: [3, 3, 4],
  start({ companies }) {
    const lostAt = companies.dice.below(STEPS);
    return {
      async step(step) {
        if (step === lostAt) await companies.remove(companies.dice.pick(companies.voters));
      },
    };
  },
};

const restoredRecord: Variant = {
  sizes: [3, 3, 4],
  start({ companies, watch }) {
    const { net, dice } = companies;
    const [from, to] = [dice.below(STEPS / 2), STEPS / 2 + dice.below(STEPS / 2)];
    let backup: { name: string; path: string; record: string } | undefined;
    return {
      async step(step) {
        if (step === from) {
          const name = dice.pick(companies.voters);
          const path = join(net.createMemberFolder(name), MEMBER_VOTES);
          backup = { name, path, record: readFileSync(path, 'utf8') };
        }
        if (step !== to || backup === undefined || !companies.names.includes(backup.name)) return;
        watch.restored.add(backup.name);
        await restoreRecord(net, backup.name, backup.path, backup.record);
      },
    };
  },
};

const badDisk: Variant = {
  sizes: [3, 3, 4],
  start({ companies }) {
    const { net, dice } = companies;
    const disk = net.simulateDisk('n1', net.createMemberFolder('n1'));
    return {
      dialect: watchDisk(net, 'n1', disk),
      step: () => troubleDisk(net, dice, 'n1', disk),
      end: () => (disk.fault = undefined),
      expects: ({ message }) => disk.fault === 'database: no space' && /simulated disk fault|n1 mines/.test(message),
    };
  },
};

/** Followers join while they can reach only the thief. */
const retiredKeys: Variant = {
  sizes: [2, 3, 3],
  start({ companies, operators }) {
    const { net, dice } = companies;
    const thief = new Thief(companies);
    companies.faulty.add(THIEF);
    return {
      async step(step) {
        if (step === 0) await companies.add(THIEF, companies.currentFile, { key: null, dialect: thief });
        thief.prepare();
        const follower = step === STEPS - 2 || dice.next() < 0.05 ? await operators.addFollower() : undefined;
        if (follower === undefined) return;
        net.partition(
          [follower, THIEF],
          companies.honest.filter((name) => name !== follower),
        );
        await net.pass(2_000);
        net.heal();
      },
      async end() {
        thief.replay();
        net.heal();
        if (!net.dead.includes(THIEF)) await net.stop(THIEF);
        await net.restart(THIEF);
        await net.pass(3_000);
        await companies.remove(THIEF);
      },
    };
  },
};

export const VARIANTS = {
  none,
  twins,
  junk,
  'lost member': lostMember,
  'restored record': restoredRecord,
  'bad disk': badDisk,
  'retired keys': retiredKeys,
};
