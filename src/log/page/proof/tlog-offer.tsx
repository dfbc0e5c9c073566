import { useEffect, useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { t } from '../../../page/model/format.js';
import { getBytes, MinichainError } from '../../../page/model/rest.js';
import { useAnswer } from '../../../page/ui/use-answer.js';
import { DownloadLink } from '../../../page/ui/download-link.jsx';

/**
 * How often to ask whether the members have signed the block. They sign shortly after it becomes final, but no event
 * announces their signatures.
 */
const POLL_MS = 2_000;

interface TlogOfferProps {
  readonly url: string;
  readonly fileName: string;
  readonly onCheck: () => void;
}

/** Offers the .tlog-proof of an entry as soon as the members have signed its block. */
export function TlogOffer({ url, fileName, onCheck }: TlogOfferProps): JSX.Element {
  const [attempt, setAttempt] = useState(0);
  const { value, error } = useAnswer(`${url} ${attempt}`, async () => ({ isSigned: await isSigned(url) }));
  useEffect(() => {
    if (value?.isSigned !== false) return undefined;
    const timer = setTimeout(() => setAttempt((last) => last + 1), POLL_MS);
    return () => clearTimeout(timer);
  }, [value]);
  if (error !== undefined) return <p class="error">{error}</p>;
  if (value?.isSigned !== true) return <p>{t(value === undefined ? 'proof.asking' : 'proof.tlog.unsigned')}</p>;
  return (
    <>
      <p>{t('proof.tlog.offer')}</p>
      <p class="row tlog-offer">
        <DownloadLink class="button primary" href={url} download={fileName}>
          {t('proof.tlog.download')}
        </DownloadLink>
        <button type="button" onClick={onCheck}>
          {t('proof.tlog.check')}
        </button>
      </p>
    </>
  );
}

async function isSigned(url: string): Promise<boolean> {
  try {
    await getBytes(url);
    return true;
  } catch (error) {
    if (error instanceof MinichainError && error.code === 'block-unsigned') return false;
    throw error;
  }
}
