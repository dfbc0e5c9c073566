// Compose's service `cli` runs one command in a container. The command uses and prints the addresses of the user's
// computer, and only its connections go to those of the containers. Of the user's files, it sees the current folder.
import { readlinkSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import type { Command } from 'commander';
import { isSameAddress } from '../../../client/http/node-url.js';
import { ignoringErrors } from '../../../common/ignoring-errors.js';
import { CliError, EXIT } from '../exit.js';
import { printable } from '../output/format.js';
import type { Terminal } from '../output/terminal.js';

/** Matches the usage of an option or argument whose value may be a path. */
const TAKES_PATH = /<(file|dir|directory|folder|path|source|proof|wallet|payer|recipient|who)(\.\.\.)?>/;
/** These mean the same inside and outside the container. */
const STREAMS = /^\/dev\/(stdin|stdout|stderr|null)$/;
const MAX_LINKS = 40;

/** A port that Compose publishes on the user's computer. */
export interface PublishedUrl {
  readonly publicUrl: string;
  readonly internalUrl: string;
}

/** Returns the values of lab.public_urls and lab.nodes that the service `cli` gets. Elsewhere the list is empty. */
export function publishedUrls(env: Terminal['env']): PublishedUrl[] {
  const publicUrls = env['CLI_PUBLIC_URLS']?.split(',') ?? [];
  const internalUrls = env['CLI_NODE_URLS']?.split(',') ?? [];
  return publicUrls.flatMap((publicUrl, i) => (internalUrls[i] ? { publicUrl, internalUrl: internalUrls[i] } : []));
}

/** Calls `send` with the address at which this process reaches `address`. */
export async function sendThrough<T>(
  published: readonly PublishedUrl[],
  address: string,
  send: (address: string) => Promise<T>,
): Promise<T> {
  const match = published.find(({ publicUrl }) => isSameAddress(publicUrl, address));
  if (match === undefined) return send(address);
  const internal = new URL(address);
  internal.host = new URL(match.internalUrl).host;
  return send(internal.href).catch((error: NodeJS.ErrnoException) => {
    // A stopped container loses its name. On the user's computer, its port refuses connections.
    throw error.syscall === 'getaddrinfo' ? Object.assign(new Error('stopped'), { code: 'ECONNREFUSED' }) : error;
  });
}

export function isInCliService(env: Terminal['env']): boolean {
  return publishedUrls(env).length > 0;
}

/** @throws CliError (usage) if a path leaves the current folder, because the container has other files there. */
export function checkPathsInFolder(command: Command): void {
  const values: unknown[] = [
    ...command.registeredArguments.map((one, i) => TAKES_PATH.test(`<${one.name()}>`) && command.processedArgs[i]),
    ...optionPathsOf(command),
  ];
  const outside = values.flat().find((path) => typeof path === 'string' && !STREAMS.test(path) && leavesFolder(path));
  if (typeof outside !== 'string') return;
  throw new CliError(
    `this command runs in a container, and sees only the current folder: use a relative path in it, not ${printable(outside)}`,
    EXIT.usage,
  );
}

/** An option that a parent command declares too is stored there. */
function optionPathsOf(command: Command | null): unknown[] {
  if (command === null) return [];
  const own = command.options.map((one) => TAKES_PATH.test(one.flags) && command.getOptionValue(one.attributeName()));
  return [...own, ...optionPathsOf(command.parent)];
}

/** Follows the path step by step, because one that leaves the folder may return to it only in the container. */
function leavesFolder(path: string): boolean {
  if (isAbsolute(path)) return true;
  const steps = path.split('/');
  let [at, links] = ['.', 0];
  for (let step = steps.shift(); step !== undefined; step = steps.shift()) {
    const next = join(at, step);
    if (next === '..') return true;
    const target = ignoringErrors(() => readlinkSync(next));
    if (target === undefined) at = next;
    else if (isAbsolute(target) || ++links > MAX_LINKS) return true;
    else steps.unshift(...target.split('/'));
  }
  return false;
}
