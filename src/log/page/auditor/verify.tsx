// The script of verify.html, where an auditor drags in documents, their proofs and the member list to check them. No
// node and no network are needed.
import { render, type JSX } from 'preact';
import { taskQueue } from '../../../common/task-queue.js';
import { hasRecords } from '../../common/records/disclosure.js';
import { readFingerprint } from '../../consensus/membership/export.js';
import { readSignerFile } from '../../../consensus/proofs/allowed-signers.js';
import { overallResultOf } from '../../consensus/proofs/history/among-documents.js';
import { statementBeside } from '../../consensus/proofs/history/folder.js';
import { reportOf } from '../../consensus/proofs/log/audit-report.js';
import { auditPair, type Audit, type AuditRow } from '../../consensus/proofs/log/audit.js';
import { isStrayProof, type GivenFile, type IgnoredFile, type Pair } from '../../consensus/proofs/log/pair-files.js';
import { momentInWords, visible } from '../../consensus/proofs/log/sentence.js';
import { unlessInvalid } from '../../../consensus/proofs/proof-error.js';
import { WeakProofError } from '../../consensus/proofs/verdict.js';
import { checkHistories, withVerdict, type HistoryResult } from './check-histories.js';
import { headOf, looksLikeDisclosure, mayHideRecordsIn, withDisclosures } from './disclosures.js';
import { HistoryReport, historyReportLines, stateOf } from './history-report.js';
import { NOT_IN_HISTORY, isZipToOpen, openZips, type AddedFile, type Opened } from './open-zips.js';
import { chosenFiles, droppedFiles, readFile, type Source } from './read-files.js';
import { Ignored, MARKS, Name, Report, toneOf } from './report.js';
import { sortFiles, withoutDocumentContent, type Sorted } from './sort-files.js';

const files = new Map<string, AddedFile & { readonly isDisclosure: boolean }>();
let opened: Opened = { files: [], failures: [], ignored: [], harmless: [] };
let sorted: Sorted = sortFiles([], undefined);
let chosenList: string | undefined;
let typedFingerprint = '';
let allowWeak = false;
let hasWeakProof = false;
/** Paths that occurred twice in a single drop or selection. Only the last file with each path is kept. */
let duplicates: string[] = [];
let outcome: JSX.Element | undefined;
const updates = taskQueue();

/** Queues a change to the inputs, then checks everything again. The previous result is hidden in the meantime. */
function update(change: () => void | Promise<void>): void {
  void updates.run(async () => {
    show(<p role="status">Reading…</p>);
    try {
      await change();
      opened = await openZips([...files.values()]);
      sorted = sortFiles(opened.files, chosenList);
      show(await check(sorted));
    } catch (error) {
      show(
        <section class="bad" role="status">
          <h2>✗ Nothing was checked</h2>
          <p>{visible(String(error))} If you dropped a folder, use “Choose a folder” instead.</p>
        </section>,
      );
    }
  });
}

/** Adds files. Each replaces any earlier file with the same path. */
function add(sources: Source[] | Promise<Source[]>): void {
  update(async () => {
    const seen = new Set<string>();
    for (const source of await sources) {
      if (seen.has(source.path)) duplicates.push(source.path);
      seen.add(source.path);
      files.delete(source.path);
      const file = await readFile(source, files.values());
      const kept = isZipToOpen(file, files.values()) ? file : withoutDocumentContent(file);
      files.set(source.path, { ...source, ...kept, isDisclosure: await looksLikeDisclosure(source) });
    }
  });
}

function startAgain(): void {
  update(() => {
    files.clear();
    duplicates = [];
    chosenList = undefined;
    allowWeak = false;
    hasWeakProof = false;
  });
}

/** Without a history, a file of private records is an ordinary document. */
function disclosures(): AddedFile[] {
  return sorted.histories.size === 0 ? [] : [...files.values()].filter(({ isDisclosure }) => isDisclosure);
}

async function check({
  candidates,
  list,
  histories,
  pairs: allPairs,
  ignored,
}: Sorted): Promise<JSX.Element | undefined> {
  const disclosed = disclosures();
  const pairs = allPairs.filter(({ document, proof }) => proof || !disclosed.some((file) => file === document));
  const ask = (text: string): JSX.Element => <p role="status">{text}</p>;
  if (files.size === 0) return undefined;
  if (duplicates.length > 0)
    return ask('Several files have the same name. Start again, and add the folder that contains them.');
  const hasProofs = pairs.some(({ proof }) => proof !== undefined);
  if (!hasProofs && histories.size === 0 && opened.failures.length > 0) return <UnopenedZips />;
  if (list === undefined)
    return candidates.length > 0 ? <ListChoice lists={candidates} /> : ask('Now add the member list.');
  const fingerprint = readFingerprint(typedFingerprint);
  const options = { members: list.bytes!, fingerprint, allowWeak, nowSeconds: Date.now() / 1000 };
  if (!hasProofs && histories.size === 0)
    return ask('Now add the proof, which ends in .tlog-proof, or the zip or folder of a history.');
  const isUnopened = (path: string): boolean => opened.failures.some(({ folder }) => folder === path);
  const strays: IgnoredFile[] = [];
  const rows: AuditRow[] = [];
  for (const pair of pairs) {
    if (pair.proof === undefined && isUnopened(pair.document!.path)) {
      strays.push({ path: pair.document!.path, reason: NOT_IN_HISTORY });
      continue;
    }
    rows.push(
      await auditPair({ ...pair, document: pair.document && withStatement(pair.document) }, options, readAgain),
    );
    // Lets the browser draw and scroll during a long check.
    if (rows.length % 20 === 0) await new Promise((resolve) => setTimeout(resolve));
  }
  const skipped = ignored.filter(({ path }) => !disclosed.some((file) => file.path === path));
  const audit = { rows, ignored: [...skipped, ...strays, ...opened.ignored, ...opened.harmless] };
  const stamped = pairs.flatMap(({ document, proof }) => (proof && document) ?? []);
  const suspects = stamped.filter((file) => !disclosed.some((one) => one === file));
  const unchecked = histories.size === 0 ? [] : await uncheckedFiles(pairs, skipped, suspects);
  const checked = await withDisclosures(checkHistories(histories, options), disclosed);
  const results = [...opened.failures, ...checked.map((history) => withVerdict(history, unchecked, options))];
  hasWeakProof =
    rows.some((row) => row.result === 'failed' && row.isWeak) ||
    results.some((result) => result.kind === 'failed' && result.error instanceof WeakProofError);
  if (results.length > 0) return reportWithHistories(results, audit, options.nowSeconds);
  if (rows.length === 1 && rows[0]!.result === 'no-document') return ask('Now add the document.');
  return withActions(<Report audit={audit} />, reportLines(audit), options.nowSeconds);
}

/** Marks a history.jsonl as a history if its statement was added too. */
function withStatement(document: GivenFile): GivenFile {
  const statement = statementBeside(document.path);
  const isHistory = statement !== undefined && [...files.keys()].some((path) => path.toLowerCase() === statement);
  return isHistory ? { ...document, unprovable: 'history' } : document;
}

/**
 * @param skipped the files that are ignored because of their names.
 * @param stamped the documents with a proof. A stamp does not show that a disclosure matches its history.
 */
async function uncheckedFiles(
  pairs: readonly Pair[],
  skipped: readonly IgnoredFile[],
  stamped: readonly GivenFile[],
): Promise<string[]> {
  const unchecked = opened.ignored.map(({ path }) => path);
  for (const file of opened.files) {
    if (!skipped.some(({ path }) => path === file.path)) continue;
    if (isStrayProof(file.path, pairs) || (await mayHideRecordsIn(file))) unchecked.push(file.path);
  }
  for (const file of stamped) if (hasRecords(await headOf(file))) unchecked.push(file.path);
  return unchecked;
}

function reportLines(audit: Audit, summary?: string): string[] {
  return reportOf(audit, summary).map(({ text, isDetail }) => `${isDetail ? '  ' : ''}${text}`);
}

async function readAgain(document: GivenFile): Promise<GivenFile> {
  const source = files.get(document.path);
  const again = source && (await readFile(source, []));
  // A browser refuses to read a file that has changed since it was added.
  return again?.sha256.equals(document.sha256) ? again : document;
}

function reportWithHistories(results: readonly HistoryResult[], audit: Audit, nowSeconds: number): JSX.Element {
  const { holds, hasWarnings, summary } = overallResultOf(audit, results.map(stateOf));
  const isPinned = readFingerprint(typedFingerprint) !== undefined;
  const validResult = hasWarnings ? 'warning' : 'proven';
  const tone = toneOf(holds ? validResult : 'failed', isPinned);
  const report = (
    <>
      {results.length + audit.rows.length > 1 && (
        <section class={tone} role="status">
          <h2>{MARKS[tone] + summary}</h2>
          {!isPinned && <p>No proof counts until the members confirm the fingerprint below.</p>}
        </section>
      )}
      {audit.rows.length > 0 && (
        <>
          <h3>Documents</h3>
          <Report audit={{ ...audit, ignored: [] }} />
          <h3>Histories</h3>
        </>
      )}
      {results.map((result) => (
        <HistoryReport key={result.folder} result={result} />
      ))}
      <Ignored files={audit.ignored} />
    </>
  );
  const lines = [...results.flatMap(historyReportLines), ...reportLines(audit, summary)];
  return withActions(report, lines, nowSeconds);
}

/** @param lines the report as text, for saving. */
function withActions(report: JSX.Element, lines: readonly string[], nowSeconds: number): JSX.Element {
  const checkedAt = `Checked on ${momentInWords(nowSeconds)}.`;
  const warnings = unlessInvalid(() => readSignerFile(sorted.list?.bytes ?? ''))?.warnings ?? [];
  const notes = warnings.map((warning) => `In the member list, ${warning}.`);
  return (
    <>
      {notes.map((note) => (
        <p key={note}>⚠ {note}</p>
      ))}
      {report}
      <p>
        <small>{checkedAt}</small>
      </p>
      <p class="actions">
        <button onClick={() => print()}>Print</button>
        <button onClick={() => save([...notes, ...lines, checkedAt])}>Save the report</button>
      </p>
    </>
  );
}

function UnopenedZips(): JSX.Element {
  return (
    <>
      {opened.failures.map((result) => (
        <HistoryReport key={result.folder} result={result} />
      ))}
      <p>If a zip is a stamped document, add its .tlog-proof.</p>
    </>
  );
}

function ListChoice({ lists }: { lists: readonly GivenFile[] }): JSX.Element {
  return (
    <div role="status">
      <p>Several different files look like a member list. Which one should be used?</p>
      <p class="actions">
        {lists.map(({ path }) => (
          <button key={path} onClick={() => update(() => void (chosenList = path))}>
            <Name text={path} />
          </button>
        ))}
      </p>
    </div>
  );
}

function save(lines: readonly string[]): void {
  const href = URL.createObjectURL(new Blob([`${lines.join('\n')}\n`], { type: 'text/plain;charset=utf-8' }));
  Object.assign(document.createElement('a'), { href, download: 'proof-report.txt' }).click();
}

function typeFingerprint(text: string): void {
  const hasChanged = readFingerprint(text) !== readFingerprint(typedFingerprint);
  typedFingerprint = text;
  if (hasChanged) update(() => undefined);
  show(outcome);
}

function toggleWeak(): void {
  allowWeak = !allowWeak;
  update(() => undefined);
}

function Chooser({ label, isFolder }: { label: string; isFolder?: boolean }): JSX.Element {
  const choose = ({ currentTarget: input }: { currentTarget: HTMLInputElement }): void => {
    add(chosenFiles(input.files!));
    // Clear the input so that the same file can be chosen again after it has been edited.
    input.value = '';
  };
  return (
    <label class="button">
      {label}
      <input type="file" multiple onChange={choose} {...(isFolder && { webkitdirectory: true })} />
    </label>
  );
}

function Given({ title, paths, hint }: { title: string; paths: (string | undefined)[]; hint: string }): JSX.Element {
  const [first, ...more] = new Set(paths.filter((path) => path !== undefined));
  const found = more.length > 0 ? `${more.length + 1} files` : first !== undefined && <Name text={first} />;
  return (
    <li>
      <b>{title}</b> {found || <small>missing: {hint}</small>}
    </li>
  );
}

function show(next: JSX.Element | undefined): void {
  outcome = next;
  const { list, pairs } = sorted;
  const histories = [...sorted.histories.values()].flat();
  const isIncomplete = typedFingerprint.trim() !== '' && readFingerprint(typedFingerprint) === undefined;
  render(
    <>
      <div class="drop">
        <ul>
          {histories.length > 0 && (
            <Given title="History" paths={histories.map(({ path }) => path)} hint="its folder" />
          )}
          {disclosures().length > 0 && (
            <Given title="Disclosure" paths={disclosures().map(({ path }) => path)} hint="its file" />
          )}
          {(histories.length === 0 || pairs.some(({ proof }) => proof !== undefined)) && (
            <>
              <Given
                title="Documents"
                paths={pairs.map(({ document }) => document?.path)}
                hint="such as contract.pdf"
              />
              <Given title="Proofs" paths={pairs.map(({ proof }) => proof?.path)} hint="end in .tlog-proof" />
            </>
          )}
          <Given title="Member list" paths={[list?.path]} hint="such as members.txt" />
        </ul>
        <p class="actions">
          <Chooser label="Choose the files" />
          <Chooser label="Choose a folder" isFolder />
          {files.size > 0 && <button onClick={startAgain}>Start again</button>}
        </p>
        <label>
          Fingerprint that the members confirmed
          <input
            type="text"
            spellcheck={false}
            autocomplete="off"
            onInput={({ currentTarget }) => typeFingerprint(currentTarget.value)}
          />
        </label>
        {isIncomplete && <small>Not used yet: a fingerprint has 40 characters, 0 to 9 and a to f.</small>}
        {(hasWeakProof || allowWeak) && (
          <p>
            <label>
              <input type="checkbox" checked={allowWeak} onChange={toggleWeak} /> Accept weak proofs, which former
              members could have made
            </label>
          </p>
        )}
      </div>
      <div aria-live="polite">{outcome}</div>
    </>,
    document.getElementById('check')!,
  );
}

// These are the newest APIs that the check needs. If one is missing, the notice for old browsers stays visible.
if ('toSorted' in Array.prototype && 'isWellFormed' in String.prototype) {
  document.querySelector('.unstarted')!.remove();
  addEventListener('dragover', (event) => event.preventDefault());
  addEventListener('drop', (event) => {
    event.preventDefault();
    add(droppedFiles(event.dataTransfer!));
  });
  show(undefined);
}
