import { FileWatch } from '../common/time/file-watch.js';
import type { NodeConfig, TlsIdentity, TlsSection } from '../config/node-config.js';
import { readHttpTls, readPeerTls, type TlsSource } from '../config/tls-files.js';
import { whyRejected } from './trial-handshake.js';
import { warningsOf, whyWorse, type TlsValues } from './validity.js';

type Reader<T> = (source: TlsSource, problems: string[]) => T | undefined;

/** The TLS values in force for one section of the configuration. They follow the section's files, as a whole. */
export class LiveTls<T extends TlsValues> {
  readonly #watch: FileWatch;
  readonly #listeners: (() => void)[] = [];
  #current: T;
  /** A consistent set from the files that is not in force. A certificate that is not valid yet waits here. */
  #candidate: T | undefined;
  #problem: string | undefined;
  /** The result of each set's trial handshake. */
  readonly #rejections = new WeakMap<T, Promise<string | undefined>>();
  #warningsAt: ((nowMs: number) => string[]) | undefined;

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

  /** Lists what is wrong with the values in force. None of it stops a node from starting. */
  async warnings(nowMs: number): Promise<string[]> {
    this.#warningsAt ??= warningsOf(this.section, this.#current, nowMs);
    const warnings = this.#warningsAt(nowMs);
    const rejection = await this.#whyRejected(this.#current, nowMs);
    return rejection === undefined ? warnings : [`${this.section}.cert: the certificate ${rejection}`, ...warnings];
  }

  /** Puts the files in force if they have changed and are usable. */
  async poll(nowMs: number): Promise<void> {
    if (this.#watch.hasChanged()) this.#readFiles();
    const next = this.#candidate;
    if (next === undefined) return;
    const reason = whyWorse(next, this.#current, nowMs) ?? (await this.#newRejection(next, nowMs));
    if (next !== this.#candidate) return;
    this.#problem = reason && `${this.section}.cert: the new certificate ${reason}`;
    if (reason !== undefined) return;
    this.#candidate = undefined;
    if (next.cert === this.#current.cert && next.ca === this.#current.ca) return;
    this.#current = next;
    this.#warningsAt = undefined;
    for (const listener of this.#listeners) listener();
  }

  /** A flaw that is already in force must not block a renewal: without clientAuth, a node still accepts peers. */
  async #newRejection(next: T, nowMs: number): Promise<string | undefined> {
    const rejection = await this.#whyRejected(next, nowMs);
    return rejection === (await this.#whyRejected(this.#current, nowMs)) ? undefined : rejection;
  }

  #whyRejected(values: T, nowMs: number): Promise<string | undefined> {
    const rejection = this.#rejections.get(values) ?? whyRejected(values, nowMs);
    this.#rejections.set(values, rejection);
    return rejection;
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

  get sections(): LiveTls<TlsValues>[] {
    return [this.rest, this.peers].filter((section) => section !== undefined);
  }
}
