import { X509Certificate, createPrivateKey } from 'node:crypto';
import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { makeDirectory } from '../../../common/files/make-directory.js';
import { syncFile } from '../../../common/files/sync-file.js';
import { isIssuedBy, subjectName } from '../../../node/base/config/x509.js';
import { CliError, EXIT } from '../exit.js';
import { unwritable } from '../files/out-file.js';
import {
  HTTPS_NAME,
  createAuthority,
  hostsOf,
  issueHttpsCertificate,
  issueNodeCertificate,
  type Issued,
  type Validity,
} from './issue.js';

const DAY_MS = 86_400_000;
/** Ten years, because replacing the authority means replacing every certificate. */
const AUTHORITY_DAYS = 3_650;
/** Certificates are backdated because the clocks of other nodes may be behind. */
const BACKDATED_MS = DAY_MS;

interface CertsRequest {
  readonly directory: string;
  readonly nodeIds: readonly string[];
  /** DNS names and IP addresses to put into every node certificate, in addition to the node id. */
  readonly hosts: readonly string[];
  /** DNS names and IP addresses for an HTTPS certificate, or undefined if none is wanted. */
  readonly httpsHosts?: readonly string[] | undefined;
  readonly days: number;
  readonly nowMs: number;
}

interface PairPaths {
  readonly cert: string;
  readonly key: string;
}

interface NodeFiles extends PairPaths {
  readonly nodeId: string;
  readonly ca: string;
}

export interface WrittenCerts {
  readonly nodes: readonly NodeFiles[];
  readonly https: (PairPaths & { readonly ca: string }) | undefined;
}

/** A certificate to issue. `name` is the base name of its files and, for a node, the node id. */
interface Order {
  readonly kind: 'node' | 'https';
  readonly name: string;
  readonly hosts: readonly string[];
}

export function nodeFilesIn(directory: string, nodeId: string): NodeFiles {
  return { nodeId, ca: pairIn(directory, 'ca').cert, ...pairIn(directory, nodeId) };
}

/**
 * Writes an authority (unless the directory has one) and the requested certificates. Never overwrites a file: if any
 * certificate's files already exist, nothing is written.
 * @throws CliError
 */
export async function writeCerts(request: CertsRequest): Promise<WrittenCerts> {
  const { directory, days, nowMs } = request;
  const orders = ordersOf(request);
  const pairs = orders.map(({ name }) => pairIn(directory, name));
  const taken = pairs.flatMap(({ cert, key }) => [cert, key]).filter((path) => existsSync(path));
  if (taken.length > 0) {
    const verb = taken.length === 1 ? 'exists' : 'exist';
    throw new CliError(
      `${taken.join(', ')} already ${verb} and will not be overwritten: add --renew, or move them away first`,
      EXIT.failed,
    );
  }
  let authority = readAuthority(directory);
  if (authority === undefined) {
    authority = await createAuthority('minichain CA', validityOf(nowMs, Math.max(days, AUTHORITY_DAYS)));
    writePair(directory, 'ca', authority, 'wx');
  }
  return issueAll(request, authority, orders, 'wx');
}

/**
 * Replaces the requested certificates and their keys, or all that the directory's authority has issued if the request
 * names none. A certificate keeps its hosts unless the request gives others.
 * @throws CliError
 */
export async function renewCerts(request: CertsRequest): Promise<WrittenCerts> {
  const { directory } = request;
  const missing = (what: string): CliError =>
    new CliError(`${directory} has no ${what}: check --out, or leave out --renew to create one`, EXIT.failed);
  const authority = readAuthority(directory);
  if (authority === undefined) throw missing('authority');
  const existing = readdirSync(directory)
    .filter((file) => file.endsWith('.crt'))
    .flatMap((file) => orderOfFile(join(directory, file), authority) ?? []);
  const requested = ordersOf(request).map((order) => {
    const old = existing.find(({ kind, name }) => kind === order.kind && name === order.name);
    if (old === undefined) throw missing(`${order.name}.crt from its authority`);
    return order.hosts.length > 0 ? order : old;
  });
  if (existing.length === 0) throw missing('certificate from its authority');
  return issueAll(request, authority, requested.length > 0 ? requested : existing, 'w');
}

function ordersOf({ nodeIds, hosts, httpsHosts }: CertsRequest): Order[] {
  const nodes = nodeIds.map((name): Order => ({ kind: 'node', name, hosts }));
  return httpsHosts === undefined ? nodes : [...nodes, { kind: 'https', name: 'https', hosts: httpsHosts }];
}

/** Returns the order that renews a certificate, or undefined if this command did not write the file with `authority`. */
function orderOfFile(path: string, authority: Issued): Order | undefined {
  let certificate: X509Certificate;
  try {
    certificate = new X509Certificate(readFileSync(path));
  } catch {
    throw new CliError(`${path} is not a readable certificate: move it away first`, EXIT.failed);
  }
  if (certificate.ca || !isIssuedBy([certificate], [new X509Certificate(authority.cert)])) return undefined;
  const name = basename(path, '.crt');
  const hosts = hostsOf(certificate.toString());
  if (subjectName(certificate) === name) return { kind: 'node', name, hosts };
  return name === 'https' && subjectName(certificate) === HTTPS_NAME ? { kind: 'https', name, hosts } : undefined;
}

async function issueAll(
  { directory, days, nowMs }: CertsRequest,
  authority: Issued,
  orders: readonly Order[],
  flag: 'w' | 'wx',
): Promise<WrittenCerts> {
  const ca = pairIn(directory, 'ca');
  const validity = validityOf(nowMs, days);
  const { validToDate } = new X509Certificate(authority.cert);
  if (validToDate < validity.notAfter) {
    const date = validToDate.toISOString().slice(0, 10);
    throw new CliError(
      `${ca.cert} itself expires on ${date}: give fewer --days, or create a new authority`,
      EXIT.failed,
    );
  }
  for (const { kind, name, hosts } of orders) {
    const issued =
      kind === 'node'
        ? await issueNodeCertificate(authority, name, hosts, validity)
        : await issueHttpsCertificate(authority, hosts, validity);
    writePair(directory, name, issued, flag);
  }
  return {
    nodes: orders.filter(({ kind }) => kind === 'node').map(({ name }) => nodeFilesIn(directory, name)),
    https: orders.some(({ kind }) => kind === 'https') ? { ca: ca.cert, ...pairIn(directory, 'https') } : undefined,
  };
}

/** Rounds down to whole seconds, as certificates do, so that equal periods compare as equal. */
function validityOf(nowMs: number, days: number): Validity {
  const startMs = nowMs - (nowMs % 1000);
  return { notBefore: new Date(startMs - BACKDATED_MS), notAfter: new Date(startMs + days * DAY_MS) };
}

function pairIn(directory: string, name: string): PairPaths {
  return { cert: join(directory, `${name}.crt`), key: join(directory, `${name}.key`) };
}

/** Returns undefined if the directory has neither of the authority's files. */
function readAuthority(directory: string): Issued | undefined {
  const paths = pairIn(directory, 'ca');
  const missing = [paths.cert, paths.key].filter((path) => !existsSync(path));
  if (missing.length === 2) return undefined;
  if (missing.length === 1) {
    const advice = 'put it back, or choose another --out to create a new authority';
    throw new CliError(`${missing[0]} is missing, and the authority needs it: ${advice}`, EXIT.failed);
  }
  const authority = { cert: readFileSync(paths.cert, 'utf8'), key: readFileSync(paths.key, 'utf8') };
  try {
    const certificate = new X509Certificate(authority.cert);
    const isValid = certificate.ca && certificate.checkPrivateKey(createPrivateKey(authority.key));
    if (isValid && subjectName(certificate) !== undefined) return authority;
  } catch {
    // Reported below.
  }
  throw new CliError(`${paths.cert} and ${paths.key} are not an authority's certificate and its key`, EXIT.failed);
}

/**
 * @param flag `wx` spares a file that another process has just created. `w` writes in place, which keeps the file's
 * owner and mode, so that a node that runs as another user can still read it.
 */
function writePair(directory: string, name: string, { cert, key }: Issued, flag: 'w' | 'wx'): void {
  const paths = pairIn(directory, name);
  try {
    makeDirectory(directory, 0o700);
    writeFileSync(paths.key, key, { mode: 0o600, flag });
    writeFileSync(paths.cert, cert, { mode: 0o644, flag });
    // Flush to disk, because an authority's key cannot be recreated if a crash loses it.
    for (const path of [paths.key, paths.cert]) syncFile(path);
  } catch (error) {
    throw unwritable(directory, error);
  }
}
