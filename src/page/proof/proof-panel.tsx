import { useSignalEffect } from '@preact/signals';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { JSX } from 'preact';
import './proof.css';
import { loadTexts } from '../language/language.jsx';
import { rich, t } from '../model/format.js';
import { finalBlock, homeUrl } from '../model/network.js';
import { states } from '../model/node-states.js';
import { excerpt } from '../model/printable.js';
import { getBytes, reasonOf, request } from '../model/rest.js';
import { Panel } from '../ui/panel.jsx';
import { useAnswer } from '../ui/use-answer.js';
import { checkProof, MAX_PROOF_BYTES, type Subject } from './check-proof.js';
import { droppedFile, forgetDroppedFile } from './dropped-file.js';
import { DropZone, FilePicker } from './file-check.jsx';
import { readTransaction } from './proof-bytes.js';
import { ProofOffer } from './proof-offer.jsx';
import { TlogCard } from '../../log/page/proof/tlog-card.jsx';
import { ConclusionCard } from './conclusion-card.jsx';
import { Workshop } from './workshop.jsx';
import { aboutPayment, type Wording } from './wording.js';

export interface ProofPanelProps {
  /** The entry id. If omitted, the panel only checks files. */
  readonly id?: string;
  readonly block?: string;
  readonly isPending?: boolean;
  /** The URL of the node that makes the proof. The default is the home node. */
  readonly source?: string;
}

interface Checked {
  readonly subject: Subject;
  readonly name: string;
  /** The URL of the node that made the proof. Undefined for a file. */
  readonly from: string | undefined;
  /** Sequence number of this check within the panel. */
  readonly number: number;
}

/** Lets the user download, check and tamper with an entry's proof. It also checks proof files from other sources. */
export function ProofPanel({ id, block, isPending = false, source = homeUrl() }: ProofPanelProps): JSX.Element {
  const [checked, setChecked] = useState<Checked | undefined>();
  const [state, setState] = useState<'idle' | 'busy' | { readonly error: string }>('idle');
  const made = useRef(0);
  const running = useRef(new AbortController());
  useEffect(() => () => running.current.abort(), []);
  const { value: wording = t } = useAnswer(id ?? '', () => wordingOf(source, id));
  const path = `transactions/${encodeURIComponent(id ?? '')}/proof`;
  const form = finalBlock.value === undefined ? 'json' : 'tlog';
  const url = `${source}/${path}?format=${form}${block === undefined ? '' : `&block=${block}`}`;

  const check = async (name: string, from: string | undefined, read: () => Promise<Uint8Array>): Promise<void> => {
    setState('busy');
    running.current.abort();
    const { signal } = (running.current = new AbortController());
    try {
      const bytes = await read();
      signal.throwIfAborted();
      const subject = await checkProof(bytes, signal);
      if (provesPayment(subject)) await loadTexts('money');
      signal.throwIfAborted();
      made.current += 1;
      setChecked({ subject, name, from, number: made.current });
      setState('idle');
    } catch (error) {
      if (signal.aborted) return;
      setChecked(undefined);
      setState({ error: `${name === '' ? '' : `${name}: `}${reasonOf(error)}` });
    }
  };
  const onFile = (file: File): void => {
    void check(file.name, undefined, async () => {
      if (file.size > MAX_PROOF_BYTES) {
        throw new Error(t('proof.tooLarge', { size: file.size, most: MAX_PROOF_BYTES }));
      }
      return new Uint8Array(await file.arrayBuffer());
    });
  };

  useSignalEffect(() => {
    const file = droppedFile.value;
    if (file === undefined) return;
    forgetDroppedFile();
    onFile(file);
  });

  return (
    <Panel
      title={t(id === undefined ? 'proof.check' : 'proof.title')}
      url={id === undefined ? `${homeUrl()}/network` : url}
      class="wide proof"
      aside={source !== homeUrl() && <span class="faint">{t('entry.seenBy', { node: nodeIdAt(source) })}</span>}
    >
      <DropZone onFile={onFile}>
        {id !== undefined && (
          <ProofOffer
            source={source}
            id={id}
            block={block}
            isPending={isPending}
            wording={wording}
            onCheck={(offered) => void check('', source, () => getBytes(offered))}
          />
        )}
        <FilePicker onFile={onFile} />
        {state === 'busy' && <p role="status">{t('proof.busy')}</p>}
        {typeof state === 'object' && (
          <p class="error" role="alert">
            {excerpt(state.error, 400)}
          </p>
        )}
        {checked !== undefined && <Outcome key={checked.number} checked={checked} />}
      </DropZone>
    </Panel>
  );
}

/** The address of a proof does not say whether it is that of a payment. */
async function wordingOf(source: string, id: string | undefined): Promise<Wording> {
  if (id === undefined) return t;
  const { kind } = await request(source, 'GET /transactions/:id', { params: { id } });
  if (kind !== 'payment') return t;
  await loadTexts('money');
  return aboutPayment;
}

function provesPayment(subject: Subject): boolean {
  if ('signed' in subject || subject.proof === undefined) return false;
  return readTransaction(subject.proof.transaction)?.kind === 'payment';
}

function nodeIdAt(url: string): string {
  return states.peek().get(url)?.nodeId ?? t('proof.thisNode');
}

function Outcome({ checked: { subject, name, from } }: { readonly checked: Checked }): JSX.Element {
  const isFromNode = from !== undefined;
  return (
    <section class="outcome" aria-label={t('proof.outcome')}>
      <p class="faint">
        {isFromNode && !('signed' in subject)
          ? t('proof.checked.node', { who: nodeIdAt(from) })
          : rich(`proof.checked.${subject.form}`, {
              name: isFromNode ? '.tlog-proof' : <bdi class="user-text">{excerpt(name, 60)}</bdi>,
            })}
      </p>
      {'signed' in subject ? (
        <TlogCard result={subject.signed} />
      ) : subject.proof === undefined ? (
        <ConclusionCard conclusion={subject.conclusion} changes="" />
      ) : (
        <Workshop before={subject.proof} first={subject.conclusion} mayRewrite={from === homeUrl()} />
      )}
    </section>
  );
}
