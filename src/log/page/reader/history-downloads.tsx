import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { utcTime } from '../../client/history/history-csv.js';
import { BOUNDS } from '../history/period.js';
import type { Selection } from '../history/read-newest.js';
import { t } from '../../../page/model/format.js';
import { printable } from '../../../page/model/printable.js';
import { reasonOf } from '../../../page/model/rest.js';
import { saveFile } from '../../../page/ui/download-link.jsx';

type Step =
  | { readonly name: 'idle' | 'warning' }
  | { readonly name: 'busy' | 'saved' | 'failed'; readonly text: string };

const MAX_NAME_CHARS = 60;

export function HistoryDownloads({ selection }: { readonly selection: Selection }): JSX.Element {
  const [step, setStep] = useState<Step>({ name: 'idle' });
  const closed = useRef(new AbortController());
  useEffect(() => () => closed.current.abort(), []);
  const run = async (save: typeof saveCsv, text: string): Promise<void> => {
    setStep({ name: 'busy', text });
    try {
      setStep({ name: 'saved', text: await save(selection, closed.current.signal) });
    } catch (error) {
      setStep({ name: 'failed', text: printable(reasonOf(error)) });
    }
  };
  const isBusy = step.name === 'busy';
  return (
    <div class="history-downloads">
      <p class="row">
        <button
          type="button"
          class="primary"
          disabled={isBusy}
          aria-expanded={step.name === 'warning'}
          onClick={() => setStep({ name: 'warning' })}
        >
          {t('log.proof.get')}
        </button>
        <button type="button" disabled={isBusy} onClick={() => void run(saveCsv, t('log.csv.busy'))}>
          {t('log.csv.get')}
        </button>
      </p>
      {step.name === 'warning' && (
        <div class="public-warning">
          <p role="alert">
            {t('log.proof.warning')} {(selection.since ?? selection.until) !== undefined && t('log.proof.period')}
          </p>
          <p class="row">
            <button type="button" class="primary" onClick={() => void run(saveProof, t('log.proof.busy'))}>
              {t('log.proof.ask')}
            </button>
            <button type="button" onClick={() => setStep({ name: 'idle' })}>
              {t('ui.cancel')}
            </button>
          </p>
        </div>
      )}
      <p role="status" class={step.name === 'failed' ? 'error' : ''}>
        {'text' in step && step.text}
      </p>
    </div>
  );
}

/** @returns what to tell the user. */
async function saveCsv(selection: Selection, signal: AbortSignal): Promise<string> {
  const { csvOf } = await import('./history-files.js');
  const file = `history-${fileNameOf(selection)}.csv`;
  saveFile(file, await csvOf(selection, signal));
  return t('log.csv.saved', { file });
}

async function saveProof(selection: Selection, signal: AbortSignal): Promise<string> {
  const { proofOf } = await import('./history-files.js');
  const { zip, signers, dissenters } = await proofOf(selection, signal);
  const file = `proof-${fileNameOf(selection)}.zip`;
  saveFile(file, zip);
  const saved = t('log.proof.saved', { file, who: [...signers].map(printable) });
  const who = [...dissenters].map(printable);
  return who.length === 0 ? saved : `${t('log.proof.dissent', { who })} ${saved}`;
}

function fileNameOf({ key = '', ...period }: Selection): string {
  const bounds = BOUNDS.flatMap((bound) => {
    const seconds = period[bound];
    return seconds === undefined ? [] : `${bound}-${utcTime(seconds).replace(' ', 'T').replaceAll(/[-:]/g, '')}Z`;
  });
  return [key.slice(0, MAX_NAME_CHARS).replaceAll(/[^\p{L}\p{N}]+/gu, '-'), ...bounds].join('-');
}
