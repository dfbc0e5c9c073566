// The part of a result that --names adds.
import type { Hash } from '../../../consensus/codec.js';
import { AuthorNames, authorLabel, type AuthorName } from '../../../consensus/proofs/author-names.js';
import { textOf, type Sentence } from '../../../log/consensus/proofs/log/sentence.js';
import type { TlogProven } from '../../../log/consensus/proofs/log/tlog-proof.js';
import { count } from '../output/format.js';
import type { VerifyOptions } from './options.js';

type Naming = AuthorName | { readonly name: null; readonly status: 'unlisted' | 'unsigned' | 'stolen' };
export type Author = Naming & { readonly key: string | null; readonly entries: number };

interface Origin {
  readonly network: { readonly genesis: Hash };
  /** From the member list. The names file cannot clear these keys. */
  readonly stolenKeys: readonly string[];
}

/** Counts the entries of each key and status, on top of `earlier`. Returns undefined without --names. */
export function authorsOf(
  entries: readonly { readonly author: string | null; readonly time: number }[],
  { network, stolenKeys }: Origin,
  options: VerifyOptions,
  earlier: readonly Author[] = [],
): Author[] | undefined {
  if (options.names === undefined) return undefined;
  const names = new AuthorNames(options.names, network.genesis);
  const authors = new Map(earlier.map((author) => [JSON.stringify({ ...author, entries: undefined }), author]));
  for (const { author: key, time } of entries) {
    const listed: Naming =
      key === null
        ? { name: null, status: 'unsigned' }
        : (names.nameOf(key, time) ?? { name: null, status: 'unlisted' });
    const naming: Naming = key !== null && stolenKeys.includes(key) ? { ...listed, status: 'stolen' } : listed;
    const id = JSON.stringify({ key, ...naming });
    authors.set(id, { key, ...naming, entries: (authors.get(id)?.entries ?? 0) + 1 });
  }
  return [...authors.values()];
}

export function authorsOfTlog(proof: TlogProven, options: VerifyOptions): Author[] | undefined {
  return authorsOf([{ author: proof.author ?? null, time: proof.timeSeconds }], proof, options);
}

export function showAuthors(authors: readonly Author[] = [], subject?: Sentence): string {
  if (authors.length === 0) return '';
  const about = subject === undefined ? '' : ` of ${textOf(subject)}`;
  return `\nAuthors${about}, according to --names:\n${authors.map(lineOf).join('')}`;
}

function lineOf(author: Author): string {
  const label =
    author.name === null ? `(${author.status})` : authorLabel({ ...author, name: textOf([{ name: author.name }]) });
  const entries = author.entries > 1 ? `, ${count(author.entries)} entries` : '';
  return `  ${author.key === null ? '' : `${author.key}  `}${label}${entries}\n`;
}
