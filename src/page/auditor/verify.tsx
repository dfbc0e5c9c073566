// verify.html: an auditor drops a document, its proof and the list of members. No node and no network are needed.
import '../../consensus/browser/buffer.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { render, type JSX } from 'preact';
import { decodeSignerText, readSigners } from '../../consensus/proofs/allowed-signers.js';
import { stampedDigest } from '../../consensus/proofs/ots-proof.js';
import { ProofError } from '../../consensus/proofs/proof-error.js';
import { isTlogProof } from '../../consensus/proofs/proof-form.js';
import { checkTlogProof } from '../../consensus/proofs/tlog-proof.js';
import { ASK_FINGERPRINT, ASK_MEMBERS, describeTlogProof, momentInWords } from '../../consensus/proofs/words.js';
import { printable } from '../model/printable.js';

/** No proof and no list is longer. A document is read in pieces of this size. */
const PIECE_BYTES = 4 * 1024 * 1024;
const WANTED = { Document: 'such as contract.pdf', Proof: 'ends in .tlog-proof', Members: 'members.txt' };
/** The start of an export, or a line with a key after any comments. */
const LIST_START = /^(?:#\| minichain members:|(?:#.*\n|\s)*(?:"[^"\n]+"|\S+)\s+(?:\S+"\s+)?ssh-ed25519\s)/;
const given = new Map<string, { readonly name: string; readonly bytes: Buffer; readonly sha256: Buffer }>();
let reading = Promise.resolve();

/** Tells the three files apart by what is in them. */
async function read(file: File): Promise<void> {
  const piece = async (at: number): Promise<Buffer> =>
    Buffer.from(await file.slice(at, at + PIECE_BYTES).arrayBuffer());
  const bytes = await piece(0);
  const hash = sha256.create().update(bytes);
  for (let at = PIECE_BYTES; at < file.size; at += PIECE_BYTES) hash.update(await piece(at));
  const isList = file.name === 'members.txt' || LIST_START.test(decodeSignerText(bytes.subarray(0, 4096)));
  const kind = file.name.endsWith('.tlog-proof') || isTlogProof(bytes) ? 'Proof' : isList ? 'Members' : 'Document';
  given.set(kind, { name: printable(file.name), bytes, sha256: Buffer.from(hash.digest()) });
}

function take(files: readonly File[]): void {
  reading = reading.then(async () => {
    try {
      show(<p>Reading…</p>);
      for (const file of files) await read(file);
      show(verdict());
    } catch (error) {
      const why = error instanceof ProofError ? `The check “${error.check}” failed` : 'A file cannot be read';
      show(
        <section class="bad">
          <h2>
            ✗ Not proven{(error as ProofError).check === 'data' && ': this is another document, or it was changed'}
          </h2>
          <p>{printable(`${why}: ${(error as Error).message}`)}</p>
        </section>,
      );
    }
  });
}

/** @throws ProofError */
function verdict(): JSX.Element {
  const [data, file, list] = Object.keys(WANTED).map((kind) => given.get(kind));
  if (!file || !list) return <p>Now add {file ? 'the list of members' : 'the proof'}.</p>;
  const lines = readSigners(list.bytes);
  const proof = checkTlogProof(file.bytes, { members: list.bytes, data });
  if (data === undefined && stampedDigest(proof.entry)) return <p>Now add the document.</p>;
  const [first, ...rest] = describeTlogProof(proof, data?.name).map((sentence) => printable(sentence));
  const isWeak = proof.grade === 'weak';
  return (
    <section class={isWeak ? 'weak' : undefined}>
      <h2>
        {isWeak ? '⚠' : '✓'} {first}
      </h2>
      <p>{rest.join(' ')}</p>
      <h3>The members of network {proof.network.name}, and their keys</h3>
      <p>
        {ASK_MEMBERS} {ASK_FINGERPRINT}
        <code>{proof.fingerprint}</code>
      </p>
      <ul>
        {lines.map(({ names, fingerprint, validBefore }) => {
          const time = proof.signed.find(({ key }) => key === fingerprint)?.timeSeconds;
          return (
            <li key={fingerprint}>
              <b>{printable(names[0]!)}</b>{' '}
              <small>
                {time ? `signed on ${momentInWords(time)}` : 'no signature'}
                {validBefore !== Infinity && ', retired key'}
              </small>
              <code>{fingerprint}</code>
            </li>
          );
        })}
      </ul>
    </section>
  );
}

function show(outcome?: JSX.Element): void {
  const choose = ({ currentTarget: input }: { currentTarget: HTMLInputElement }): void => {
    take([...input.files!]);
    // The same file can be chosen again after it was changed.
    input.value = '';
  };
  render(
    <>
      <div class="drop">
        <ul>
          {Object.entries(WANTED).map(([kind, hint]) => (
            <li key={kind}>
              <b>{kind}</b> {given.get(kind)?.name ?? <small>missing: {hint}</small>}
            </li>
          ))}
        </ul>
        <input type="file" multiple aria-label="Choose the files" onChange={choose} />
      </div>
      <div role="status">{outcome}</div>
    </>,
    document.getElementById('check')!,
  );
}

// The newest function that the check needs. Without it the sentence for old browsers stays.
if ('toSorted' in Array.prototype) {
  document.getElementById('old')!.remove();
  addEventListener('dragover', (event) => event.preventDefault());
  addEventListener('drop', (event) => {
    event.preventDefault();
    take([...event.dataTransfer!.files]);
  });
  show();
}
