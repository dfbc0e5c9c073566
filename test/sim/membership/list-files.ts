// The content of a members.txt, and the edits that operators make to it.
import type { FileKey } from '../../../src/log/consensus/membership/member-file.js';
import { keyText, type MemberKey } from '../../../src/log/consensus/membership/version.js';
import { testKey } from '../../support/signing.js';

export type ListFile = readonly FileKey[];

const keys = new Map<string, MemberKey>();

/** Returns a node's public key, which is derived from its name. */
export function keyOf(node: string): MemberKey {
  if (!keys.has(node)) keys.set(node, Buffer.from(testKey(node).publicKey).toString('hex'));
  return keys.get(node)!;
}

/** The node `n1-7` has a later key of the member `n1`. */
const memberOf = (node: string): string => node.split('-')[0]!;

export function lineOf(node: string, validAfter?: number): FileKey {
  return { name: memberOf(node), key: keyOf(node), validAfter, validBefore: undefined, isStolen: false };
}

export function withEnded(file: ListFile, key: MemberKey, nowSeconds: number, isStolen = false): ListFile {
  return file.map((line) => {
    if (line.key !== key) return line;
    const validBefore = line.validBefore ?? Math.max(nowSeconds, (line.validAfter ?? 0) + 1);
    return { ...line, validBefore, isStolen: line.isStolen || isStolen };
  });
}

export function textOf(file: ListFile): string {
  const lines = file.map(({ name, key, validAfter, validBefore, isStolen }) => {
    const options = [dateOption('valid-after', validAfter), dateOption('valid-before', validBefore)].flat().join();
    return `${[isStolen ? '# stolen' : '', name, options, 'ssh-ed25519', keyText(key)].filter(Boolean).join(' ')}\n`;
  });
  return lines.join('');
}

function dateOption(name: string, seconds: number | undefined): string[] {
  if (seconds === undefined) return [];
  return [`${name}="${new Date(seconds * 1000).toISOString().replaceAll(/[-:T]|\.\d+/g, '')}"`];
}
