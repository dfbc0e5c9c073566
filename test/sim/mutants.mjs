// npm run sim:mutants [-- NUMBER ...]: breaks one voting rule at a time in a compiled copy, and runs seeded simulations
// until one fails. Exits with 1 if the simulator misses a fault. `--check` only tests that every mutant still applies.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { compile } from '../support/compile.mjs';

const MAX_RUNS = 200;
const CORE = 'src/consensus/finality.js';
const MEMBERS = 'src/node/members';
const LIST = 'src/consensus/membership';
const GOSSIP = 'src/node/members/gossip/vote-gossip.js';
const ONLY_FINAL = [/this.#final,\s+this.#certified\s+\]/, 'this.#final]'];
const QUORUM = /members > 3 && .* \? 2 : 1/;

// `trouble` selects a variant of the scenario `members`, and `variant` one of `membership`. A change may name its own file.
const MUTANTS = [
  {
    fault: 'commits after it has prepared in a later round',
    changes: [["round < (this.#own('prepare')?.round ?? 0) || ", '']],
  },
  {
    fault: 'prepares a block that does not extend the certified block',
    changes: [ONLY_FINAL, ['|| !this.#follows(this.#certified.hash)', '']],
  },
  { fault: 'ignores the certified block in fork choice', changes: [ONLY_FINAL] },
  { fault: 'prepares twice in a round', changes: [['Math.max(last + 1, decided + 1, open)', 'decided + 1']] },
  { fault: 'treats a prepared block as final', changes: [["if (kind === 'commit')", '']] },
  { fault: 'half of the members are a quorum', changes: [[QUORUM, 'members % 2']] },
  { fault: 'more than half of 5 or 7 are a quorum', changes: [[QUORUM, '1']] },
  { fault: 'an isolated member advances rounds alone', changes: [['isOverdue && reached === last', 'isOverdue']] },
  { fault: 'first seen wins a tie', changes: [['one.hash < other.hash', 'false']] },
  { fault: 'each member votes for its own tip', changes: [['return choice.hash', 'return chain.tip.hash']] },
  {
    fault: 'sends votes before saving them',
    file: `${MEMBERS}/record/signing-gate.js`,
    changes: [['votes.length === 0 || this.save(source.state())', 'true']],
  },
  {
    fault: 'gate 1: votes for a block that is not synced',
    file: `${MEMBERS}/record/record-keeper.js`,
    trouble: 'bad disk',
    changes: [['counter.syncDatabase();', '']],
  },
  {
    fault: 'gate 2: keeps votes that it could not save',
    file: `${MEMBERS}/record/signing-gate.js`,
    trouble: 'bad disk',
    changes: [['undo();', '']],
  },
  {
    fault: 'gate 2: cosigns although it could not save',
    file: `${MEMBERS}/record/signing-gate.js`,
    trouble: 'bad disk',
    changes: [['!this.#save(state, checkpoint)', 'false']],
  },
  {
    fault: 'gate 2: does not sync the record',
    file: `${MEMBERS}/record/vote-file.js`,
    trouble: 'bad disk',
    changes: [['fdatasyncSync(handle);', '']],
  },
  {
    fault: 'gate 3: trusts a record that is older than the database',
    file: `${MEMBERS}/record/open-record.js`,
    trouble: 'old record',
    changes: [['const lastFinal =', 'return true; const lastFinal =']],
  },
  {
    fault: 'gate 4: votes after a contradiction',
    file: `${MEMBERS}/record/signing-gate.js`,
    trouble: 'twin',
    changes: [[' && contradiction === undefined', '']],
  },
  {
    fault: 'votes immediately without its record',
    file: `${MEMBERS}/record/record-rebuild.js`,
    trouble: 'lost votes',
    changes: [['this.#state = state;', "this.#state = { name: 'complete' };"]],
  },
  {
    fault: 'no handover: votes past the handover block',
    file: `${MEMBERS}/voting/fork-rule.js`,
    variant: 'none',
    changes: [
      ['scan.position ?? chain.genesis', 'chain.tip'],
      [
        'handover?.block.hash !== voting.finalBlock.hash',
        '!handover || handover.block.height > voting.finalBlock.height',
        `${MEMBERS}/membership.js`,
      ],
    ],
  },
  {
    fault: 'no waiting: hands over before the block is final',
    file: `${MEMBERS}/membership.js`,
    variant: 'none',
    changes: [['handover?.block.hash !== voting.finalBlock.hash', '!handover']],
  },
  {
    fault: 'no domain: votes sign the genesis in every version',
    file: `${MEMBERS}/record/signing-gate.js`,
    variant: 'retired keys',
    changes: [
      ['signVote(vote, key, this.#options.versionId)', 'signVote(vote, key, this.#options.network)'],
      ['isGenuine(vote, version.id)', 'isGenuine(vote, this.#deps.genesis)', GOSSIP],
    ],
  },
  {
    fault: 'no stale check: a missing line is a removal',
    file: `${LIST}/intent.js`,
    variant: 'none',
    changes: [['lacking !== undefined', 'false']],
  },
  {
    fault: 'trusts the founders: a newcomer accepts versions that they endorse',
    file: `${MEMBERS}/list/endorsements.js`,
    variant: 'retired keys',
    changes: [
      [
        'if (number === 0) return ',
        'if (number === 0) return offered[1].members.filter(({ key }) => endorsers.includes(key)).length >= quorumOf(offered[1].members.length) || ',
      ],
      ['endorsements.filter(isTrusted)', 'endorsements', `${MEMBERS}/membership.js`],
    ],
  },
  {
    fault: 'no past: a recovery omits the lists of abandoned branches',
    file: `${LIST}/recovery-plan.js`,
    variant: 'split',
    changes: [['...dropped', '']],
  },
  {
    fault: 'no following: keeps version 0 after released members have changed theirs',
    file: `${MEMBERS}/membership.js`,
    variant: 'mixed releases',
    changes: [['this.#isOvertakenBy(response)', 'false']],
  },
];

// Uses a different directory than `npm run sim`, because a concurrent simulation would otherwise load the faults.
const output = compile('test/sim', '.mutants');
const programOf = (scenario, first, last) => `
  import '${import.meta.resolve('./verify-once.mjs')}';
  import { playScenario } from '${pathToFileURL(output).href}/test/sim/scenario.js';
  import { votingWith } from '${pathToFileURL(output).href}/test/sim/voting.js';
  import { membershipWith } from '${pathToFileURL(output).href}/test/sim/membership/scenario.js';
  for (let seed = ${first}; seed <= ${last}; seed++) {
    await playScenario(${scenario}, { seed, nodes: 5 }).catch((error) => {
      console.log(error.message.split('\\n')[0]);
      process.exit();
    });
  }`;

/** Runs the seeds in order. Returns the message of the first failure, or an empty string if all pass. */
function play(scenario, first, last) {
  const args = ['--input-type=module', '-e', programOf(scenario, first, last)];
  return execFileSync(process.execPath, args, { encoding: 'utf8' }).trim();
}

/** Applies a mutant to the compiled files, and returns a function that restores them. */
function mutate({ fault, changes, file = CORE }) {
  const sources = new Map();
  for (const [from, to, where = file] of changes) {
    const path = `${output}/${where}`;
    const text = readFileSync(path, 'utf8');
    if (text === text.replace(from, to)) throw new Error(`${fault}: ${where} does not contain ${from}`);
    if (!sources.has(path)) sources.set(path, text);
    writeFileSync(path, text.replace(from, to));
  }
  return () => sources.forEach((text, path) => writeFileSync(path, text));
}

// Checks every pattern first, so that an outdated one fails before any simulation runs.
for (const mutant of MUTANTS) mutate(mutant)();
if (process.argv.includes('--check')) process.exit();

const wanted = process.argv.slice(2).map(Number);
for (const [number, mutant] of MUTANTS.entries()) {
  if (wanted.length > 0 && !wanted.includes(number)) continue;
  const { fault, trouble = 'none', variant } = mutant;
  const scenario = variant === undefined ? `votingWith(['${trouble}'])` : `membershipWith(['${variant}'])`;
  const restore = mutate(mutant);
  const found = play(scenario, 1, MAX_RUNS);
  restore();
  console.log(`${number} ${fault}: ${found || `NOT FOUND in ${MAX_RUNS} runs`}`);
  const seed = /^seed (\d+)/.exec(found)?.[1];
  if (seed === undefined) process.exitCode = 1;
  else if (play(scenario, seed, seed) !== '') throw new Error(`seed ${seed} fails without the fault, too`);
}
