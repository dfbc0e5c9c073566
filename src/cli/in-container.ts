// In a clone that is not built, ./minichain runs commands in Compose's service `cli`. They use and print the addresses
// of the user's computer there, and only their connections go to the addresses of the containers.
import { isAbsolute } from 'node:path';
import { isSameAddress } from '../client/node-url.js';
import type { Terminal } from './output/terminal.js';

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

/** Returns a hint if an argument is a path that the container cannot see. */
export function folderHint(argv: readonly string[]): string {
  const values = argv.map((argument) => argument.replace(/^--[a-z-]+=/, ''));
  const isOutside = values.some((value) => isAbsolute(value) || value.startsWith('../'));
  return isOutside
    ? '\nThis command runs in a container, and sees only the current folder: use a relative path in it.'
    : '';
}
