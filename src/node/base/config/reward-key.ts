import { readFileSync } from 'node:fs';
import { practiceWallet } from '../../../consensus/coins/wallet.js';
import { PUBLIC_KEY_BYTES, checkPublicKey } from '../../../consensus/ed25519.js';
import { readKeyFile } from '../../../consensus/private-key.js';
import { decodeSignerText } from '../../../consensus/proofs/allowed-signers.js';
import { RuleError } from '../../../consensus/rule-error.js';
import { publicKeyLine } from '../../../consensus/ssh-signature.js';
import { readUserPath } from './field.js';
import type { NodeConfig } from './node-config.js';
import { HEX_KEY, KEY_LINE } from './schema.js';
import { shown } from './shown.js';
import { whyUnreadable } from './wording.js';

/** The key that this node's rewards go to. */
export function rewardKeyOf({ coins, node }: NodeConfig): Buffer {
  return coins.rewardKey === undefined ? practiceWallet(node.nodeId).key : Buffer.from(coins.rewardKey, 'hex');
}

/**
 * Resolves `coins.reward_key` to 64 lower-case hex digits. Adds any error to `problems`, without a file's content.
 * @param origin where the setting was given, for messages.
 */
export function readRewardKey(
  given: string | undefined,
  origin: string | undefined,
  problems: string[],
): string | undefined {
  if (given === undefined) return undefined;
  const key = HEX_KEY.test(given)
    ? usable(Buffer.from(given, 'hex'))
    : KEY_LINE.test(given)
      ? keyOfLine(given)
      : keyAt(given);
  if (typeof key !== 'string') return key.toString('hex');
  problems.push(`${origin}: ${shown(given)} ${key}`);
  return undefined;
}

// Each of the following returns the key, or what is wrong with it.

function keyAt(given: string): Buffer | string {
  const read = readUserPath(given);
  if ('problem' in read) return read.problem;
  let text: string;
  try {
    text = decodeSignerText(readFileSync(read.path)).trim();
  } catch (error) {
    return whyUnreadable(error);
  }
  const file = readKeyFile(text);
  if (file.kind === 'unusable') return 'is not an Ed25519 public key: create one with `minichain wallet new FILE`';
  if (file.kind !== 'public') return 'contains a private key, which a node must not have: name the public key';
  return text.includes('\n') ? 'has several lines: name a file with one key' : keyOfLine(text);
}

function keyOfLine(line: string): Buffer | string {
  const [type, base64 = ''] = line.split(/\s+/);
  const key = Buffer.from(base64, 'base64').subarray(-PUBLIC_KEY_BYTES);
  const isWhole = key.length === PUBLIC_KEY_BYTES && publicKeyLine(key) === `${type} ${base64}`;
  return isWhole ? usable(key) : 'has a corrupt key: copy it again';
}

function usable(key: Buffer): Buffer | string {
  try {
    checkPublicKey(key);
    return key;
  } catch (error) {
    if (error instanceof RuleError) return 'is not a valid Ed25519 public key, so nobody could spend the rewards';
    throw error;
  }
}
