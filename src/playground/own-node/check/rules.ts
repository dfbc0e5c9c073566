// The rules that a failure quotes, each with its reason, in the order of the handout.
import { Mistake } from '../mistake.js';

export interface Rule {
  readonly rule: string;
  readonly why: string;
}

/** @throws Mistake unless the condition holds. */
export function check(condition: unknown, expected: string, got: string, rule: Rule): asserts condition {
  if (!condition) throw new Mistake({ expected, got, ...rule });
}

const because = (rule: string, why: string): Rule => ({ rule, why });
const SAME_NAME = 'All nodes must compute the same name for a block.';
const SAME_RULES = 'A node that refuses a valid block can never follow the chain past it.';
const SAME_ROOT = 'The root ties the transactions to the header, so nobody can change a text.';
const FEW_BYTES = 'A message must fit in memory. A real node bans a peer that sends too much.';
const STEADY = 'The target follows the speed of the miners, so that blocks keep coming at the same pace.';

export const RULES = {
  answer: because(
    'Answer each request once, in the same line, to its sender, with its "id" as your "in_reply_to".',
    'The peer waits for the answer, and finds it by that number.',
  ),
  connected: because(
    'Send to a peer only between its hello and a goodbye.',
    'There is no connection that could carry the message.',
  ),
  circle: because(
    'Do not ask again at once for something that did not help the last time.',
    'Two nodes would keep each other busy for ever.',
  ),
  volume: because(
    'Print only the messages that this event calls for, and nothing from earlier events.',
    'Your peers would spend their time and memory on reading.',
  ),
  flood: because(
    'Ping each peer every 5 seconds, and ask it for addresses after its hello. Do not send these at every event.',
    'A real node bans a peer that floods it with messages.',
  ),
  hash: because("A block's hash is SHA-256, twice, of its first 80 bytes (the bytes, not the hex text).", SAME_NAME),
  hashTwice: because('A hash is SHA-256 applied twice, not once.', SAME_NAME),
  hashOrder: because('Send the bytes of a hash in the order in which SHA-256 returns them, not reversed.', SAME_NAME),
  ownTip: because(
    'Send your own tip, not the tip of a peer.',
    'A real node penalises a peer that claims blocks which it cannot deliver.',
  ),
  length: because('The length of a chain counts the genesis too.', 'Peers learn from your tip how far you are.'),
  chainWork: because(
    'The chain work is the sum of the work of all blocks, with the genesis, as a normal hex number. A power such as 2^24 is 1 << 24 in most languages.',
    'Peers compare it with their own. A real node penalises a peer that claims too much.',
  ),

  dialFirst: because('Dial each address that "start" gives you.', 'They are your only way into the network.'),
  askPeers: because('Ask every new peer for the addresses that it knows.', 'There is no central list of nodes.'),
  dialNew: because(
    'Dial every new address in a "peers" message, also if you did not ask for it.',
    'With only one peer, you are alone when it stops.',
  ),
  dialOnce: because(
    'Do not dial a peer that is connected.',
    'A second connection to the same peer brings nothing new.',
  ),
  tellPeers: because(
    'Answer get_peers with the advertised_address of each connected peer, whoever dialled, but with 100 at most.',
    'New nodes find the network through your answer.',
  ),
  heartbeat: because(
    'Ping every peer each 5 seconds, measured with the "now" of the ticks. One second may have many ticks.',
    'A peer drops you if you are silent, and bans you if you flood it.',
  ),
  keepPeer: because(
    'Drop a peer only if it cheats, or if nothing (not even a pong) has come from it for 20 seconds.',
    'A node that drops honest peers ends up alone.',
  ),
  dropSilent: because(
    'At each tick, say goodbye to every peer from which nothing has come for 20 seconds.',
    'A computer that loses power cannot say goodbye itself.',
  ),
  redial: because(
    'Remember every address from start, peers and hello. Every 5 seconds, dial those that are not connected.',
    'A node that is away may come back, but dialling more often only wastes traffic.',
  ),

  follow: because(
    'Accept a block if you have its parent, whose hash is in bytes 4 to 35. If the parent is your tip, the block is your new tip.',
    'This is how your chain grows.',
  ),
  duplicate: because(
    'A block that you have already is a duplicate, and changes nothing.',
    'The same block often comes from several peers.',
  ),
  orphan: because(
    'A block whose parent you lack is an orphan. Do not store it.',
    'You cannot check a block without the blocks before it.',
  ),
  valid: because(
    'Accept every valid block. Compare the values above with those that your program computes.',
    SAME_RULES,
  ),
  forget: because(
    'Check a block first, and store nothing about it unless it is valid.',
    'A valid block with the same hash may still come.',
  ),
  proofOfWork: because(
    'The hash, read from its last byte to its first, must not be above the target. Compare all bytes, each as a number from 0 to 255.',
    'If blocks were easy to make, anybody could write a new history.',
  ),
  sameBits: because(
    'A block must have the same bits as its parent.',
    'Otherwise a cheater would choose an easy target.',
  ),
  median: because(
    "A block's time must be above the median of the 11 times before it, but may be below its parent's. Read each byte as a number from 0 to 255.",
    'Time must move forward, although the clocks of miners differ.',
  ),
  future: because(
    'A block\'s time may be at most 7200 seconds after the "now" of the last tick.',
    'With false times, a miner could make the target easier.',
  ),
  root: because(
    'Cut the block into transactions, and compare their lengths and ids with those above. Then hash the ids in pairs, not reversed. Pair a lone last hash with itself.',
    SAME_ROOT,
  ),
  varint: because(
    'A length or a count from 253 on is the byte fd and then two bytes. Compare your lengths and ids with those above.',
    SAME_RULES,
  ),
  signed: because('A signed entry is the byte 02, then 96 bytes, then a length and a text.', SAME_RULES),
  wrongRoot: because('The Merkle root of the ids must equal bytes 36 to 67.', SAME_ROOT),
  cut: because(
    'Reject a block that is too short, has bytes left over, has a transaction of an unknown kind, or has no transactions.',
    'Anybody can send you any bytes. Your node must neither crash nor pass them on.',
  ),
  replay: because('No id of a block may be in any block before it.', '"Anna pays Ben" must count only once.'),
  twice: because(
    'No id may be in a block twice.',
    'An entry must count only once, and a doubled last entry does not even change the root.',
  ),
  coinbase: because(
    "The first transaction must be a coinbase (kind 00), and must name the parent's height + 1.",
    'The height gives each coinbase an id of its own.',
  ),

  relay: because(
    'When your tip changes, send the new tip block and your new tip to all your other peers.',
    'No node is connected to all others, so news must travel from peer to peer.',
  ),
  notBack: because(
    'Pass news on to all peers except the sender. Compare names by their text: in Java, use equals, not == or !=.',
    'The sender has it already.',
  ),
  relayOnce: because(
    'Pass on a block or an entry only the first time that you see it.',
    'Otherwise it travels in a circle for ever.',
  ),
  sendValid: because('Send only valid blocks.', 'A real node bans a peer that sends a bad block.'),
  headers: because(
    'Send the 80-byte headers after the first hash of the locator that is in your chain, or else after the genesis. Send them oldest first, and stop at your tip or after 2000.',
    'The peer learns from them which blocks it lacks.',
  ),
  blocks: because(
    'Send whole blocks in the order asked, and skip unknown hashes.',
    'A real node penalises a peer that sends other blocks, or holds some back.',
  ),
  answerBytes: because(
    'Stop after the block or entry with which the answer reaches 1,048,576 bytes, and no earlier. Count bytes, not hex digits.',
    'A real node penalises both an answer that is too large and one that stops too early.',
  ),
  behind: because(
    'When a hello, ping, pong or new_block shows a tip with more work than yours, send get_headers.',
    'The peer has blocks that you have missed, and nobody will send them again unasked.',
  ),
  locator: because(
    'A locator is your tip, then the blocks 1, 3, 7, 15 ... below it, and last the genesis.',
    'The peer then finds a recent block that you both have, also after a fork.',
  ),
  fetch: because(
    'When headers come, ask with get_blocks for the first 512 blocks that you lack. Add the blocks that come, in their order.',
    'Headers only tell you which blocks exist.',
  ),
  checkFetched: because(
    'A block that you asked for needs the same checks as any other.',
    'The peer that you ask may be a cheater.',
  ),

  relayEntry: because(
    'Send each new entry to all your other peers.',
    'You do not know which node will mine the next block.',
  ),
  sendEntries: because(
    'Send only entries, with exactly the bytes that you received. A coinbase is not an entry.',
    'A real node bans a peer that sends an invalid entry.',
  ),
  entryBytes: because(
    'A new_transactions message has at most 2000 entries and 2 MiB. The simplest way is one message for each entry.',
    FEW_BYTES,
  ),
  keepEntry: because(
    'Keep a new entry under its id, which is the hash of its bytes.',
    'It must wait until somebody mines it.',
  ),
  minedEntry: because(
    'An entry leaves the mempool when it enters your chain. Ignore it if it comes again.',
    'A block that has the entry a second time would be invalid.',
  ),
  entries: because(
    'Send the entries of your mempool in the order asked, and skip other ids.',
    'A real node penalises a peer that sends entries which it did not ask for.',
  ),
  mempoolIds: because('Answer get_mempool with the ids of the waiting entries, but with 50,000 at most.', FEW_BYTES),
  mine: because(
    'When a tick says "mine":true, try to make one valid block on your tip, even if no entry waits. Add it to your chain, and send it to all your peers.',
    'A block counts only if the other nodes get it.',
  ),
  mineWhenAsked: because(
    'Mine only when a tick says "mine":true.',
    'On this easy network, nodes that mine all the time would never agree.',
  ),
  mineHeader: because(
    'In your header, the version is 1. The time is your clock or the median + 1, whichever is greater.',
    'Other nodes check the time, and compute the next target from it.',
  ),
  mineName: because(
    'Put the "name" from start in your coinbase, with zeros after it.',
    'It tells everybody who made the block.',
  ),
  counter: because(
    'Put a counter in the 8 free bytes of the coinbase, and increase it at each tick that lets you mine.',
    'If no nonce works, the next tick would otherwise try the same headers again.',
  ),
  mineEntries: because(
    'Put the waiting entries in your block, but 50 at most.',
    'Entries count only in a block, and 50 of the largest still fit into one.',
  ),

  ownBranch: because(
    'Check a block against its own branch, and keep it even if its parent is not your tip.',
    'The other branch may win later.',
  ),
  tie: because(
    'With equal work, keep the tip that you had first.',
    'Otherwise a late block could undo yours without any more work.',
  ),
  switch: because(
    'Switch to a branch that has more work than yours, and fetch the blocks of it that you lack.',
    'All nodes choose in this way, so they agree without a vote.',
  ),
  undone: because(
    'The entries of all undone blocks return to the mempool and go to all peers, unless the new chain has them.',
    'Otherwise these entries are lost.',
  ),
  sideBranch: because(
    'Skip the hashes of a locator that are on a side branch.',
    'Your headers must continue from a block that the peer has.',
  ),
  deepFork: because(
    'If "headers" is not empty and you have all those blocks, send get_headers again, with the hash of the last header in front of your locator.',
    'A peer may send fewer headers than it has. The same locator would bring the same headers for ever.',
  ),
  mostWork: because(
    'Compare the chain work, not the length. Fast blocks get a harder target, and so more work.',
    'A long chain of easy blocks is cheap to make.',
  ),
  retarget: because(
    'At each height that retarget_interval divides, compute new bits, at most those of the genesis. Compare your values with those above. A power such as 2^24 is 1 << 24 in most languages.',
    STEADY,
  ),
  oldBits: because('At each height that retarget_interval divides, a block must have the new bits.', STEADY),
} satisfies Record<string, Rule>;
