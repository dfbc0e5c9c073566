import { useState } from 'preact/hooks';
import type { ComponentChildren, JSX } from 'preact';
import { getBytes, reasonOf } from '../model/rest.js';
import { readTokens } from '../model/tokens.js';

/** Browsers do not report when they have read a file's object URL, and may first ask where to save the file. */
const KEEP_FILE_MS = 60_000;

interface DownloadLinkProps {
  readonly href: string;
  readonly download: string;
  readonly class?: string;
  readonly children: ComponentChildren;
}

/** A link to a file of a node. A browser sends no token with a link, so the page fetches the file if one is needed. */
export function DownloadLink({ children, ...link }: DownloadLinkProps): JSX.Element {
  const [error, setError] = useState('');
  const onClick = (event: Event): void => {
    if (readTokens.of(link.href) === undefined) return;
    event.preventDefault();
    setError('');
    getBytes(link.href)
      .then((bytes) => saveFile(link.download, [bytes as Uint8Array<ArrayBuffer>]))
      .catch((failure: unknown) => setError(reasonOf(failure)));
  };
  return (
    <>
      <a {...link} onClick={onClick}>
        {children}
      </a>
      {error !== '' && (
        <span class="error" role="alert">
          {error}
        </span>
      )}
    </>
  );
}

export function saveFile(download: string, parts: BlobPart[]): void {
  const href = URL.createObjectURL(new Blob(parts, { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download }).click();
  setTimeout(() => URL.revokeObjectURL(href), KEEP_FILE_MS);
}
