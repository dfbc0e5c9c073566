// Breaks one rule of voting, membership, proposing or coins at a time, and checks that the simulator notices.
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { compile } from '../support/compile.mjs';
import { readOptions, stop } from '../support/options.mjs';

const USAGE = `npm run sim:mutants [-- options] [NUMBER ...]
Runs all mutants, or those with these numbers. Each starts with the seed that caught it last time.
  --update  record the seeds that catch the mutants now
  --check   only check that every mutant applies to the source`;
const SEEDS_FILE = join(import.meta.dirname, 'mutants-seeds.json');
const MAX_RUNS = 200;
const CORE = 'src/log/consensus/membership/finality.js';
const MEMBERS = 'src/log/node/members';
const LIST = 'src/log/consensus/membership';
const GOSSIP = 'src/log/node/members/gossip/vote-gossip.js';
const HOLD = 'src/node/core/peers/extension/entry-hold.js';
const CHECK_COINS = 'src/consensus/coins/check-coins.js';
const MONEY = 'src/consensus/coins/money.js';
const PAYMENT = 'src/consensus/coins/payment.js';
const COINS = 'src/node/core/coins';
const POOL_PAYMENTS = 'src/node/core/mempool/payments/pool-payments.js';
const PAYMENT_RELAY = 'src/node/core/peers/entry-order/payment-relay.js';
const BAD_BLOCKS = 'a block that breaks a rule is refused with its code';
const ONLY_FINAL = [/this.#final,\s+this.#certified\s+\]/, 'this.#final]'];
const QUORUM = /members > 3 && .* \? 2 : 1/;

// `trouble` selects a variant of the scenario `members`, `variant` one of `membership`, `proposer` a fault or case in
// the folder proposer, `uneven` a case of that scenario, and `story` one of coins/stories.ts.
// `isRuleOff` keeps the proposer rule off. A change may name its own file.
const MUTANTS = [
  {
    fault: 'commits after it has prepared in a later round',
    changes: [["round < (this.#own('prepare')?.round ?? 0) || ", '']],
  },
  {
    fault: 'prepares a block that does not extend the certified block',
    isRuleOff: true,
    changes: [ONLY_FINAL, ['!this.#follows(this.#certified.hash)', 'false'], [' && this.#keepsLocks(block)', '']],
  },
  { fault: 'ignores the certified block in fork choice', isRuleOff: true, changes: [ONLY_FINAL] },
  { fault: 'prepares twice in a round', changes: [['Math.max(last + 1, decided + 1, open)', 'decided + 1']] },
  { fault: 'treats a prepared block as final', changes: [["if (kind === 'commit')", '']] },
  { fault: 'half of the members are a quorum', changes: [[QUORUM, 'members % 2']] },
  { fault: 'more than half of 5 or 7 are a quorum', changes: [[QUORUM, '1']] },
  {
    fault: 'an isolated member advances rounds alone',
    isRuleOff: true,
    changes: [['isOverdue && reached === last', 'isOverdue']],
  },
  { fault: 'first seen wins a tie', isRuleOff: true, changes: [['one.hash < other.hash', 'false']] },
  {
    fault: 'each member votes for its own tip',
    isRuleOff: true,
    changes: [['return choice.hash', 'return chain.tip.hash']],
  },
  {
    fault: 'sends votes before saving them',
    file: `${MEMBERS}/record/signing-gate.js`,
    changes: [['votes.length === 0 || this.save(source.state())', 'true']],
  },
  {
    fault: 'gate 1: votes for a block that is not synced',
    file: `${MEMBERS}/record/record-keeper.js`,
    trouble: 'bad disk',
    changes: [['counter.syncDatabase()', '{}']],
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
    changes: [['fdatasyncSync(handle)', '{}']],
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
    // Only three members can be split by one that equivocates.
    nodes: 3,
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
    isRuleOff: true,
    changes: [
      ['scan.position ?? chain.genesis', 'chain.tip'],
      [
        'handover?.block.hash !== voting.finalBlock.hash',
        '!handover || handover.block.height > voting.finalBlock.height',
        `${MEMBERS}/membership/membership.js`,
      ],
    ],
  },
  {
    fault: 'no waiting: hands over before the block is final',
    file: `${MEMBERS}/membership/membership.js`,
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
      ['endorsements.filter(isTrusted)', 'endorsements', `${MEMBERS}/membership/membership.js`],
    ],
  },
  {
    fault: 'no past: a recovery omits the lists of abandoned branches',
    file: `${LIST}/recovery-plan.js`,
    variant: 'split',
    changes: [['...dropped', '']],
  },
  {
    fault: 'work chooses the tip although the rule is on',
    file: `${MEMBERS}/voting/fork-rule.js`,
    proposer: 'outmining without a key',
    changes: [['lead === 0 ?', 'true ?']],
  },
  {
    fault: 'stores rivals of the final block',
    file: `${MEMBERS}/gossip/block-admission.js`,
    proposer: 'outmining without a key',
    changes: [['parent !== undefined && this.#isRival(parent)', 'false']],
  },
  {
    fault: 'no allowance for unproposed blocks',
    file: `${MEMBERS}/gossip/block-allowance.js`,
    proposer: 'outmining without a key',
    changes: [[' < MAX_DEBT', ' < Infinity']],
  },
  {
    fault: 'no refund for final blocks',
    file: `${MEMBERS}/gossip/block-allowance.js`,
    proposer: 'a follower mines 100 blocks on request',
    changes: [['charge === undefined', 'true']],
  },
  {
    fault: 'nobody asks for what a sender left out',
    file: `${MEMBERS}/gossip/gap-repair.js`,
    proposer: 'a node asks for what a sender left out',
    changes: [['if (hasGap) this.#timer', 'if (false) this.#timer']],
  },
  {
    fault: 'a proposer may leave an entry out for ever',
    file: `${MEMBERS}/proposer/decision.js`,
    proposer: 'censoring',
    changes: [['isTermOver(GRACE_TIMEOUTS, situation)', 'false']],
  },
  {
    fault: 'an honest proposer never resigns',
    file: `${MEMBERS}/proposer/decision.js`,
    uneven: 'a slow uplink',
    changes: [['isTermOver(0, situation)', 'false']],
  },
  {
    fault: 'nobody complains for a follower',
    file: `${MEMBERS}/proposer/waiting-entries.js`,
    uneven: 'a slow link',
    changes: [['presence.overdueFollower !== undefined', 'false']],
  },
  {
    fault: 'a member gets the role by complaining',
    file: `${MEMBERS}/proposer/complaints.js`,
    uneven: 'a censor complains without a reason',
    changes: [['>= quorum', '>= Infinity']],
  },
  {
    fault: 'the time of a term restarts without a certificate',
    file: `${MEMBERS}/proposer/proposer-rule.js`,
    proposer: 'censoring with hidden votes',
    changes: [
      [
        'const situation =',
        'if (termOf(round, base) !== this.#progress.term.number) this.#progress.term.sinceMs = this.#deps.clock.monotonicMs(); $&',
      ],
    ],
  },
  {
    fault: 'an unproposed block restarts the wait of an entry',
    file: `${MEMBERS}/proposer/waiting-entries.js`,
    proposer: 'censoring with unproposed blocks',
    changes: [[' || wereReturned', '']],
  },
  {
    fault: 'an entry may wait at the end of a long branch',
    file: `${MEMBERS}/proposer/waiting-entries.js`,
    proposer: 'a proposer puts an entry at the end of a long branch',
    changes: [[' || isBranchOverdue', '']],
  },
  {
    fault: 'waits for a proposal for ever',
    file: `${MEMBERS}/proposer/decision.js`,
    proposer: 'silent',
    changes: [
      ['passRoleAfter(timeoutMs,', 'passRoleAfter(Infinity,'],
      [/passRoleAfter\(0/g, 'passRoleAfter(Infinity'],
    ],
  },
  {
    fault: 'no upper limit for block time',
    file: `${MEMBERS}/proposer/timeliness.js`,
    proposer: 'postdating',
    changes: [['Math.abs(aheadMs)', '-aheadMs']],
  },
  {
    fault: 'no lower limit for block time',
    file: `${MEMBERS}/proposer/timeliness.js`,
    proposer: 'backdating',
    changes: [['Math.abs(aheadMs)', 'aheadMs']],
  },
  {
    fault: 'refuses the earliest valid time',
    file: `${MEMBERS}/proposer/timeliness.js`,
    proposer: 'a chain that is dated far ahead keeps growing',
    changes: [["? 'forced'", "? 'wrong'"]],
  },
  {
    fault: 'accepts a proposal of several blocks',
    file: `${MEMBERS}/proposer/proposer-rule.js`,
    proposer: 'forcing timeouts',
    changes: [['block.parent?.hash !== base.block.hash', 'block.height <= base.block.height']],
  },
  {
    fault: 'the role moves in every round',
    file: `${MEMBERS}/proposer/terms.js`,
    proposer: 'none',
    changes: [['round - base.block.height', 'round']],
  },
  {
    fault: 'the timer runs in an idle network',
    file: `${MEMBERS}/proposer/decision.js`,
    proposer: 'none',
    changes: [['&& isIdle(situation)', '&& false']],
  },
  {
    fault: 'the rule needs all members',
    file: `${MEMBERS}/proposer/rule-switch.js`,
    proposer: 'killed',
    changes: [['clocks.length < quorum', 'clocks.length < members.length']],
  },
  {
    fault: 'clocks are not compared',
    file: `${MEMBERS}/proposer/rule-switch.js`,
    proposer: 'clocks 30 minutes apart turn the rule off',
    changes: [['lowest + CLOCK_SPREAD_MS', 'Infinity']],
  },
  {
    fault: 'no warm-up',
    file: `${MEMBERS}/proposer/rule-switch.js`,
    proposer: 'blocks from a time without a quorum become final',
    changes: [['return hasUncertifiedBranch &&', 'return false &&']],
  },
  {
    fault: 'every node warms up alone',
    file: `${MEMBERS}/proposer/rule-switch.js`,
    proposer: 'a new node does not warm up while the rule is on',
    changes: [['this.isOn || this.#live.some(', 'this.isOn || [].some(']],
  },
  {
    fault: 'presence messages never expire',
    file: `${MEMBERS}/proposer/presence.js`,
    proposer: 'blocks from a time without a quorum become final',
    changes: [['heard === undefined || this.#ageMs(heard) >= PRESENCE_LIFE_MS', 'heard === undefined']],
  },
  {
    fault: 'relays to nobody',
    file: `${MEMBERS}/gossip/links.js`,
    proposer: 'members in a line',
    changes: [['!this.areLinked(peer, sender)', 'false']],
  },
  {
    fault: 'relays votes to everybody',
    file: `${MEMBERS}/gossip/links.js`,
    proposer: 'votes and blocks travel once',
    changes: [['!this.areLinked(peer, sender)', 'true']],
  },
  {
    fault: 'relays blocks to everybody',
    file: `${MEMBERS}/gossip/block-admission.js`,
    proposer: 'votes and blocks travel once',
    changes: [['this.#deps.links.areLinked(to, sender)', 'false']],
  },
  {
    fault: 'holds entries back for ever',
    file: HOLD,
    proposer: 'silent',
    changes: [['mempool.pendingSinceMs + HOLD_MS', 'Infinity']],
  },
  {
    fault: 'holds returned entries back',
    file: HOLD,
    proposer: "a proposer shows an entry's block only to the member that accepted the entry",
    changes: [['this.isSuspended || ', '']],
  },
  {
    fault: 'trusts any block with a held entry',
    file: HOLD,
    proposer: 'a member reveals an entry whose block does not become final',
    changes: [['this.reveal()', 'void 0']],
  },
  {
    fault: 'a payment needs no input',
    file: PAYMENT,
    story: BAD_BLOCKS,
    changes: [['inputs.length === 0', 'false']],
  },
  {
    fault: 'a payment needs no output',
    file: MONEY,
    story: BAD_BLOCKS,
    changes: [['outputs.length === 0', 'false']],
  },
  {
    fault: 'an output may be 0',
    file: MONEY,
    story: BAD_BLOCKS,
    changes: [['amountCents === 0', 'false']],
  },
  {
    fault: "a coinbase's output is not checked",
    file: 'src/consensus/coinbase.js',
    story: BAD_BLOCKS,
    changes: [['checkOutputs(', 'void (']],
  },
  {
    fault: 'a payment may have 101 inputs',
    file: PAYMENT,
    story: BAD_BLOCKS,
    changes: [['> MAX_INPUTS', '> MAX_INPUTS + 1']],
  },
  {
    fault: 'a payment may have 101 outputs',
    file: PAYMENT,
    story: BAD_BLOCKS,
    changes: [['> MAX_OUTPUTS', '> MAX_OUTPUTS + 1']],
  },
  {
    fault: 'outputs may exceed all money',
    file: MONEY,
    story: BAD_BLOCKS,
    changes: [['sumOf(outputs) > MAX_MONEY_CENTS', 'false']],
  },
  {
    fault: 'a payment may list an input twice',
    file: PAYMENT,
    story: BAD_BLOCKS,
    changes: [['.size < inputs.length', '.size < 0']],
  },
  {
    fault: "a payment's signature is not checked",
    file: 'src/consensus/transaction.js',
    story: BAD_BLOCKS,
    changes: [['if (!isSignedBy(', "if (transaction.kind !== 'payment' && !isSignedBy("]],
  },
  {
    fault: 'a signature is valid in every network',
    file: PAYMENT,
    story: BAD_BLOCKS,
    changes: [['minichain-payment/${genesis}', 'minichain-payment']],
  },
  {
    fault: 'a signed text can be a payment',
    file: PAYMENT,
    story: BAD_BLOCKS,
    changes: [['`minichain-payment/', '`minichain/']],
  },
  {
    fault: 'a block may have 2,001 inputs and outputs',
    file: CHECK_COINS,
    story: BAD_BLOCKS,
    changes: [['> MAX_BLOCK_WEIGHT', '> MAX_BLOCK_WEIGHT + 1']],
  },
  {
    fault: 'a block may spend an output twice',
    file: CHECK_COINS,
    story: BAD_BLOCKS,
    changes: [['spent.has(name)', 'false']],
  },
  {
    fault: 'a block may spend what an earlier block has spent',
    file: `${COINS}/ledger.js`,
    story: BAD_BLOCKS,
    changes: [['this.spenderOf(outpoint) === undefined', 'true']],
  },
  {
    fault: 'outputs and spends count on every branch',
    file: `${COINS}/branch.js`,
    story: BAD_BLOCKS,
    changes: [['this.includes(place)', 'true']],
  },
  {
    fault: 'anybody may spend an output',
    file: CHECK_COINS,
    story: BAD_BLOCKS,
    changes: [['!output.owner.equals(payment.payer)', 'false']],
  },
  {
    fault: 'a reward matures one block early',
    file: CHECK_COINS,
    story: BAD_BLOCKS,
    changes: [['>= maturity', '>= maturity - 1']],
  },
  {
    fault: 'a payment may create a cent',
    file: CHECK_COINS,
    story: BAD_BLOCKS,
    changes: [['inputCents < outputCents', 'inputCents + 1 < outputCents']],
  },
  {
    fault: 'a coinbase may claim a cent more',
    file: CHECK_COINS,
    story: BAD_BLOCKS,
    changes: [['claimedCents > allowedCents', 'claimedCents > allowedCents + 1']],
  },
  {
    fault: 'a coinbase may not claim the fees',
    file: CHECK_COINS,
    story: BAD_BLOCKS,
    changes: [['+= inputs.feeCents', '+= 0']],
  },
  {
    fault: 'the reward halves one block late',
    file: MONEY,
    story: BAD_BLOCKS,
    changes: [['Math.floor(height / halvingInterval)', 'Math.floor(Math.max(0, height - 1) / halvingInterval)']],
  },
  {
    fault: 'the reward returns after 32 halvings',
    file: MONEY,
    story: 'the reward halves, and mining goes on when it has run out',
    changes: [['rewardCents / 2 **', 'rewardCents >>']],
  },
  {
    fault: 'a network without coins accepts their kinds',
    file: 'src/consensus/transaction.js',
    story: 'a network without coins refuses payments and rewards as unknown kinds',
    changes: [['network.coins !== undefined', 'true']],
  },
  {
    fault: 'the mempool accepts a conflict',
    file: `${COINS}/pending-payments.js`,
    story: 'a conflict is refused, even with a higher fee and in the same commit',
    changes: [['rival === undefined', 'true']],
  },
  {
    fault: 'a child may overtake its parent',
    file: `${COINS}/fee-order.js`,
    story: 'payments are mined by fee rate, with parents first',
    changes: [['parent === undefined', 'true']],
  },
  {
    fault: 'a miner claims the fees of payments that do not fit',
    file: `${COINS}/payout.js`,
    story: 'a miner claims only the fees of the payments that fit',
    changes: [['ids.has(payment.id)', 'true']],
  },
  {
    fault: 'invalid payments stay pending',
    file: `${COINS}/pending-payments.js`,
    story: 'the spends of an undone reward are dropped, and the miner rests',
    changes: [['view.invalid.set(payment, judged)', 'void 0']],
  },
  {
    fault: 'payments are dropped before their parents have returned',
    file: POOL_PAYMENTS,
    story: 'a long chain of payments returns whole, although its children return first',
    changes: [[' && !reconciler.isDue', '']],
  },
  {
    fault: 'a peer is blamed for a payment from another branch',
    file: POOL_PAYMENTS,
    story: 'a payment from another branch is refused without blame, and fetched again after the next block',
    changes: [[": 'refused'", ': code']],
  },
  {
    fault: 'a refused payment is not fetched again',
    file: PAYMENT_RELAY,
    story: 'a payment from another branch is refused without blame, and fetched again after the next block',
    changes: [["on('reopened'", "on('never'"]],
  },
  {
    fault: 'a dropped payment is not relayed again',
    file: PAYMENT_RELAY,
    story: 'a payment that all nodes have dropped is relayed when it is posted again',
    changes: [["on('dropped'", "on('never'"]],
  },
  {
    fault: 'a returned payment is not sent again',
    file: PAYMENT_RELAY,
    story: 'a returned payment reaches a peer that has dropped it',
    changes: [["on('queued'", "on('never'"]],
  },
];

/** Returns the compiled files that a mutant changes, as a map from path to new text. */
function mutate({ fault, changes, file = CORE }) {
  const sources = {};
  for (const [from, to, where = file] of changes) {
    const path = join(output, where);
    const text = sources[path] ?? readFileSync(path, 'utf8');
    sources[path] = text.replace(from, to);
    if (sources[path] === text) throw new Error(`${fault}: ${where} does not contain ${from}`);
  }
  return sources;
}

/** Plays the seeds in a new process. Resolves with the `seed` and `message` of the first failure, or with undefined. */
async function play({ trouble = 'none', variant, proposer, uneven, story, isRuleOff, nodes = 5 }, seeds, sources) {
  const running = promisify(execFile)(process.execPath, [join(import.meta.dirname, 'mutants-play.mjs')]);
  running.child.stdin.end(
    JSON.stringify({ output, trouble, variant, proposer, uneven, story, isRuleOff, nodes, seeds, sources }),
  );
  const { stdout } = await running;
  return stdout === '' ? undefined : JSON.parse(stdout);
}

/** Plays a seed without any fault. Mutants with the same scenario and seed share the run. */
function playUnchanged(mutant, seed) {
  const key = [
    mutant.trouble,
    mutant.variant,
    mutant.proposer,
    mutant.uneven,
    mutant.story,
    mutant.isRuleOff,
    mutant.nodes,
    seed,
  ].join();
  if (!unchangedRuns.has(key)) unchangedRuns.set(key, play(mutant, [seed], {}));
  return unchangedRuns.get(key);
}

/** Resolves with a line for the report, and with the seed if it fails only because of the mutant. */
async function hunt(mutant) {
  // A story takes the same course with every seed.
  const allSeeds = Array.from({ length: mutant.story === undefined ? MAX_RUNS : 1 }, (_, index) => index + 1);
  const seeds = [...new Set([knownSeeds[mutant.fault] ?? 1, ...allSeeds])];
  const failure = await play(mutant, seeds, mutate(mutant));
  if (failure === undefined) return { verdict: `NOT CAUGHT in ${seeds.length} runs` };
  const failureWithout = await playUnchanged(mutant, failure.seed);
  if (failureWithout !== undefined) return { verdict: `FAILS WITHOUT THE FAULT: ${failureWithout.message}` };
  return { verdict: failure.message, seed: failure.seed };
}

/** Takes mutants from a queue that several calls share. */
async function huntAll(queue) {
  for (const mutant of queue) {
    const beganMs = performance.now();
    const { verdict, seed } = await hunt(mutant);
    const seconds = Math.round((performance.now() - beganMs) / 1000);
    console.log(`${MUTANTS.indexOf(mutant)} ${mutant.fault} (${seconds} s): ${verdict}`);
    if (seed !== undefined) caught.set(mutant.fault, seed);
  }
}

const { values: options, positionals: numbers } = readOptions(USAGE, {
  options: { update: { type: 'boolean' }, check: { type: 'boolean' } },
  allowPositionals: true,
});
const chosen = numbers.map(
  (number) => MUTANTS[Number(number)] ?? stop(`${number} is not a number from 0 to ${MUTANTS.length - 1}`, USAGE),
);
const wanted = new Set(chosen.length > 0 ? chosen : MUTANTS);
const knownSeeds = JSON.parse(readFileSync(SEEDS_FILE, 'utf8'));
const unchangedRuns = new Map();
const caught = new Map();

// Uses a different directory than `npm run sim`, because compiling deletes the files of a running simulation.
const output = compile('test/sim', '.mutants');
// Checks every pattern first, so that an outdated one fails before any simulation runs.
for (const mutant of MUTANTS) mutate(mutant);
if (options.check) process.exit();

const queue = wanted.values();
await Promise.all(Array.from({ length: availableParallelism() }, () => huntAll(queue)));
console.log(`${caught.size} of ${wanted.size} mutants were caught`);
if (caught.size < wanted.size) process.exitCode = 1;

if (options.update) {
  const seeds = MUTANTS.map(({ fault }) => [fault, caught.get(fault) ?? knownSeeds[fault]]);
  writeFileSync(SEEDS_FILE, `${JSON.stringify(Object.fromEntries(seeds), undefined, 2)}\n`);
} else if ([...caught].some(([fault, seed]) => seed !== knownSeeds[fault])) {
  console.log('Some needed a new seed. To skip that search next time, run `npm run sim:mutants -- --update`.');
}
