// Shows the result of checking a history on verify.html: the conclusion, the records and the member list.
import type { JSX } from 'preact';
import type { HistoryState } from '../../consensus/proofs/history/among-documents.js';
import { HISTORY_FILE } from '../../consensus/proofs/history/folder.js';
import type { HistoryProven } from '../../consensus/proofs/history/history-proof.js';
import { historySentencesOf } from '../../consensus/proofs/history/conclusion.js';
import { say, textOf, visible, type Sentence } from '../../consensus/proofs/log/sentence.js';
import { conditionOf } from '../../consensus/proofs/log/conclusion.js';
import type { HistoryResult } from './check-histories.js';
import { RecordList } from './record-list.js';
import { Condition, ListedKeys, MARKS, Words, toneOf } from './report.js';

export function HistoryReport({ result }: { result: HistoryResult }): JSX.Element {
  if (result.kind !== 'proven') {
    return (
      <section class={result.kind === 'failed' ? 'bad' : 'open'} role="status">
        <h2>
          {result.kind === 'failed' && MARKS.bad}
          <Words sentences={[notProven(result)]} />
        </h2>
        <p>{problemOf(result)}</p>
      </section>
    );
  }
  const { proven, folder } = result;
  const { warnings, findings, limits } = result.verdict;
  const [heading, ...rest] = [...warnings, ...findings];
  const tone = toneOf(result.verdict.result, proven.isPinned);
  return (
    <>
      <section class={tone} role="status">
        {!proven.isPinned && <Condition sentences={[conditionOf(proven.fingerprint)]} />}
        <h2>
          {MARKS[tone]}
          <Words sentences={heading === undefined ? [] : [heading]} />
        </h2>
        <p>
          <Words sentences={rest} />
        </p>
        <p>
          <Words sentences={limits} />
        </p>
      </section>
      {proven.count > 0 && (
        <RecordList key={proven.sha256} proven={proven} texts={result.texts} path={pathOf(folder, proven)} />
      )}
      <h3>The member list</h3>
      <ListedKeys list={proven} noteOf={(key) => proven.signed.some((signer) => signer.key === key) && 'signed'} />
    </>
  );
}

export function historyReportLines(result: HistoryResult): string[] {
  if (result.kind !== 'proven') return [textOf(notProven(result)), problemOf(result), ''];
  const file = say`${{ name: pathOf(result.folder, result.proven) }}${result.proven.parts > 1 ? ', joined in order,' : ''} has the SHA-256 ${result.proven.sha256}.`;
  const list = say`The member list has the fingerprint ${result.proven.fingerprint}.`;
  return [...[...historySentencesOf(result.proven, result.verdict), file, list].map(textOf), ''];
}

function pathOf(folder: string, { parts }: HistoryProven): string {
  return `${folder}${parts > 1 ? 'part-*.' : ''}${HISTORY_FILE}`;
}

function notProven({ folder }: HistoryResult): Sentence {
  return folder === '' ? say`Not proven: the history` : say`Not proven: the history in ${{ name: folder }}`;
}

function problemOf(result: Exclude<HistoryResult, { kind: 'proven' }>): string {
  if (result.kind === 'incomplete') return `Now add ${result.missing}.`;
  return `The check "${result.error.check}" failed: ${visible(result.error.message, Infinity)}.`;
}

export function stateOf(result: HistoryResult): HistoryState {
  return result.kind === 'proven' ? result.verdict.result : 'failed';
}
