import type { JSX } from 'preact';
import { visible, type Sentence } from '../../consensus/proofs/log/sentence.js';
import type { TlogProven } from '../../consensus/proofs/log/tlog-proof.js';
import { conditionOf, findingsOf, warningsOf } from '../../consensus/proofs/log/conclusion.js';
import { ProofError } from '../../../consensus/proofs/proof-error.js';
import { rich, t } from '../../../page/model/format.js';
import { printable } from '../../../page/model/printable.js';

/**
 * Shows what a .tlog-proof proves. Even a valid proof is not shown in green, because it was checked against a member
 * list that the node sent and that nobody has confirmed.
 */
export function TlogCard({ result }: { readonly result: TlogProven | ProofError }): JSX.Element {
  if (result instanceof ProofError) {
    return (
      <div class="verdict-card bad" role="status">
        <h3>{t('proof.tlog.fails', { check: result.check })}</h3>
        <p>{rich('proof.checkSays', { reason: <bdi lang="en">{printable(result.message)}</bdi> })}</p>
      </div>
    );
  }
  const warnings = warningsOf(result, undefined, Date.now() / 1000);
  return (
    <div class={`verdict-card ${warnings.length > 0 ? 'doubtful weak' : 'unconfirmed'}`} role="status">
      <h3 lang="en">{shown(conditionOf(result.fingerprint))}</h3>
      <ul lang="en">
        {warnings.map((sentence, at) => (
          <li key={`warning ${at}`}>⚠ {shown(sentence)}</li>
        ))}
        {findingsOf(result, undefined).map((sentence, at) => (
          <li key={at}>{shown(sentence)}</li>
        ))}
      </ul>
      <p class="faint">{t('proof.tlog.auditor')}</p>
    </div>
  );
}

/** Styles user-supplied names and texts differently from the page's own words. */
function shown(sentence: Sentence): (string | JSX.Element)[] {
  return sentence.map((part, at) =>
    typeof part === 'string' ? (
      part
    ) : (
      <bdi key={at} class="user-text">
        {visible(part.name)}
      </bdi>
    ),
  );
}
