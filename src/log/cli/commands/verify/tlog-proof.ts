// Checks one proof that members have signed.
import { textOf } from '../../../consensus/proofs/log/sentence.js';
import type { TlogProven } from '../../../consensus/proofs/log/tlog-proof.js';
import { ASK_MEMBERS, findingsOf, conclusionOf, warningsOf } from '../../../consensus/proofs/log/conclusion.js';
import { judgeTlogProof, type VerdictOptions } from '../../../consensus/proofs/verdict.js';
import { CliError, EXIT } from '../../../../cli/kit/exit.js';
import { wrapped } from '../../../../cli/kit/output/format.js';
import { widthOf, type Terminal } from '../../../../cli/kit/output/terminal.js';
import { authorsOfTlog, showAuthors } from '../../../../cli/kit/verify/authors.js';
import { readDocument } from './history-files.js';
import type { VerifyOptions } from '../../../../cli/kit/verify/options.js';

/** @throws CliError (usage) unless the options are valid for a .tlog-proof. */
export function tlogOptionsOf(options: VerifyOptions): VerdictOptions {
  const { list, need, network, fingerprint, allowWeak, strict, tip, headers } = options;
  if (list !== undefined && (tip ?? headers) === undefined)
    return { members: list.bytes, need, network, fingerprint, allowWeak, strict, nowSeconds: Date.now() / 1000 };
  throw new CliError('a .tlog-proof needs --members members.txt, and neither --tip nor --headers', EXIT.usage);
}

/**
 * @param dataPath path of the document, if there is one.
 * @throws ProofError, CliError (usage)
 */
export async function verifyTlogProof(
  file: Buffer,
  dataPath: string | undefined,
  options: VerifyOptions,
  { stdin, stdout }: Terminal,
): Promise<void> {
  const checks = tlogOptionsOf(options);
  const document = dataPath === undefined ? undefined : await readDocument(dataPath, stdin);
  const { proven: proof } = judgeTlogProof(file, document, checks);
  const authors = authorsOfTlog(proof, options);
  stdout.write(
    options.json
      ? `${JSON.stringify({ ...viewOf(proof, dataPath), authors })}\n`
      : show(proof, dataPath, widthOf(stdout)) + showAuthors(authors),
  );
}

export const WEAK_HINT = '; --allow-weak accepts a weak proof';

export function viewOf(proof: TlogProven, dataPath: string | undefined): object {
  const now = Date.now() / 1000;
  return {
    holds: true,
    form: 'tlog',
    ...proof,
    entry: { kind: proof.entry.kind, data: proof.entry.data },
    proven: conclusionOf(proof, dataPath, now).map(textOf),
    warnings: warningsOf(proof, dataPath, now).map(textOf),
  };
}

function show(proof: TlogProven, dataPath: string | undefined, width: number): string {
  const parts = [
    paragraph(warningsOf(proof, dataPath, Date.now() / 1000).map(textOf), width),
    paragraph(findingsOf(proof, dataPath).map(textOf), width),
  ];
  return framedByList(proof, parts, `Keys that signed for network ${proof.network.name}`, width);
}

interface SignedByList extends Pick<TlogProven, 'fingerprint' | 'isPinned'> {
  readonly signed: readonly { readonly name: string; readonly key: string }[];
}

/** Joins the paragraphs of a result, and adds the list's fingerprint and the signers' keys. */
export function framedByList(
  { fingerprint, isPinned, signed }: SignedByList,
  paragraphs: readonly string[],
  keysTitle: string,
  width: number,
): string {
  // The fingerprint has a line of its own, so that it can be read aloud and copied.
  const about = (before: string, after: string[]): string =>
    `${paragraph([before], width)}  ${fingerprint}\n${paragraph(after, width)}`;
  const keys = signed.map(({ name, key }) => `  ${key}  ${textOf([{ name }])}\n`).join('');
  const advice = [ASK_MEMBERS, 'Then pin it with --fingerprint.'];
  const parts = [
    isPinned ? '' : about('This is valid only if the members confirm the fingerprint', advice),
    ...paragraphs,
    `${keysTitle}:\n${keys}`,
    isPinned ? about('The member list has the fingerprint that you gave:', []) : '',
  ];
  return parts.filter(Boolean).join('\n');
}

function paragraph(sentences: readonly string[], width: number): string {
  return sentences.length === 0 ? '' : wrapped(sentences.join(' '), width);
}
