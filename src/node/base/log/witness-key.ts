import { readFileSync } from 'node:fs';
import { whyOpenToOthers } from '../../../common/files/private-file.js';
import { readOwnKey, type OwnKey } from '../../../consensus/private-key.js';
import { DEFAULT_NETWORK } from '../config/schema.js';
import { isContent, whyUnreadable } from '../config/wording.js';

/**
 * Reads the file named by `witness.key`. Adds any error to `problems` without showing the file's content.
 * @param origin where the setting was given, for messages.
 */
export function readWitnessKey(
  path: string | undefined,
  network: string | undefined,
  origin: string | undefined,
  problems: string[],
): OwnKey | undefined {
  if (path === undefined || isContent(path, origin, problems)) return undefined;
  const refuse = (reason: string): undefined => void problems.push(`${origin}: ${JSON.stringify(path)} ${reason}`);
  try {
    const key = readOwnKey(readFileSync(path, 'latin1'));
    if (typeof key === 'string') return refuse(`cannot be used: ${key}`);
    const reason = whyOpenToOthers(path);
    if (reason !== undefined) return refuse(`is not used, because ${reason}`);
    if (network !== DEFAULT_NETWORK) return key;
    // Reject the default network name. Two networks with that name can have the same genesis block, so a witness of
    // both would appear to sign two different blocks at one height.
    problems.push(`${origin}: needs a network with its own name: set network.name (is "${network}", as in all tests)`);
    return undefined;
  } catch (error) {
    return refuse(whyUnreadable(error));
  }
}
