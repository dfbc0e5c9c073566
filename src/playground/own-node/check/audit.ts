// Checks everything that a program sends, in every stage, for what a real node would penalise.
import { hash as digest } from 'node:crypto';
import {
  checkSignature,
  checkTransaction,
  decodeTransaction,
  hasSignature,
  isEntry,
} from '../../../consensus/transaction.js';
import { LIMITS } from '../../../node/core/peers/protocol/wire.js';
import { ANSWER_TO, isRequest, type Event, type Kind, type Message, type Tip } from '../messages.js';
import { brokenRule, hashOf, headerOf, reversed, tipOf, type Blocks, type Known } from './blocks.js';
import { RULES, check, type Rule } from './rules.js';

/** Honest nodes rarely send these unasked. A real node allows a burst of them, and then ten a second. */
const RARE: ReadonlySet<Kind> = new Set(['ping', 'get_peers', 'peers', 'get_mempool']);
const MAX_RARE_PER_SECOND = 50;

type Raws = readonly { readonly raw: string }[];
const bytesIn = (items: Raws): number => items.reduce((sum, { raw }) => sum + raw.length / 2, 0);

export class Audit {
  /** The blocks that the program has mined. */
  readonly mined: Known[] = [];
  /** The hashes of the blocks that the program has received or mined. */
  readonly #held = new Set<string>();
  /** The rare messages of this second, by peer. */
  readonly #rare = new Map<string, number>();
  #mayMine = false;
  #now = 0;

  constructor(
    private readonly blocks: Blocks,
    private readonly name: string,
  ) {
    this.#held.add(blocks.genesis.hash);
  }

  /** @throws Mistake */
  checkLine(event: Event, messages: readonly Message[]): void {
    this.#note(event);
    // Blocks come first, because any message of the line may name a newly mined block as its tip.
    for (const message of messages) if (message.kind === 'new_block') this.#checkBlock(message.body.block.raw);
    const answers = messages.filter(({ inReplyTo }) => inReplyTo !== undefined);
    check(answers.length <= 1, 'at most one answer to an event', `${answers.length} answers`, RULES.answer);
    for (const message of messages) {
      if ('tip' in message.body) this.#checkTip(message.body.tip);
      if (message.kind === 'new_transactions') this.#checkEntries(message.body.transactions);
      if (message.inReplyTo !== undefined) this.#checkAnswer(event, message);
      else if (RARE.has(message.kind)) this.#countRare(message);
    }
  }

  #note(event: Event): void {
    if (event.kind === 'start' || event.kind === 'tick') {
      if (event.body.now !== this.#now) this.#rare.clear();
      this.#now = event.body.now;
    }
    if (event.kind === 'tick' && event.body.mine) this.#mayMine = true;
    if (event.kind === 'new_block') this.#held.add(hashOf(headerOf(event.body.block)));
    if (event.kind === 'blocks') for (const block of event.body.blocks) this.#held.add(hashOf(headerOf(block)));
  }

  #checkBlock(raw: string): void {
    const known = this.blocks.find(hashOf(headerOf({ raw })));
    if (known?.flaw) check(false, 'only valid blocks', `you passed on ${known.label}`, known.flaw);
    if (known?.raw === raw) return;
    const broken = this.blocks.judge(raw, this.#now);
    check(broken === undefined, 'a valid block', `${broken}`, RULES.sendValid);
    check(this.#mayMine, 'no block of your own yet', 'a block that you have mined', RULES.mineWhenAsked);
    const own = this.blocks.adopt(raw, this.name);
    this.mined.push(own);
    this.#held.add(own.hash);
  }

  #checkTip(tip: Tip): void {
    const known = this.blocks.find(tip.hash);
    if (known === undefined) {
      const newest = [...this.#held].at(-1)!;
      const expected = `the hash of a block that you have, such as ${newest}`;
      check(false, expected, `the hash ${tip.hash}`, this.#ruleForUnknown(tip.hash));
    }
    const got = `the tip ${known.label}`;
    if (known.flaw) check(false, 'a valid block as your tip', got, known.flaw);
    check(this.#held.has(known.hash), 'a tip that you have received or mined', got, RULES.ownTip);
    const { length, chain_work: work } = tipOf(known);
    check(tip.length === length, `length ${length} for ${known.label}`, `length ${tip.length}`, RULES.length);
    const expected = `chain_work "${work.padStart(16, '0')}" for ${known.label}`;
    check(
      BigInt(`0x${tip.chain_work}`) === known.node.chainWork,
      expected,
      `chain_work "${tip.chain_work}"`,
      RULES.chainWork,
    );
  }

  #ruleForUnknown(hash: string): Rule {
    if (this.blocks.find(reversed(hash))) return RULES.hashOrder;
    if (this.blocks.find(digest('sha256', Buffer.from(hash, 'hex')))) return RULES.hashTwice;
    return this.#mayMine ? RULES.mine : RULES.hash;
  }

  #checkEntries(entries: Raws): void {
    const [bytes, limit] = [bytesIn(entries), LIMITS.transactionsBytes];
    check(bytes <= limit, `at most ${limit} bytes of entries`, `${bytes} bytes`, RULES.entryBytes);
    for (const { raw } of entries) {
      const broken = brokenRule(() => {
        const transaction = decodeTransaction(Buffer.from(raw, 'hex'));
        check(isEntry(transaction), 'an entry', `a ${transaction.kind}`, RULES.sendEntries);
        checkTransaction(transaction);
        if (hasSignature(transaction)) checkSignature(transaction, this.blocks.genesis.block.hash);
      });
      check(broken === undefined, 'a valid entry', `${broken}`, RULES.sendEntries);
    }
  }

  #checkAnswer(event: Event, answer: Message): void {
    const { kind, peer, inReplyTo } = answer;
    const isAsked = isRequest(event) && event.peer === peer && event.id === inReplyTo && ANSWER_TO[event.kind] === kind;
    check(isAsked, 'only an answer to this event', `"${kind}" for ${peer}, in reply to ${inReplyTo}`, RULES.answer);
    if (event.kind === 'get_headers' && answer.kind === 'headers') {
      this.#checkHeaders(event.body.locator, answer.body.headers);
    } else if (event.kind === 'get_blocks' && answer.kind === 'blocks') {
      const { blocks } = answer.body;
      checkRequested(event.body.hashes, blocks.map(headerOf).map(hashOf), blocks, RULES.blocks);
      for (const { raw } of blocks) this.#checkBlock(raw);
    } else if (event.kind === 'get_transactions' && answer.kind === 'transactions') {
      const { transactions } = answer.body;
      checkRequested(
        event.body.ids,
        transactions.map(({ raw }) => hashOf(raw)),
        transactions,
        RULES.entries,
      );
    }
  }

  #checkHeaders(locator: readonly string[], headers: Raws): void {
    let parents = [...locator, this.blocks.genesis.hash];
    for (const [index, { raw }] of headers.entries()) {
      const known = this.blocks.find(hashOf(raw));
      const got = `${known?.label ?? 'unknown bytes'} as header ${index + 1}`;
      const expected = `a child of ${index === 0 ? 'a block of the locator' : 'the header before it'}`;
      check(known?.parent && parents.includes(known.parent.hash), expected, got, RULES.headers);
      if (known.flaw) check(false, 'only headers of valid blocks', got, known.flaw);
      parents = [known.hash];
    }
  }

  #countRare({ peer, kind }: Message): void {
    const count = (this.#rare.get(peer) ?? 0) + 1;
    this.#rare.set(peer, count);
    const got = `${count} messages such as ${kind} for ${peer} in one second`;
    check(count <= MAX_RARE_PER_SECOND, 'a few such messages in a second', got, RULES.flood);
  }
}

/** `names` are the hashes or ids of the items. */
function checkRequested(asked: readonly string[], names: readonly string[], items: Raws, rule: Rule): void {
  let next = 0;
  for (const name of names) {
    next = asked.indexOf(name, next) + 1;
    check(next > 0, 'only what was asked for, in that order', `an item with the hash ${name}`, rule);
  }
  const before = bytesIn(items.slice(0, -1));
  const got = `one more item after ${before} bytes`;
  check(
    before < LIMITS.fullAnswerBytes,
    `an answer that ends once it has ${LIMITS.fullAnswerBytes} bytes`,
    got,
    RULES.answerBytes,
  );
}
