import { signal, type ReadonlySignal } from '@preact/signals';
import { foldText } from '../../../common/text/pasted.js';
import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { nameAt, type AuthorKey, type AuthorName } from '../../../consensus/proofs/author-names.js';
import { rich, t } from '../../../page/model/format.js';
import { homeUrl } from '../../../page/model/network.js';
import { printable } from '../../../page/model/printable.js';
import { request } from '../../../page/model/rest.js';
import { Author } from '../../../page/ui/author.jsx';

const FRESH_MS = 30_000;

const ownNames = signal<ReadonlyMap<string, readonly AuthorKey[]>>(new Map());
/** The node's names for authors, by fingerprint. */
export const names: ReadonlySignal<ReadonlyMap<string, readonly AuthorKey[]>> = ownNames;
let loading: { readonly sinceMs: number; readonly done: Promise<void> } | undefined;

/** Fetches the names unless they are fresh. Without them, authors appear as fingerprints. */
export function loadNames(): Promise<void> {
  if (loading === undefined || performance.now() - loading.sinceMs > FRESH_MS) {
    loading = { sinceMs: performance.now(), done: fetchNames().catch(() => undefined) };
  }
  return loading.done;
}

async function fetchNames(): Promise<void> {
  const { authors } = await request(homeUrl(), 'GET /authors', {});
  ownNames.value = Map.groupBy(authors, ({ key }) => key);
}

interface Signed {
  readonly author: string | null;
  /** The block time. An entry without one is judged as of now. */
  readonly time?: number | undefined;
}

export function nameOf({ author, time = Date.now() / 1_000 }: Signed): AuthorName | undefined {
  return author === null ? undefined : nameAt(names.value.get(author) ?? [], time);
}

/** @param word as foldText returns it. */
export function isInAnyName(word: string): boolean {
  return [...names.value.values()].flat().some(({ name }) => foldText(name).includes(word));
}

export function Signer({ author, time }: Signed): JSX.Element {
  useEffect(() => void loadNames());
  if (author === null) return <span>{t('history.unsigned')}</span>;
  const named = nameOf({ author, time });
  if (named === undefined) return <Author entry={{ author }} />;
  return (
    <span class="author" title={t('entry.author.title', { author })}>
      {rich('entry.author', { author: <SignerName {...named} /> })}
    </span>
  );
}

export function SignerName({ name, status }: AuthorName): JSX.Element {
  return (
    <>
      <bdi>{printable(name)}</bdi>
      {status !== 'valid' && <b class="error"> ({t(status === 'stolen' ? 'history.stolen' : 'history.outOfDate')})</b>}
    </>
  );
}
