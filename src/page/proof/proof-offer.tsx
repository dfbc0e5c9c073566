import { useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { finalBlock } from '../model/network.js';
import { states } from '../model/node-states.js';
import { rich, t } from '../model/format.js';
import { request as askNode, getBytes, MinichainError, reasonOf, send } from '../model/rest.js';
import { hrefOf } from '../model/route.js';
import { BacklogNote } from '../ui/backlog-note.jsx';
import { useAnswer } from '../ui/use-answer.js';
import { TlogOffer } from '../../log/page/proof/tlog-offer.jsx';
import { DownloadLink } from '../ui/download-link.jsx';
import type { Wording } from './wording.js';

interface ProofOfferProps {
  /** The URL of the node that makes the proofs. */
  readonly source: string;
  readonly id: string;
  readonly block: string | undefined;
  readonly isPending: boolean;
  readonly wording: Wording;
  readonly onCheck: (url: string) => void;
}

type Answer = { readonly kind: 'given' } | { readonly kind: 'refused'; readonly code: string; readonly detail: string };

const HEADER_JSON_BYTES = 163;

/** Offers an entry's proofs for download. If there is no proof yet, explains how to get one. */
export function ProofOffer({ source, id, block, isPending, wording, onCheck }: ProofOfferProps): JSX.Element {
  const { tip, status } = states.value.get(source) ?? {};
  const of = block === undefined ? '' : `&block=${block}`;
  const url = `${source}/transactions/${encodeURIComponent(id)}/proof`;
  // Find out whether a proof exists by requesting it in the merkleblock format, which is small regardless of the
  // chain's length.
  const { value, error } = useAnswer<Answer>(
    `${source} ${id} ${block} ${isPending} ${block === undefined ? '' : tip?.hash}`,
    () => (isPending ? Promise.resolve(PENDING) : probe(`${url}?format=merkleblock${of}`)),
  );
  const anchored = `${url}?format=ots&anchor=bitcoin${of}`;
  const { value: isInBitcoin = false } = useAnswer(`${source} ${id} ${block} ${isPending} ${tip?.hash}`, () =>
    isPending ? Promise.resolve(false) : isAnchored(source, anchored),
  );
  if (error !== undefined) return <p class="notice">{error}</p>;
  if (value === undefined) return <p class="notice">{t('proof.asking')}</p>;
  if (value.kind === 'refused') return <Refused source={source} id={id} answer={value} wording={wording} />;
  const name = (ending: string): string => `${id}.${status?.network ?? 'minichain'}.${ending}`;
  const hasMembers = finalBlock.value !== undefined;
  const [json, tlog] = [`${url}?format=json${of}`, `${url}?format=tlog${of}`];
  const workProofs = (
    <>
      <p>{wording(hasMembers ? 'proof.offer.others' : 'proof.offer')}</p>
      <ul class="forms">
        <Form href={json} name={name('proof.json')} title="JSON">
          {rich('proof.offer.json', { size: sizeOf(tip?.height ?? 0), command: <code>minichain&nbsp;verify</code> })}
        </Form>
        <Form href={`${url}?format=ots${of}`} name={name('ots')} title="OpenTimestamps">
          {wording('proof.offer.ots')}
        </Form>
        <Form href={`${url}?format=merkleblock${of}`} name={name('merkleblock')} title="merkleblock">
          {t('proof.offer.merkleblock')}
        </Form>
        {isInBitcoin && (
          <Form href={anchored} name={`${id}.bitcoin.ots`} title="Bitcoin">
            {rich(wording === t ? 'proof.offer.bitcoin' : 'money.proof.offer.bitcoin', {
              command: <code>ots&nbsp;verify</code>,
            })}
          </Form>
        )}
      </ul>
      <p class="row">
        <button type="button" class={hasMembers ? '' : 'primary'} onClick={() => onCheck(json)}>
          {t('proof.checkHere')}
        </button>
      </p>
    </>
  );
  if (!hasMembers) return workProofs;
  return (
    <>
      <TlogOffer url={tlog} fileName={`${id}.tlog-proof`} onCheck={() => onCheck(tlog)} />
      <details>
        <summary>{t('proof.offer.more')}</summary>
        {workProofs}
      </details>
    </>
  );
}

const PENDING: Answer = { kind: 'refused', code: 'entry-pending', detail: '' };

async function probe(url: string): Promise<Answer> {
  try {
    await getBytes(url);
    return { kind: 'given' };
  } catch (error) {
    if (!(error instanceof MinichainError) || error.status === undefined) throw error;
    return { kind: 'refused', code: error.code, detail: error.detail };
  }
}

function sizeOf(headers: number): string {
  const kilobytes = Math.ceil((1_500 + headers * HEADER_JSON_BYTES) / 1_000);
  return kilobytes < 1_000
    ? t('proof.offer.kB', { n: kilobytes })
    : t('proof.offer.MB', { n: Math.round(kilobytes / 1_000) });
}

/**
 * Reports whether one of the node's Bitcoin anchors covers the entry. It fetches the list of anchors first, because
 * most nodes have none and the proof request would then fail.
 */
async function isAnchored(source: string, url: string): Promise<boolean> {
  const { anchors } = await askNode(source, 'GET /anchors', {});
  return anchors.length > 0 && (await probe(url)).kind === 'given';
}

interface FormProps {
  readonly href: string;
  readonly name: string;
  readonly title: string;
  readonly children: preact.ComponentChildren;
}

function Form({ href, name, title, children }: FormProps): JSX.Element {
  return (
    <li>
      <DownloadLink class="button" href={href} download={name}>
        {title}
      </DownloadLink>
      <span class="faint">{children}</span>
    </li>
  );
}

function Refused({
  source,
  id,
  answer: { code, detail },
  wording,
}: {
  readonly source: string;
  readonly id: string;
  readonly answer: Extract<Answer, { kind: 'refused' }>;
  readonly wording: Wording;
}): JSX.Element {
  switch (code) {
    case 'entry-pending':
      if (finalBlock.value === undefined) return <Pending source={source} wording={wording} />;
      return (
        <>
          <p>{t('proof.tlog.unsigned')}</p>
          <BacklogNote />
        </>
      );
    case 'block-undone':
      return (
        <>
          <p>
            <b>{t('proof.undone')}</b> {t('proof.undone.why')}{' '}
            <a href={hrefOf({ name: 'entry', id })}>{wording('proof.undone.where')}</a>
          </p>
          <p class="faint reason">{rich('proof.nodeSays', { detail: <span lang="en">{detail}</span> })}</p>
        </>
      );
    default:
      return <p class="error">{reasonOf(new MinichainError({ code, detail }))}</p>;
  }
}

function Pending({ source, wording }: Pick<ProofOfferProps, 'source' | 'wording'>): JSX.Element {
  const [error, setError] = useState('');
  const mine = async (): Promise<void> => {
    setError('');
    await send(source, 'POST /mine', { body: { blocks: 1 } }).catch((refusal: unknown) => setError(reasonOf(refusal)));
  };
  return (
    <>
      <p>
        <b>{t('proof.pending')}</b> {wording('proof.pending.why')}
      </p>
      <p class="row">
        <button type="button" onClick={() => void mine()}>
          {t('proof.mine', { who: states.value.get(source)?.nodeId ?? t('proof.thisNode') })}
        </button>
      </p>
      {error !== '' && (
        <p class="error" role="alert">
          {error}
        </p>
      )}
    </>
  );
}
