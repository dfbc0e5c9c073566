import { Inject, Injectable } from '@nestjs/common';
import { taskQueue } from '../../../../common/task-queue.js';
import { list } from '../../../../common/text/words.js';
import type { BlockNode } from '../../../../consensus/block-tree.js';
import type { Hash } from '../../../../consensus/codec.js';
import { readRequest, statementKeyOf, statementText } from '../../../consensus/history/statement.js';
import { fingerprintOfKey, hasKey, type ListVersions } from '../../../consensus/membership/version.js';
import { encodeArmour, signatureNamespace } from '../../../../consensus/ssh-signature.js';
import { ChainService } from '../../../../node/core/chain/chain.service.js';
import type { Clock } from '../../../../node/base/common/time/clock.js';
import { HttpProblem } from '../../../../node/base/common/http/http-problem.js';
import { CLOCK } from '../../../../node/base/common/injection-keys.js';
import { RangeUndoneError } from '../../history/history-queries.js';
import { MempoolService } from '../../../../node/core/mempool/mempool.service.js';
import { Answerer } from './answerer.js';
import {
  cutOffOf,
  secondsUntilProvable,
  statementFor,
  trustedMembers,
  versionAt,
  type FinalRequest,
} from './final-request.js';
import { partText, type HistoryProof } from './history-proof-schemas.js';
import { HistoryReader } from './history-reader.js';
import { badCutOff, describeDatedAhead, historyTooLarge } from './refusals.js';
import { describeMissingSignatures, tallyOf, type Tally } from './tally.js';

interface SignedStatement {
  readonly text: string;
  readonly armour: string;
}

/** The first statement of each member, by name. */
export type Statements = Map<string, SignedStatement>;

/** Reads a request and its statements from the chain, and assembles the proof. */
@Injectable()
export class ProofCollector {
  /** Only one history is built in memory at a time. */
  readonly #assemblies = taskQueue();

  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly chain: ChainService,
    private readonly mempool: MempoolService,
    private readonly reader: HistoryReader,
    private readonly answerer: Answerer,
  ) {}

  /**
   * Looks up a request by id. Returns undefined while the request is not final.
   * @throws HttpProblem 404 `request-not-found`, 409 `not-a-member`, `bad-cut-off`
   */
  finalRequest(id: Hash, versions: ListVersions): FinalRequest | undefined {
    const found = this.chain.entries.find(id);
    const entry = found?.transaction ?? this.mempool.find(id);
    const request = entry?.kind === 'signed' ? readRequest(entry.data) : undefined;
    if (entry?.kind !== 'signed' || request === undefined) {
      const detail = `this node has no request for a history proof with the id ${id}; POST /history/proofs makes one`;
      throw new HttpProblem(404, 'request-not-found', detail);
    }
    if (found === undefined || this.chain.isFinal(found.node) !== true) return undefined;
    const { height } = found.node;
    const version = versionAt(height, versions, this.chain);
    if (version === undefined || !hasKey(version.members, entry.publicKey.toString('hex'))) {
      const detail = `the key that signed request ${id} was not a member's at block ${height}; request a new proof from a member`;
      throw new HttpProblem(409, 'not-a-member', detail);
    }
    const position = { height, index: this.#indexIn(found.node, id) };
    const cutOff = cutOffOf(request, position, versions, this.chain);
    if (cutOff === undefined) throw badCutOff();
    return { ...request, ...cutOff, id, position, version };
  }

  /**
   * Adds the statements that have reached the chain to `statements`, and tallies them. Statements need not be final,
   * because their signatures are the evidence.
   */
  async collect(
    request: FinalRequest,
    versions: ListVersions,
    statements: Statements,
    caller: AbortSignal,
  ): Promise<Tally> {
    const trusted = trustedMembers(request.version, versions);
    for (const { name, key } of trusted) {
      if (statements.has(name)) continue;
      const statement = await this.#firstStatement(request, fingerprintOfKey(key), caller);
      if (statement !== undefined) statements.set(name, statement);
    }
    const counted = [...statements].filter(([member]) => trusted.some(({ name }) => name === member));
    return tallyOf(request.version.members, new Map(counted.map(([name, { text }]) => [name, text])));
  }

  /** @throws HttpProblem 409 `history-disputed` */
  assemble(request: FinalRequest, tally: Tally, statements: Statements, caller: AbortSignal): Promise<HistoryProof> {
    return this.#assemblies.run(() => this.#assemble(request, tally, statements, caller));
  }

  /**
   * Explains why a request has no quorum.
   * @throws HttpProblem 422 if the history outgrew the limit before the request was mined.
   */
  async explain(request: FinalRequest, tally: Tally, versions: ListVersions, caller: AbortSignal): Promise<string> {
    if (tally.signers.length === 0 && request.part === undefined) {
      const { next } = await this.reader.digest(request, { caller });
      if (next !== undefined) throw historyTooLarge();
    }
    const missingSignatures = describeMissingSignatures(tally);
    if (request.version.number < versions.length - 1) {
      return `${missingSignatures}; the member list has changed since this request, so request a new proof`;
    }
    if (this.answerer.isClosed(request)) {
      return `${missingSignatures}; members no longer answer a request this old, so request a new proof`;
    }
    if (secondsUntilProvable(request, this.clock) === 0) return missingSignatures;
    return `${missingSignatures}; ${describeDatedAhead(request.time)}`;
  }

  async #assemble(
    request: FinalRequest,
    { agreed, signers, dissenters, missing }: Tally,
    statements: Statements,
    caller: AbortSignal,
  ): Promise<HistoryProof> {
    await this.reader.pause(caller);
    const lines: string[] = [];
    const onLine = (line: string): void => void lines.push(line);
    const digest = await this.reader.digest(request, { onLine, caller });
    const own = statementFor(request, digest);
    const statement = own && statementText(own);
    if (statement === undefined || statement !== agreed) {
      const outvoted = dissenters.length > 0 ? ` (outvoted: ${list(dissenters)})` : '';
      const detail = `the history of this node differs from the one that ${list(signers)} signed${outvoted}; stop this node and run \`minichain reindex\`, or ask another member`;
      throw new HttpProblem(409, 'history-disputed', detail, {}, { id: request.id, signers, dissenters });
    }
    const signatures = signers.flatMap((member) => {
      const signature = statements.get(member)?.armour;
      return signature === undefined ? [] : [{ member, signature }];
    });
    const proof = { id: request.id, statement, signatures, history: lines.join(''), dissenters, missing };
    if (request.part === undefined) return proof;
    return { ...proof, next: digest.next === undefined ? null : partText(digest.next, request.before) };
  }

  async #firstStatement(
    request: FinalRequest,
    author: string,
    caller: AbortSignal,
  ): Promise<SignedStatement | undefined> {
    const query = { key: statementKeyOf(request.id), authors: [author] };
    await this.reader.pause(caller);
    try {
      for await (const { id } of this.reader.entries(query, { after: request.position }, caller)) {
        const entry = this.chain.entries.find(id)?.transaction;
        if (entry?.kind !== 'signed') continue;
        return { text: entry.data, armour: encodeArmour(entry, signatureNamespace(this.chain.genesis.hash)) };
      }
    } catch (error) {
      // Ignore an interrupted search. The reorganisation that caused it also wakes the waiting request, which then
      // searches again.
      if (!(error instanceof RangeUndoneError)) throw error;
    }
    return undefined;
  }

  #indexIn(block: BlockNode, id: Hash): number {
    const transactions = this.chain.blocks.transactionsOf(block);
    for (let index = 0; ; index++) {
      const next = transactions.next();
      if (next.done === true) throw new Error(`block ${block.height} does not contain the entry ${id}`);
      if (next.value.id === id) return index;
    }
  }
}
