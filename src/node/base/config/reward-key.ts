import { readFileSync } from 'node:fs';
import { practiceWallet } from '../../../consensus/coins/wallet.js';
import { checkPublicKey } from '../../../consensus/ed25519.js';
import { readKeyFile } from '../../../consensus/private-key.js';
import { decodeSignerText } from '../../../consensus/proofs/allowed-signers.js';
import { RuleError } from '../../../consensus/rule-error.js';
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
      ? keyIn(given)
      : keyAt(given);
  if (typeof key !== 'string') return key.toString('hex');
  problems.push(`${origin}: ${shown(given)} ${key}`);
  return undefined;
}

// Each of the following returns the key, or what is wrong with it.

function keyAt(given: string): Buffer | string {
  const read = readUserPath(given);
  if ('problem' in read) return read.problem;
  try {
    return keyIn(decodeSignerText(readFileSync(read.path)));
  } catch (error) {
    return whyUnreadable(error);
  }
}

function keyIn(text: string): Buffer | string {
  const file = readKeyFile(text);
  if (file.kind === 'public') return usable(Buffer.from(file.publicKey));
  if (file.kind === 'unusable') return `is not an Ed25519 public key: ${file.reason}`;
  return 'contains a private key, which a node must not have: name the public key';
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
