// Decides which origins of `lab.public_urls` are trusted. The setting can be out of date: an overlay may publish a node
// on another port, and leave the configured one to some other program. An origin therefore counts only once a browser
// has reached a node under it, which no page can fake, because the browser sets the Host header.
//
// That node notes the origin in the volume that the nodes share. The others can read the note while the node is dead,
// and after their own restart.
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingHttpHeaders } from 'node:http';
import { dirname, join } from 'node:path';
import { makeDirectory } from '../../../common/files/make-directory.js';
import type { NodeConfig } from '../../base/config/node-config.js';
import { needsToken } from '../../base/config/token-file.js';
import { withLoopbackNames } from './origins.js';

export class PublicOrigins {
  /** The configured URL of each origin that may become trusted. */
  readonly #urls = new Map<string, string>();
  readonly #directory: string;
  readonly #note: string;
  /** A copy of the note that ends with the container, because a new one can have other ports. */
  readonly #marker: string;
  #noted: string | undefined;

  constructor({ lab, http, node }: NodeConfig, containerDirectory = '/tmp') {
    this.#directory = join(dirname(lab.socket ?? ''), 'origins');
    this.#note = join(this.#directory, node.nodeId);
    this.#marker = join(containerDirectory, `minichain-origin-${node.nodeId}`);
    // The page would send its token to an origin before it knows who answers there.
    if (!lab.enabled || lab.socket === undefined || needsToken(http)) return;
    for (const url of lab.publicUrls) {
      // Compose publishes on 127.0.0.1, so the same port of [::1] may belong to another program.
      for (const origin of withLoopbackNames(url)) if (!origin.includes('[')) this.#urls.set(origin, url);
    }
    if (existsSync(this.#marker)) this.#noted = readFileSync(this.#marker, 'utf8');
    else rmSync(this.#note, { force: true });
  }

  /** The origins at which the page may look for the other nodes. */
  get candidates(): string[] {
    return [...this.#urls.keys()];
  }

  /** Only a browser's request counts. Inside a container, a health check reaches every node as 127.0.0.1:8091. */
  notice(headers: IncomingHttpHeaders): void {
    const url = this.#urls.get(`http://${headers.host}`);
    if (url === undefined || url === this.#noted || headers['sec-fetch-site'] === undefined) return;
    try {
      makeDirectory(this.#directory, 0o700);
      writeFileSync(this.#note, url);
      writeFileSync(this.#marker, url);
      this.#noted = url;
    } catch {
      // Without the note, the page reaches the other nodes through this one. The next request tries again.
    }
  }

  isConfirmed(origin: string): boolean {
    const url = this.#urls.get(origin);
    if (url === undefined) return false;
    try {
      return readdirSync(this.#directory).some((name) => readFileSync(join(this.#directory, name), 'utf8') === url);
    } catch {
      // No node has written a note yet.
      return false;
    }
  }
}
