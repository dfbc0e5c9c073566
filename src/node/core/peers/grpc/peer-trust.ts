import type { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import type { PeerCertificate } from 'node:tls';
import type { Logger } from '../../../base/common/logging/logger.js';
import type { TlsSection } from '../../../base/config/node-config.js';
import { isIssuedBy, parseCertificates } from '../../../base/config/x509.js';
import type { LiveTls } from '../../../base/tls/live-tls.js';
import { certifiedNodeId, chainOf } from './certificate.js';

interface CertifiedPeer {
  readonly socket: Socket;
  readonly nodeId: string | undefined;
  readonly chain: readonly X509Certificate[];
  /** The authorities that were in force when the handshake began. */
  readonly verifiedWith: readonly X509Certificate[];
}

/**
 * Closes the connections, inbound and outbound, of peers whose authority has been removed. TLS checks a certificate
 * only during the handshake. Ending the session would not be enough, because a connection can carry another one.
 */
export class PeerTrust {
  /** Holds only open connections. */
  readonly #peers = new Set<CertifiedPeer>();
  #authorities: readonly X509Certificate[];

  constructor(
    readonly tls: Pick<LiveTls<TlsSection>, 'current' | 'onChange'>,
    private readonly log: Logger,
  ) {
    this.#authorities = parseCertificates(tls.current.ca);
    tls.onChange(() => {
      this.#authorities = parseCertificates(tls.current.ca);
      for (const peer of this.#peers) this.#closeIfUntrusted(peer);
    });
  }

  get authorities(): readonly X509Certificate[] {
    return this.#authorities;
  }

  /**
   * Watches a connection whose certificate TLS has verified.
   * @returns false if the connection is closed, for example because its authority was removed during the handshake.
   */
  admit(socket: Socket, certificate: PeerCertificate, verifiedWith: readonly X509Certificate[]): boolean {
    const peer = { socket, nodeId: certifiedNodeId(certificate), chain: chainOf(certificate), verifiedWith };
    this.#closeIfUntrusted(peer);
    if (socket.destroyed) return false;
    this.#peers.add(peer);
    socket.once('close', () => this.#peers.delete(peer));
    return true;
  }

  #closeIfUntrusted({ socket, nodeId = 'a peer', chain, verifiedWith }: CertifiedPeer): void {
    const areAllKept = verifiedWith.every((old) => this.#authorities.some(({ raw }) => raw.equals(old.raw)));
    if (areAllKept) return;
    // As in a handshake, an intermediate authority in the file counts only together with its root.
    const roots = this.#authorities.filter((authority) => authority.checkIssued(authority));
    // Node.js may hide a client's intermediate certificates from a server. Such a client cannot be traced to its
    // authority, so it must pass a new handshake after any removal.
    if (isIssuedBy([...chain, ...this.#authorities], roots)) return;
    this.log.info(`Disconnecting ${nodeId}: the issuer of its certificate is not in network.tls.ca`);
    socket.destroy();
  }
}
