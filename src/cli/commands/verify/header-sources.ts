import { open } from 'node:fs/promises';
import { createReadStream } from 'node:fs';
import type { Readable } from 'node:stream';
import { HEADER_BYTES } from '../../../consensus/header.js';
import { ProofError, unlessInvalid } from '../../../consensus/proofs/proof-error.js';
import { parseHeaderFile } from '../../../consensus/proofs/work/header-file.js';
import type { WantedBlocks } from '../../../consensus/proofs/work/header-tree.js';
import { MAX_PROOF_BYTES } from '../../../consensus/proofs/work/json-proof.js';
import { headerPages, readNetwork } from '../../../consensus/proofs/work/read-headers.js';
import {
  addTrusted,
  beginTrust,
  type SourceStart,
  type TrustedHeaders,
} from '../../../consensus/proofs/work/trusted-headers.js';
import { hideSecrets } from '../../../common/text/hide-secrets.js';
import { clientOfOther, type ClientOptions } from '../../kit/ask/client-command.js';
import { CliError, EXIT } from '../../kit/exit.js';
import { isNamedFile, pathExists } from '../../kit/files/files.js';
import { readPacked } from '../../kit/files/packed-headers.js';
import { count, printable } from '../../kit/output/format.js';
import type { ProgressLine } from '../../kit/output/progress-line.js';
import type { Terminal } from '../../kit/output/terminal.js';

type Access = Pick<ClientOptions, 'token' | 'ca'>;

const PAGE_HEADERS = 2_000;
const PAGE_BYTES = PAGE_HEADERS * HEADER_BYTES;

interface Source extends SourceStart {
  readonly pages: AsyncIterable<Iterable<Uint8Array>> | Iterable<Iterable<Uint8Array>>;
}

/**
 * Checks the headers of nodes and files as they are read, and keeps only the wanted blocks. See `parseHeaderFile` for the
 * file formats.
 * @throws CliError (usage) if a source is neither a node nor a file; ProofError as `trustHeaders` does.
 */
export async function readTrustedHeaders(
  locations: readonly string[],
  wanted: WantedBlocks,
  access: Access,
  terminal: Terminal,
  line: ProgressLine,
): Promise<TrustedHeaders> {
  const sources: Source[] = [];
  for (const location of locations) {
    const isUrl = /^https?:\/\//.test(location) || !pathExists(location);
    sources.push(
      isUrl
        ? await fromNode(location, access, terminal)
        : ((await fromRawFile(location)) ?? (await fromFile(location, terminal.stdin))),
    );
  }
  sources.sort((one, other) => one.from - other.from);
  const trusted = beginTrust(sources, wanted);
  for (const { from, pages } of sources) {
    let height = from;
    for await (const page of pages) {
      for (const header of page) {
        addTrusted(trusted, height++, header);
        if (height % PAGE_HEADERS === 0) line.show(`trusted headers checked up to block ${count(height)}`);
      }
    }
  }
  return trusted;
}

async function fromNode(url: string, access: Access, terminal: Terminal): Promise<Source> {
  if (!/^https?:\/\//.test(url) && !/^([\w.-]+|\[[\da-f:]+\]):\d+\/*$/i.test(url)) {
    throw new CliError(`${printable(hideSecrets(url))} is neither a file nor the address of a node`, EXIT.usage);
  }
  const client = clientOfOther(url, access, terminal);
  const network = await client.call(readNetwork);
  const [genesis] = (await client.call((api) => api.headers({ from: 0, limit: 1 }))).headers;
  const pages = headerPages({ headers: (query) => client.call((api) => api.headers(query)) }, 0);
  return { from: 0, network, first: genesis === undefined ? undefined : Buffer.from(genesis, 'hex'), pages };
}

/** Returns undefined unless the path names a long file of headers as raw bytes, which can be read in pages. */
async function fromRawFile(path: string): Promise<Source | undefined> {
  await using file = isNamedFile(path) ? await open(path).catch(() => undefined) : undefined;
  if (file === undefined) return undefined;
  const { size } = await file.stat();
  if (size <= PAGE_BYTES || size > MAX_PROOF_BYTES || size % HEADER_BYTES !== 0) return undefined;
  const { buffer } = await file.read(Buffer.alloc(PAGE_BYTES), 0, PAGE_BYTES, 0);
  const first = buffer.subarray(0, HEADER_BYTES);
  const parsed = unlessInvalid(() => parseHeaderFile(buffer).headers[0]);
  // The genesis has no previous block, so these bytes are zero. A text file has no such run.
  const isRaw = parsed !== undefined && first.equals(parsed) && first.subarray(4, 36).every((byte) => byte === 0);
  return isRaw ? { from: 0, network: undefined, first, pages: rawPages(path) } : undefined;
}

async function* rawPages(path: string): AsyncGenerator<Uint8Array[]> {
  let bytes = Buffer.alloc(0);
  for await (const chunk of createReadStream(path)) {
    bytes = Buffer.concat([bytes, chunk as Buffer]);
    const page: Uint8Array[] = [];
    for (; bytes.length >= HEADER_BYTES; bytes = bytes.subarray(HEADER_BYTES))
      page.push(bytes.subarray(0, HEADER_BYTES));
    yield page;
  }
}

async function fromFile(path: string, stdin: Readable): Promise<Source> {
  const { rest, packed } = await readPacked(path, stdin, 'the headers');
  try {
    const { from, network, headers } = packed.parse(() => parseHeaderFile(rest));
    const [first] = packed.restore(headers);
    return { from, network, first, pages: [packed.restore(headers)] };
  } catch (error) {
    if (!(error instanceof ProofError)) throw error;
    throw new ProofError(error.check, `${printable(path)}: ${error.message}`);
  }
}
