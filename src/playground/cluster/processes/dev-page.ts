// Under `npm run start:dev`, the current page is on Vite's server, and the nodes have only the page of the last build.
import type { Terminal } from '../../../cli/kit/output/terminal.js';
import { urlOf } from '../../../node/base/config/local-url.js';
import type { NodeConfig } from '../../../node/base/config/node-config.js';

/** Set by scripts/start-dev.mjs. */
const VARIABLE = 'DEV_PAGE_URL';

export interface FirstNode {
  readonly url: string;
  /** The PEM certificate, if the node serves HTTPS. */
  readonly cert: string | undefined;
}

/** Returns the address that people should open in a browser. */
export function pageUrlOf(first: NodeConfig, env: Terminal['env']): string {
  return env[VARIABLE] ?? urlOf(first);
}

/** Tells Vite's server, if there is one, where to send the page's requests. */
export function connectDevPage(first: NodeConfig, env: Terminal['env']): void {
  if (env[VARIABLE] === undefined) return;
  process.send?.({ url: urlOf(first), cert: first.http.tls?.cert } satisfies FirstNode);
}
