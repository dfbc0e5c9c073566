import { FileWatch } from '../common/file-watch.js';
import type { NodeConfig, TlsIdentity, TlsSection } from '../config/node-config.js';
import { readHttpTls, readPeerTls, type TlsSource } from '../config/tls-files.js';
import { parseCertificates } from '../config/x509.js';
import { whyInvalid } from './validity.js';

type Reader<T> = (source: TlsSource, problems: string[]) => T | undefined;

/** The values of either TLS section. Only the peers' section has authorities. */
export type TlsValues = TlsIdentity & { readonly ca?: string };

/** The TLS values in force for one section of the configuration. They follow the section's files, as a whole. */
export class LiveTls<T extends TlsValues> {
  readonly #watch: FileWatch;
  readonly #listeners: (() => void)[] = [];
  #current: T;
  /** A consistent set from the files that is not in force. A certificate that is not valid yet waits here. */
  #candidate: T | undefined;
  #problem: string | undefined;

  constructor(
    readonly section: string,
    initial: T,
    private readonly read: Reader<T>,
  ) {
    this.#current = initial;
    this.#watch = new FileWatch(...Object.values(initial.paths).filter((path) => path !== undefined));
  }

  get current(): T {
    return this.#current;
  }

  /** Why the files are not in force, or undefined if they are. */
  get problem(): string | undefined {
    return this.#problem;
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Puts the files in force if they have changed and are usable. */
  poll(nowMs: number): void {
    if (this.#watch.hasChanged()) this.#readFiles();
    const next = this.#candidate;
    if (next === undefined) return;
    const isSameCertificate = next.cert === this.#current.cert;
    // An authority must be removable even after our own certificate has expired.
    const chain = isSameCertificate ? [] : parseCertificates(next.cert);
    const [reason] = chain.flatMap((certificate) => whyInvalid(certificate, nowMs) ?? []);
    this.#problem = reason && `${this.section}.cert: the new certificate ${reason}`;
    if (reason !== undefined) return;
    this.#candidate = undefined;
    if (isSameCertificate && next.ca === this.#current.ca) return;
    this.#current = next;
    for (const listener of this.#listeners) listener();
  }

  #readFiles(): void {
    const problems: string[] = [];
    const origin = (key: string): string => `${this.section}.${key}`;
    const values = this.read({ paths: this.#current.paths, origin, isReload: true }, problems);
    this.#candidate = problems.length === 0 ? values : undefined;
    this.#problem = problems.length === 0 ? undefined : problems.join('; ');
  }
}

/** The TLS values of a node's two ports. Each is undefined if that port does not use TLS. */
export class NodeTls {
  readonly rest: LiveTls<TlsIdentity> | undefined;
  readonly peers: LiveTls<TlsSection> | undefined;

  constructor({ node, network, http }: NodeConfig) {
    const readPeers: Reader<TlsSection> = (source, problems) => readPeerTls(source, node.nodeId, problems);
    this.rest = http.tls && new LiveTls('http.tls', http.tls, readHttpTls);
    this.peers = network.tls && new LiveTls('network.tls', network.tls, readPeers);
  }
}
