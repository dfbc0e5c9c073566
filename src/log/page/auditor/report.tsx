// Shows the result on verify.html. One document gets a card. Several documents get a summary and a table.
import type { JSX } from 'preact';
import {
  RESULT_NAMES,
  conditionsOf,
  detailsOf,
  listsOf,
  summaryOf,
  titleOf,
} from '../../consensus/proofs/log/audit-report.js';
import { isAllProven, type Audit, type AuditRow } from '../../consensus/proofs/log/audit.js';
import { momentInWords, visible, type Sentence } from '../../consensus/proofs/log/sentence.js';
import type { TlogProven } from '../../consensus/proofs/log/tlog-proof.js';
import { ASK_MEMBERS, datesOf, findingsOf } from '../../consensus/proofs/log/conclusion.js';

/** `open` means that the proof is valid, but the auditor has not entered the fingerprint of the member list. */
type Tone = 'good' | 'open' | 'weak' | 'bad';

export const MARKS: Readonly<Record<Tone, string>> = { good: '✓ ', open: '', weak: '⚠ ', bad: '✗ ' };

export function Name({ text, maxChars }: { text: string; maxChars?: number | undefined }): JSX.Element {
  return <bdi class="name">{visible(text, maxChars)}</bdi>;
}

export function Words({ sentences }: { sentences: readonly Sentence[] }): JSX.Element {
  const parts = sentences.flatMap((sentence, at) => (at === 0 ? sentence : [' ', ...sentence]));
  return (
    <>
      {parts.map((part, at) =>
        typeof part === 'string' ? part : <Name key={at} text={part.name} maxChars={part.maxChars} />,
      )}
    </>
  );
}

export function Condition({ sentences }: { sentences: readonly Sentence[] }): JSX.Element {
  return (
    <p class="condition">
      <b>
        <Words sentences={sentences} />
      </b>{' '}
      {ASK_MEMBERS} Then enter it above.
    </p>
  );
}

export function Ignored({ files }: { files: Audit['ignored'] }): JSX.Element {
  return (
    <>
      {files.length > 0 && <h3>Ignored files</h3>}
      <ul>
        {files.map(({ path, reason }) => (
          <li key={path}>
            <Name text={path} /> <small>{reason}</small>
          </li>
        ))}
      </ul>
    </>
  );
}

export function toneOf(result: AuditRow['result'], isPinned: boolean): Tone {
  if (result === 'proven') return isPinned ? 'good' : 'open';
  return result === 'warning' ? 'weak' : 'bad';
}

function toneOfRow(row: AuditRow): Tone {
  return toneOf(row.result, 'proven' in row && row.proven.isPinned);
}

export function Report({ audit }: { audit: Audit }): JSX.Element {
  const { rows, ignored } = audit;
  const tones = new Set(rows.map(toneOfRow));
  const tone = isAllProven(audit) ? ((['weak', 'open'] as const).find((one) => tones.has(one)) ?? 'good') : 'bad';
  const only = rows.length === 1 ? rows[0] : undefined;
  const conditions = conditionsOf(audit);
  return (
    <>
      <section class={tone} role="status">
        {conditions.length > 0 && <Condition sentences={conditions} />}
        {only === undefined ? <h2>{MARKS[tone] + summaryOf(audit)}</h2> : <Conclusion row={only} mark={MARKS[tone]} />}
      </section>
      {only === undefined && <Table rows={rows} />}
      <Ignored files={ignored} />
      {listsOf(audit).map((proven) => (
        <Members key={proven.fingerprint} proven={proven} showsTimes={only !== undefined} />
      ))}
    </>
  );
}

function Conclusion({ row, mark }: { row: AuditRow; mark: string }): JSX.Element {
  const [heading, ...rest]: Sentence[] =
    'proven' in row
      ? [...row.warnings, ...findingsOf(row.proven, row.document)]
      : [['Not proven: ', { name: (row.document ?? row.proof)! }], ...detailsOf(row)];
  return (
    <>
      <h2>
        {mark}
        <Words sentences={[heading!]} />
      </h2>
      <p>
        <Words sentences={rest} />
      </p>
    </>
  );
}

function Table({ rows }: { rows: readonly AuditRow[] }): JSX.Element {
  // Problems come first, so that nobody has to look for them among fifty rows.
  const sorted = (['bad', 'weak', 'open', 'good'] as const).flatMap((tone) =>
    rows.filter((row) => toneOfRow(row) === tone),
  );
  return (
    <table>
      <thead>
        <tr>
          <th>Result</th>
          <th>Document and proof</th>
          <th>Details</th>
        </tr>
      </thead>
      <tbody>
        {sorted.map((row) => (
          <tr key={`${row.document}/${row.proof}`} class={toneOfRow(row)}>
            <td>{MARKS[toneOfRow(row)] + (toneOfRow(row) === 'open' ? 'if confirmed' : RESULT_NAMES[row.result])}</td>
            <td>
              {(row.document !== undefined || 'proven' in row) && <Words sentences={[titleOf(row)]} />}
              <small>{row.proof !== undefined && <Name text={row.proof} />}</small>
            </td>
            <td>
              <Words sentences={detailsOf(row)} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Members({ proven, showsTimes }: { proven: TlogProven; showsTimes: boolean }): JSX.Element {
  const noteOf = (key: string): string | false => {
    const time = showsTimes ? proven.signed.find((signer) => signer.key === key)?.timeSeconds : undefined;
    return time !== undefined && `signed on ${momentInWords(time)}`;
  };
  return (
    <>
      <h3>
        The member list of network <Name text={proven.network.name} />
      </h3>
      <ListedKeys list={proven} noteOf={noteOf} />
    </>
  );
}

interface ListedKeysProps {
  readonly list: Pick<TlogProven, 'fingerprint' | 'isPinned' | 'listed'>;
  readonly noteOf: (key: string) => string | false;
}

export function ListedKeys({ list, noteOf }: ListedKeysProps): JSX.Element {
  return (
    <>
      <p>
        {list.isPinned ? 'It has the fingerprint that you entered:' : 'Its fingerprint is not confirmed yet:'}
        <code>{list.fingerprint}</code>
      </p>
      <ul>
        {list.listed.map((line, at) => (
          <li key={at}>
            <Name text={line.name} />{' '}
            <small>{[noteOf(line.key), line.isStolen && 'stolen', datesOf(line)].filter(Boolean).join('; ')}</small>
            <code>{line.key}</code>
          </li>
        ))}
      </ul>
    </>
  );
}
