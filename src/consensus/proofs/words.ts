import type { Weakness } from '../membership/roster.js';
import type { Entry } from '../transaction.js';
import type { BitcoinTime } from './ots-proof.js';
import { notCountedInWords, signersInWords } from './signatures.js';
import type { Proven } from './verify-proof.js';
import type { TlogProven } from './tlog-proof.js';

const SHOWN_CHARS = 200;
const SHOWN_KEYS = 5;
/** Eight cores at the speed of this program's miner. */
const LAPTOP_HASHES_PER_SECOND = 50e6;
const UNITS = Object.entries({ year: 31_557_600, day: 86_400, hour: 3_600, minute: 60, second: 1 });
const NUMBERS = ['no', 'one', 'two', 'three', 'four', 'five'];

export const ASK_MEMBERS =
  'Ask each member yourself, not through whoever gave you these files, whether this is its key.';

export const ASK_FINGERPRINT = 'They can also confirm the fingerprint of the whole list:';

/** Why a proof is weak, as the rest of a sentence. */
export const WEAKNESSES: Readonly<Record<Weakness, string>> = {
  'former-members': "fewer than two of today's members vouch for it",
  'dates-only': 'its signers are a quorum only by the dates in the list, and of no single list',
  'below-quorum': 'fewer members than a quorum have signed',
};

/** A proof in words: what it shows, and what nobody should read into it. */
export interface ProofWords {
  readonly proven: readonly string[];
  readonly notProven: readonly string[];
}

export function describeProof(proof: Proven): ProofWords {
  const { entry, author, network, block, tip, confirmations, work, anchor, basis, fileSha256, signatures, bitcoin } =
    proof;
  const members = signatures?.members;
  const onTop = confirmations - 1;
  const place = `block ${block.height}${network === undefined ? '' : ` of network ${network.name ?? network.genesis}`}`;
  const blocks = onTop === 0 ? 'no block on it yet' : `${onTop} ${onTop === 1 ? 'block' : 'blocks'} of work on it`;
  const whose =
    onTop === 0 ? 'Its work' : `Its work and that of the blocks on it, up to block ${tip.height} (${tip.hash})`;
  const what = entry === undefined ? `The id ${proof.id}` : `The text ${quoted(entry)}`;
  const proven = [
    `${what} stands in ${place}, with ${blocks}.`,
    ...(author === undefined ? [] : [`The owner of the key ${author} signed it for this network.`]),
    ...(fileSha256 === undefined ? [] : [`The entry has the SHA-256 of the file as its salt: ${fileSha256}.`]),
    `Block ${block.height} is ${block.hash}; its time is ${isoOf(block.timeSeconds * 1000)}, by the clock of its miner.`,
    `${whose}: about ${work.toLocaleString('en-US')} hashes.`,
    `If only work vouches for it, anybody with a laptop can make such a chain in ${laptopTime(work)}.`,
    ...(members === undefined
      ? []
      : [`${signersInWords(members)} signed block ${block.height} or a later one, and all blocks before it.`]),
    ...(network === undefined ? [] : [`The network has the genesis ${network.genesis}.`]),
    ...(basis === 'tip' ? ['The chain ends with the block that you named.'] : []),
    ...(basis === 'headers' ? ['The chain is the one with the most work among the headers that you gave.'] : []),
  ];
  const notProven = [
    ...(basis === 'work'
      ? [`that no other chain has more work: ask a node that you trust for block ${tip.height}`]
      : []),
    // Who signs a block vouches for those before it.
    ...(anchor === undefined || members !== undefined
      ? []
      : [`which chain block ${anchor.height} (${anchor.hash}) is of, after which the headers begin`]),
    ...(members === undefined
      ? []
      : ['that these members are honest: together they could sign another chain', ...notCountedInWords(members)]),
    ...(signatures === undefined || members !== undefined
      ? []
      : [`who signed the block or a later one with ${keysInWords(signatures.keys)}: a list of members would say so`]),
    ...(entry === undefined
      ? ['that this is the id of an entry, and not a hash inside the Merkle tree: the bytes of the entry would show it']
      : []),
    "when the entry was written: the time is the miner's claim, and nothing bounds it but the blocks before it",
    ...(bitcoin === undefined ? [] : [notShownOf(bitcoin)]),
    ...(entry?.kind === 'data'
      ? [`that the timestamp of the entry, ${isoOf(entry.timestampMs)}, is right: its poster chose it`]
      : []),
    ...(entry?.kind === 'signed' && author === undefined
      ? ['that its signature holds: headers from block 1 on, or from a node, would say for which network']
      : []),
    author === undefined
      ? 'who wrote the text, and whether it is true'
      : 'who owns the key, and whether the text is true',
  ];
  return { proven, notProven };
}

/** What a proof with the signatures of members shows, in sentences. @param fileName of the file that was checked with it. */
export function describeTlogProof(proof: TlogProven, fileName?: string): string[] {
  const { entry, author, needed, signed, timeSeconds, grade, weakness } = proof;
  const names = signed.map(({ name, isRetired }) => {
    const capitalised = name.replace(/^[a-z](?=[a-z]*$)/, (first) => first.toUpperCase());
    return isRetired ? `${capitalised} (retired key)` : capitalised;
  });
  const who = `${names.slice(0, -1).join(', ')} and ${names.at(-1)} signed this.`;
  const strength = `It is wrong only if ${NUMBERS[needed] ?? needed} of them lied or had wrong clocks.`;
  return [
    ...(weakness === undefined ? [] : [`Weak proof: ${WEAKNESSES[weakness]}.`]),
    `${fileName ?? `The text ${quoted(entry)}`} existed by ${momentInWords(timeSeconds)}.`,
    ...(names.length === 1 ? [`Only ${names[0]} vouches, for its own log, by its own clock.`] : [who, strength]),
    ...(grade === 'earlier' ? ['They are a quorum of an earlier list of members.'] : []),
    author === undefined ? 'It does not show who wrote it.' : `The owner of the key ${author} signed the text.`,
    ...proof.notCounted.map((reason) => `One more signature does not count: ${reason}.`),
  ];
}

/** "21 December 2026, 00:35:21 UTC" */
export function momentInWords(seconds: number): string {
  const day = new Date(seconds * 1000).toLocaleDateString('en-GB', { dateStyle: 'long', timeZone: 'UTC' });
  return `${day}, ${isoOf(seconds * 1000).slice(11, 19)} UTC`;
}

function laptopTime(work: bigint): string {
  const seconds = Number(work) / LAPTOP_HASHES_PER_SECOND;
  const [unit, length] = UNITS.find(([, each]) => seconds >= each) ?? [];
  if (length === undefined) return 'less than a second';
  return Math.round(seconds / length).toLocaleString('en-US', { style: 'unit', unit, unitDisplay: 'long' });
}

/** What calendars say of Bitcoin, in words. */
export function bitcoinInWords({ blocks, calendars }: BitcoinTime): string {
  if (blocks.length === 0) return `waits for Bitcoin at ${calendars.join(' and ')}`;
  const heights = blocks.map((height) => height.toLocaleString('en-US')).join(' and ');
  return blocks.length === 1
    ? `in Bitcoin block ${heights}, according to the calendar`
    : `in the Bitcoin blocks ${heights}, according to the calendars`;
}

function notShownOf(bitcoin: BitcoinTime): string {
  const words = bitcoinInWords(bitcoin);
  return bitcoin.blocks.length === 0
    ? `that it is in Bitcoin: it ${words}. Come back in some hours: \`ots upgrade\` then completes the file`
    : `that it is in Bitcoin. It is ${words}: check it with \`ots verify\``;
}

function keysInWords(keys: readonly string[]): string {
  const shown = keys.slice(0, SHOWN_KEYS).join(', ');
  return `${keys.length === 1 ? 'the key' : 'the keys'} ${shown}${keys.length > SHOWN_KEYS ? ' and others' : ''}`;
}

function quoted({ data }: Entry): string {
  return JSON.stringify(data.length > SHOWN_CHARS ? `${data.slice(0, SHOWN_CHARS - 1)}…` : data);
}

function isoOf(milliseconds: number): string {
  return new Date(milliseconds).toISOString();
}
