// Pure functions over the recording of a run. Each returns one sentence per violation.
import { verifyTlogProof } from '../../src/client/proofs/verify.js';
import { readCheckpoint, type Checkpoint } from '../../src/log/consensus/proofs/log/checkpoint.js';
import { checkCosignatures } from '../../src/log/consensus/proofs/log/cosignatures.js';
import { ProofError } from '../../src/consensus/proofs/proof-error.js';
import { readTlogProof } from '../../src/log/consensus/proofs/log/tlog-proof.js';
import type { Attempt, BlockId, EndState, Entry, From, Outage, Overload, Recording } from './recording.js';
import { prefixRoots, sha256 } from './merkle-root.js';

const HEADER_BYTES = 80;
const MAX_REPORTED_PER_CHECK = 5;

const CHECKS = {
  lostEntries,
  duplicatedEntries,
  inventedEntries,
  partialLists,
  reorderedLists,
  reorderedEntries,
  conflictingFinalBlocks,
  misplacedFinalEntries,
  finalHeightRegressions,
  finalityWithoutQuorum,
  mishandledOverloads,
  logsThatDifferFromTheChain,
  invalidCheckpoints,
  invalidProofs,
  differingExports,
  alarms,
  stalls,
} satisfies Record<string, (recording: Recording) => Iterable<string>>;

export type Violations = Partial<Record<keyof typeof CHECKS, string[]>>;

/** Returns the first few violations of each check that fails. The result is empty for a correct recording. */
export function findViolations(recording: Recording): Violations {
  const results = Object.entries(CHECKS).map(([name, check]) => {
    return [name, [...new Set(check(recording))].slice(0, MAX_REPORTED_PER_CHECK)] as const;
  });
  return Object.fromEntries(results.filter(([, violations]) => violations.length > 0));
}

function* lostEntries({ acknowledged, endStates }: Recording): Iterable<string> {
  for (const end of endStates) {
    const stored = new Map(end.blocks.flatMap(({ entries }) => entries).map(({ id, data }) => [id, data]));
    for (const { node, id, data } of acknowledged) {
      if (stored.get(id) !== data) yield `${node} acknowledged "${data}", but the chain of ${end.node} lacks it`;
    }
  }
}

function* duplicatedEntries({ endStates }: Recording): Iterable<string> {
  for (const { node, blocks } of endStates) {
    const seen = new Set<string>();
    for (const entry of blocks.flatMap(({ entries }) => entries)) {
      // Several members sign the same text when they approve a change.
      const identity = isApproval(entry) ? entry.id : entry.data;
      if (seen.has(identity)) yield `the chain of ${node} contains "${entry.data}" more than once`;
      seen.add(identity);
    }
  }
}

function* inventedEntries({ posted, endStates }: Recording): Iterable<string> {
  const known = new Set(posted);
  for (const { node, blocks } of endStates) {
    for (const entry of blocks.flatMap(({ entries }) => entries)) {
      if (known.has(entry.data) || isApproval(entry)) continue;
      yield `the chain of ${node} contains "${entry.data}", which nobody posted`;
    }
  }
}

/** Reports whether an entry approves a member list. The nodes post approvals themselves. */
function isApproval({ data, isSigned }: Entry): boolean {
  return isSigned === true && data.startsWith('minichain members:');
}

/** A list is stored whole or not at all, whether it was acknowledged, refused or not answered. */
function* partialLists(recording: Recording): Iterable<string> {
  const positions = logPositions(recording);
  for (const { texts } of recording.attempts) {
    const count = texts.filter((text) => positions.has(text)).length;
    if (count > 0 && count < texts.length) {
      yield `the final log has ${count} of the ${texts.length} entries of the list that begins with "${texts[0]}"`;
    }
  }
}

function* reorderedLists(recording: Recording): Iterable<string> {
  const positions = logPositions(recording);
  const receivers = soleReceivers(recording);
  for (const { node, texts } of recording.attempts) {
    const places = texts.filter((text) => receivers.has(text)).flatMap((text) => positions.get(text) ?? []);
    if (places.some((place, at) => place < (places[at - 1] ?? 0))) {
      yield `the final log reorders the list that begins with "${texts[0]}", which only ${node} was sent`;
    }
  }
}

/**
 * Two entries that went to the same node, and to no other, must be in the chain in the order in which that node accepted
 * them. The recording proves this order if, before the second was first sent, the node had acknowledged the first, or
 * every process that can have received the first was dead. A failed request alone proves nothing, because a slow or
 * paused process can still accept it after later ones.
 */
function* reorderedEntries(recording: Recording): Iterable<string> {
  const postIndexes = new Map(recording.posted.map((data, index) => [data, index]));
  const acknowledgedAt = new Map(recording.acknowledged.map(({ data, postedBefore }) => [data, postedBefore]));
  const receivers = soleReceivers(recording);
  // For each node, the entry that was sent last among those seen in the chain so far. It has the highest `firstProcess`.
  const latestByNode = new Map<string, { data: string; postIndex: number; firstProcess: number }>();
  for (const { data } of referenceOf(recording).blocks.flatMap(({ entries }) => entries)) {
    const [receiver, postIndex] = [receivers.get(data), postIndexes.get(data)];
    if (receiver === undefined || postIndex === undefined) continue;
    const { node, firstProcess, lastProcess } = receiver;
    const latest = latestByNode.get(node);
    if (latest === undefined || postIndex > latest.postIndex) {
      latestByNode.set(node, { data, postIndex, firstProcess });
    } else if (latest.postIndex >= (acknowledgedAt.get(data) ?? Infinity)) {
      yield `${node} acknowledged "${data}" before it was sent "${latest.data}", but the chain has them in reverse order`;
    } else if (latest.firstProcess > lastProcess) {
      yield `${node} accepted "${data}" before a kill and "${latest.data}" after it, but the chain has them in reverse order`;
    }
  }
}

type Receiver = Omit<Attempt, 'texts'>;

/** For each text that went to only one node, returns that node and the range of processes over all attempts. */
export function soleReceivers({ attempts }: Recording): Map<string, Receiver> {
  const receivers = new Map<string, Receiver>();
  const sentToSeveral = new Set<string>();
  for (const attempt of attempts) {
    for (const text of attempt.texts) {
      const earlier = receivers.get(text) ?? attempt;
      if (earlier.node !== attempt.node) sentToSeveral.add(text);
      receivers.set(text, {
        node: attempt.node,
        firstProcess: Math.min(earlier.firstProcess, attempt.firstProcess),
        lastProcess: Math.max(earlier.lastProcess, attempt.lastProcess),
      });
    }
  }
  for (const text of sentToSeveral) receivers.delete(text);
  return receivers;
}

/** Maps the text of each final entry to its position among the final entries. */
function logPositions(recording: Recording): Map<string, number> {
  const { blocks, finalHeight } = referenceOf(recording);
  const entries = blocks.slice(0, finalHeight + 1).flatMap((block) => block.entries);
  return new Map(entries.map(({ data }, position) => [data, position]));
}

function* conflictingFinalBlocks({ finals, endStates }: Recording): Iterable<string> {
  const atEnd = endStates.flatMap(({ node, blocks, finalHeight }) =>
    blocks.slice(0, finalHeight + 1).map(({ height, hash }) => ({ node, height, hash })),
  );
  const firstByHeight = new Map<number, From<BlockId>>();
  for (const claim of [...finals, ...atEnd]) {
    const first = firstByHeight.get(claim.height) ?? claim;
    firstByHeight.set(claim.height, first);
    if (first.hash !== claim.hash) {
      yield `at height ${claim.height}, ${first.node} called ${first.hash} final and ${claim.node} called ${claim.hash} final`;
    }
  }
}

function* misplacedFinalEntries(recording: Recording): Iterable<string> {
  const { blocks } = referenceOf(recording);
  for (const claim of recording.finals) {
    if (claim.source === 'entry' && !blocks[claim.height]?.entries.some(({ id }) => id === claim.id)) {
      yield `${claim.node} called entry ${claim.id} final in block ${claim.height}, which does not contain it at the end`;
    }
  }
}

function* finalHeightRegressions({ finals, endStates }: Recording): Iterable<string> {
  const atEnd = endStates.map(({ node, finalHeight }) => ({ node, height: finalHeight, source: 'status' }));
  const highest = new Map<string, number>();
  const highestEvent = new Map<string, number>();
  for (const { node, height, source } of [...finals, ...atEnd]) {
    const [before, eventBefore] = [highest.get(node) ?? 0, highestEvent.get(node) ?? 0];
    if (source === 'status' && height < before) {
      yield `the final height of ${node} went back from ${before} to ${height}`;
    }
    // A response can overtake an event, so events are compared only with each other.
    if (source === 'event' && height < eventBefore) {
      yield `the final events of ${node} went back from ${eventBefore} to ${height}`;
    }
    highest.set(node, Math.max(before, height));
    if (source === 'event') highestEvent.set(node, Math.max(eventBefore, height));
  }
}

/** An entry that was first posted during an outage must not become final before the outage ends. */
function* finalityWithoutQuorum(recording: Recording): Iterable<string> {
  for (const outage of recording.outages) {
    const claim = newFinalBlockDuring(outage, recording);
    if (claim !== undefined) yield `${claim.node} called the new block ${claim.height} final while ${outage.cause}`;
  }
}

function* mishandledOverloads(recording: Recording): Iterable<string> {
  for (const overload of recording.overloads) {
    const { node, retryAfters } = overload;
    if (retryAfters.length === 0) yield `${node} never refused its flood`;
    if (!retryAfters.every((value) => Number(value) > 0)) yield `${node} sent a 503 without a valid Retry-After`;
    if (newFinalBlockDuring(overload, recording) === undefined)
      yield `nothing new became final while ${node} was overloaded`;
  }
}

/** Returns the first claim within a period that covers an entry that was first posted in that period. */
function newFinalBlockDuring(
  { postedBefore, finalsAtEnd }: Outage | Overload,
  recording: Recording,
): From<BlockId> | undefined {
  const postedLater = new Set(recording.posted.slice(postedBefore));
  const firstNew = referenceOf(recording).blocks.find(({ entries }) =>
    entries.some(({ data }) => postedLater.has(data)),
  );
  return firstNew && recording.finals.slice(0, finalsAtEnd).find(({ height }) => height >= firstNew.height);
}

/** The log has the entries of each final block, followed by a leaf that ends with the block's header. */
function* logsThatDifferFromTheChain({ endStates }: Recording): Iterable<string> {
  for (const { node, blocks, finalHeight, leaves } of endStates) {
    const expected = blocks
      .slice(0, finalHeight + 1)
      .flatMap(({ entries, hash }) => [
        ...entries.map(({ id }) => ({ hash: id, hashedFrom: 0 })),
        { hash, hashedFrom: -HEADER_BYTES },
      ]);
    if (leaves.length !== expected.length) {
      yield `the log of ${node} has ${leaves.length} leaves, but its final blocks make ${expected.length}`;
    }
    for (const [index, { hash, hashedFrom }] of expected.entries()) {
      const leaf = leaves[index];
      if (leaf !== undefined && idOf(leaf.subarray(hashedFrom)) !== hash) {
        yield `leaf ${index} of ${node} does not match its chain`;
      }
    }
  }
}

function* invalidCheckpoints(recording: Recording): Iterable<string> {
  const checkPrefix = prefixChecker(recording);
  const atEnd = recording.endStates.flatMap(({ node, checkpoint }) => (checkpoint ? [{ node, note: checkpoint }] : []));
  for (const { node, note } of [...recording.checkpoints, ...atEnd]) {
    yield* rejectionOf(`a checkpoint of ${node}`, () => {
      const checkpoint = readCheckpoint(note);
      checkCosignatures(checkpoint, { members: recording.memberList });
      checkPrefix(checkpoint);
    });
  }
}

function* invalidProofs(recording: Recording): Iterable<string> {
  const checkPrefix = prefixChecker(recording);
  for (const { node, id, text } of recording.proofs) {
    yield* rejectionOf(`the proof of ${id} from ${node}`, () => {
      // The list is the last one, so the members that signed an early proof may have left.
      const proven = verifyTlogProof(text, recording.memberList, { allowWeak: true });
      if (proven.id !== id) throw new ProofError('transaction', `it proves entry ${proven.id}`);
      checkPrefix(readTlogProof(text).checkpoint);
    });
  }
}

function* differingExports({ memberList, endStates }: Recording): Iterable<string> {
  for (const end of endStates) if (end.memberList !== memberList) yield `${end.node} exports a different member list`;
}

/** All members are honest, so every alarm is a violation. */
function alarms(recording: Recording): Iterable<string> {
  return recording.alarms.map(({ node, text }) => `${node} raised an alarm: ${text}`);
}

/** After the last fault, all nodes must reach the same tip, make it final and serve a checkpoint of the whole log. */
function* stalls(recording: Recording): Iterable<string> {
  yield* recording.errors;
  if (recording.endStates.length === 0) yield 'no node reported its state at the end';
  const tip = referenceOf(recording).blocks.at(-1);
  for (const { node, blocks, finalHeight, leaves, checkpoint } of recording.endStates) {
    if (blocks.at(-1)?.hash !== tip?.hash) yield `${node} ends on a different tip`;
    if (finalHeight !== blocks.length - 1) yield `the tip of ${node} is not final`;
    if (signedSizeOf(checkpoint) !== leaves.length) yield `${node} has no checkpoint of its whole log`;
  }
}

/** The size that a checkpoint claims, without verifying it; 0 if there is no checkpoint. */
export function signedSizeOf(note: string | undefined): number {
  return Number(note?.split('\n')[1] ?? 0);
}

/** The end state with the most final blocks. Other checks ensure that the remaining nodes agree with it. */
function referenceOf({ endStates }: Recording): Pick<EndState, 'blocks' | 'finalHeight' | 'leaves'> {
  return endStates.toSorted((a, b) => b.finalHeight - a.finalHeight)[0] ?? { blocks: [], finalHeight: 0, leaves: [] };
}

/** Returns a function that throws ProofError unless a checkpoint describes a prefix of the final log. */
function prefixChecker(recording: Recording): (checkpoint: Checkpoint) => void {
  const { leaves } = referenceOf(recording);
  const rootAt = prefixRoots(leaves);
  return ({ size, root }) => {
    if (size > leaves.length || !rootAt(size).equals(root)) {
      throw new ProofError('merkle', `the signed log of size ${size} is not a prefix of the final log`);
    }
  };
}

function rejectionOf(subject: string, check: () => void): string[] {
  try {
    check();
    return [];
  } catch (error) {
    if (error instanceof ProofError) return [`${subject} is invalid: ${error.message}`];
    throw error;
  }
}

/** The id of an entry or the hash of a header, as REST shows it. */
export function idOf(bytes: Uint8Array): string {
  return sha256(sha256(bytes)).reverse().toString('hex');
}
