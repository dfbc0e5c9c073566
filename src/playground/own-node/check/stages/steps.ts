// The steps from which the stages are built. Each throws a Mistake if the program does not behave as expected.
import type { Entry } from '../../../../consensus/transaction.js';
import type { Body, Result } from '../../messages.js';
import { Mistake } from '../../mistake.js';
import { branchOf, idOf, rawOf, tipOf, type ChainSettings, type Known } from '../blocks.js';
import { Rig, sentTo, type Bench, type Peer } from '../rig.js';
import { RULES, check, type Rule } from '../rules.js';

/** A program may collect news for a moment before it passes them on. */
const RELAY_SECONDS = 3;
/** A program's own code for a valid block that it rejects is the best clue to its mistake. */
const RULE_OF_CODE: ReadonlyMap<string, Rule> = new Map([
  ['high-hash', RULES.proofOfWork],
  ['time-too-old', RULES.median],
  ['time-too-new', RULES.future],
]);

export interface Stage {
  readonly title: string;
  readonly chain?: ChainSettings;
  readonly run: (bench: Bench) => Promise<void>;
}

/** Runs the parts of a stage on one copy of the program, which has met alice. */
export function withAlice(...parts: ((rig: Rig, alice: Peer) => Promise<void>)[]): Stage['run'] {
  return async (bench) => {
    const rig = new Rig(bench);
    await rig.start();
    const alice = await rig.connect('alice');
    for (const part of parts) await part(rig, alice);
  };
}

/** `seconds` is how long the program may take to get there. */
export async function expectTip(rig: Rig, peer: Peer, wanted: Known, rule: Rule, seconds = 0): Promise<void> {
  let tip = await rig.askTip(peer);
  for (let second = 0; second < seconds && tip !== wanted; second++) {
    await rig.tick();
    tip = await rig.askTip(peer);
  }
  rig.setShown('ping', true);
  const describe = ({ label, node }: Known): string =>
    `the tip ${label} (height ${node.height}, work ${node.chainWork})`;
  check(tip === wanted, describe(wanted), describe(tip), rule);
}

export function offer(rig: Rig, peer: Peer, { raw, label }: Known): Promise<Body<'verdict'>> {
  return rig.ask(peer, 'new_block', { block: { raw }, tip: tipOf(peer.tip) }, label);
}

export async function expectVerdict(rig: Rig, peer: Peer, known: Known, wanted: Result, rule: Rule): Promise<void> {
  rig.subject = known;
  const { result, code } = await offer(rig, peer, known);
  const clue = wanted === 'RESULT_ACCEPTED' ? RULE_OF_CODE.get(code) : undefined;
  const isRemembered = result === 'RESULT_DUPLICATE' && rule !== RULES.orphan;
  const got = code === '' ? result : `${result} (${code})`;
  check(result === wanted, `${wanted} for ${known.label}`, got, clue ?? (isRemembered ? RULES.forget : rule));
  rig.subject = undefined;
}

/** Sends `last`, after those of its ancestors that are not in the peer's own branch yet. */
export async function give(rig: Rig, peer: Peer, last: Known, rule: Rule = RULES.valid): Promise<void> {
  const given = new Set(branchOf(peer.tip));
  for (const known of branchOf(last).filter((each) => !given.has(each))) {
    const broken = rig.blocks.judge(known.raw, rig.now);
    if (broken !== undefined) throw new Error(`the checker's block "${known.label}" is invalid: ${broken}`);
    peer.tip = known;
    await expectVerdict(rig, peer, known, 'RESULT_ACCEPTED', rule);
  }
}

/** A new peer sends each bad block, because the program may drop the sender. The program's code is not checked. */
export async function cheat(rig: Rig, honest: Peer, bad: Known, rule: Rule): Promise<void> {
  if (rig.blocks.judge(bad.raw, rig.now) === undefined) throw new Error(`the checker's block "${bad.label}" is valid`);
  const mallory = await rig.connect(`mallory-${rig.peers.size}`, { tip: honest.tip, mayBeDropped: true });
  rig.setShown('hello', false);
  await expectVerdict(rig, mallory, bad, 'RESULT_REJECTED', rule).catch((error: unknown) => {
    // A program that accepts the block also passes it on, but the rule that it has missed is the better advice.
    const isPassedOn = error instanceof Mistake && error.explanation.rule === RULES.sendValid.rule;
    check(!isPassedOn, `RESULT_REJECTED for ${bad.label}`, 'you passed it on', rule);
    throw error;
  });
  await expectTip(rig, honest, honest.tip, RULES.forget);
  await rig.disconnect(mallory);
  rig.setShown('goodbye', false);
}

export function post(rig: Rig, peer: Peer, entries: readonly Entry[]): Promise<void> {
  const note = entries.length > 2 ? `${entries.length} entries` : entries.map(labelOf).join(' and ');
  return rig.send(peer, 'new_transactions', { transactions: entries.map(rawOf) }, note);
}

export function labelOf({ data }: Entry): string {
  return `the entry "${data.slice(0, 30)}"`;
}

export async function expectPending(rig: Rig, peer: Peer, entry: Entry, isWanted: boolean, rule: Rule): Promise<void> {
  const { ids } = await rig.ask(peer, 'get_mempool', {});
  const [wanted, got] = isWanted ? ['with', 'without'] : ['without', 'with'];
  const expected = `a mempool ${wanted} ${labelOf(entry)}, whose id is ${idOf(entry)}`;
  check(ids.includes(idOf(entry)) === isWanted, expected, `a mempool ${got} it`, rule);
}

/** Counts how often the program has passed a block or an entry on to the peer. */
function copiesAt(peer: Peer, news: Known | Entry): number {
  if ('raw' in news) return sentTo(peer, 'new_block').filter(({ block }) => block.raw === news.raw).length;
  const wanted = rawOf(news).raw;
  const entries = sentTo(peer, 'new_transactions').flatMap(({ transactions }) => transactions);
  return entries.filter(({ raw }) => raw === wanted).length;
}

export async function expectPassedOn(rig: Rig, peers: readonly Peer[], news: Known | Entry, rule: Rule): Promise<void> {
  const what = 'raw' in news ? `new_block with ${news.label}` : `new_transactions with ${labelOf(news)}`;
  for (const peer of peers)
    check(await rig.until(() => copiesAt(peer, news) > 0, RELAY_SECONDS), `${what} for ${peer.name}`, 'none', rule);
}

/** Expects that the news has reached `other` only once, and has not gone back to its sender. */
export async function expectNoEcho(rig: Rig, sender: Peer, other: Peer, news: Known | Entry): Promise<void> {
  await rig.wait(RELAY_SECONDS);
  const [label, copies] = ['raw' in news ? news.label : labelOf(news), copiesAt(other, news)];
  check(copies <= 1, `that ${other.name} gets ${label} once`, `${copies} times`, RULES.relayOnce);
  check(
    copiesAt(sender, news) === 0,
    `that ${sender.name} does not get ${label} back`,
    'you sent it back',
    RULES.notBack,
  );
}

/** Waits until the peer has got more than `before` requests of this kind. */
export async function expectRequest(
  rig: Rig,
  peer: Peer,
  kind: 'ping' | 'get_peers' | 'get_headers' | 'get_blocks',
  rule: Rule,
  before = 0,
): Promise<void> {
  const isSent = await rig.until(() => sentTo(peer, kind).length > before, 10);
  check(isSent, `${kind} for ${peer.name}`, 'none in 10 seconds', rule);
}
