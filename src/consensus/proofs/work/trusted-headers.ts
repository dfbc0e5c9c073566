import type { Hash } from '../../codec.js';
import { HEADER_BYTES, decodeHeader } from '../../header.js';
import { HEADERS_IN_STEP, HeaderTree, type WantedBlocks } from './header-tree.js';
import type { ProofNetwork } from './json-proof.js';
import { paramsOfNetwork } from './network-rules.js';
import { ProofError } from '../proof-error.js';
import { finishNow, type Steps } from '../../steps.js';

/** Headers of one chain from a source that the verifier trusts, such as a node or a file. */
export interface HeaderSource {
  /** Height of the first header. */
  readonly from: number;
  /** The headers, 80 bytes each. */
  readonly headers: readonly Uint8Array[];
  readonly network: ProofNetwork | undefined;
}

/** Linked headers that the verifier trusts, and what is known about their network. */
export interface TrustedHeaders {
  readonly tree: HeaderTree;
  /** The hash of block 0, if the headers begin with it or the network is known. */
  readonly genesis: Hash | undefined;
  readonly network: string | undefined;
  readonly merkleRoots: ReadonlyMap<Hash, Hash>;
}

/**
 * Links headers from several sources into one tree. The sources may be parts of one chain, or the chains of several
 * nodes.
 * @throws ProofError `format` without headers; `network` if the sources belong to different networks; `link` if there
 * is a gap; `rules`, `genesis`, `work`, `difficulty`, `time`.
 */
export function trustHeaders(allSources: readonly HeaderSource[]): TrustedHeaders {
  return finishNow(stepsToTrust(allSources));
}

export function* stepsToTrust(allSources: readonly HeaderSource[]): Steps<TrustedHeaders> {
  const sources = allSources.toSorted((one, other) => one.from - other.from);
  const trusted = beginTrust(sources.map(({ from, network, headers }) => ({ from, network, first: headers[0] })));
  for (const { from, headers } of sources) {
    for (const [index, header] of headers.entries()) {
      if (index % HEADERS_IN_STEP === 0) yield HEADERS_IN_STEP;
      addTrusted(trusted, from + index, header);
    }
  }
  return trusted;
}

/** What is known about a source before its headers are read. */
export interface SourceStart extends Omit<HeaderSource, 'headers'> {
  /** Undefined if the source has no headers. */
  readonly first: Uint8Array | undefined;
}

/**
 * Returns an empty tree for these sources, to be filled with addTrusted.
 * @param allSources sorted by `from`, which is also the order in which to add them.
 * @throws ProofError as trustHeaders.
 */
export function beginTrust(allSources: readonly SourceStart[], wanted?: WantedBlocks): TrustedHeaders {
  const sources = allSources.filter(({ first }) => first !== undefined);
  const [lowest] = sources;
  if (lowest?.first === undefined) throw new ProofError('format', 'there are no headers');
  const network = networkOfAll(sources);
  const first = readHeader(lowest.first);
  const root = lowest.from === 0 ? first : { height: lowest.from - 1, hash: first.previousHash };
  const starts = sources.map(({ from }) => from);
  const tree = new HeaderTree(root, network && paramsOfNetwork(network), wanted && { ...wanted, starts });
  const genesis = lowest.from === 0 ? tree.root.hash : network?.genesis;
  if (network !== undefined && genesis !== network.genesis) throw mixedNetworksError(genesis!, network.genesis);
  return { tree, genesis, network: network?.network, merkleRoots: tree.merkleRoots };
}

/** @throws ProofError as trustHeaders. */
export function addTrusted({ tree }: TrustedHeaders, height: number, header: Uint8Array): void {
  const node = height === 0 ? genesisOf(tree, header) : tree.link(header);
  if (node.height === height) return;
  throw new ProofError('link', `header ${node.hash} is at height ${node.height}, its source says ${height}`);
}

function genesisOf(tree: HeaderTree, header: Uint8Array): HeaderTree['root'] {
  const { hash } = new HeaderTree(readHeader(header)).root;
  if (hash !== tree.root.hash) throw mixedNetworksError(hash, tree.root.hash);
  return tree.root;
}

function networkOfAll(sources: readonly SourceStart[]): ProofNetwork | undefined {
  const networks = sources.flatMap(({ network }) => network ?? []);
  const other = networks.find(({ genesis }) => genesis !== networks[0]!.genesis);
  if (other !== undefined) throw mixedNetworksError(other.genesis, networks[0]!.genesis);
  return networks[0];
}

function mixedNetworksError(one: Hash, other: Hash): ProofError {
  return new ProofError('network', `the headers are from two networks, with the genesis ${one} and ${other}`);
}

function readHeader(bytes: Uint8Array): ReturnType<typeof decodeHeader> {
  if (bytes.length === HEADER_BYTES) return decodeHeader(bytes);
  throw new ProofError('format', `a header has ${HEADER_BYTES} bytes, one of these has ${bytes.length}`);
}
