import type { JSX } from 'preact';
import type { TextName } from '../../../common/text/texts.js';
import { t } from '../../../page/model/format.js';
import { NodeName } from '../../../page/ui/node-badge.jsx';
import { liveNodes } from '../world.js';
import { postPayment, type Postable, type Verdict } from './purse.js';
import './verdicts.css';

const ACCEPTED = 'accepted';
const HASH_DIGITS = 16;

const WORDS: Readonly<Record<string, TextName>> = {
  [ACCEPTED]: 'money.paying.verdict.accepted',
  'bad-txns-premature-spend-of-coinbase': 'money.paying.verdict.early',
  'bad-txns-inputs-owner': 'money.paying.verdict.owner',
  'bad-txns-inputs-missingorspent': 'money.paying.verdict.missing',
  'bad-sig': 'money.paying.verdict.signature',
};

interface Answer {
  readonly nodeId: string;
  readonly answer: string;
}

/** A payment or a block that was sent to the nodes. */
export interface Attempt {
  readonly label: string;
  /** A block's hash, which shows its proof of work. */
  readonly hash?: string;
  /** The ids of the nodes that gave each answer: "accepted", or the code of a broken rule. */
  readonly answers: ReadonlyMap<string, readonly string[]>;
}

/** @throws MinichainError */
export async function askEveryNode(label: string, payment: Postable): Promise<Attempt> {
  const answers: Answer[] = [];
  for (const node of liveNodes())
    answers.push({ nodeId: node.nodeId, answer: answerOf(await postPayment(node, payment)) });
  return attemptOf(label, answers);
}

export function attemptOf(label: string, given: readonly Answer[]): Attempt {
  const answers = new Map<string, readonly string[]>();
  for (const { nodeId, answer } of given) answers.set(answer, [...(answers.get(answer) ?? []), nodeId]);
  return { label, answers };
}

function answerOf(verdict: Verdict): string {
  return verdict.isAccepted ? ACCEPTED : verdict.code;
}

/**
 * Keeps a chapter from explaining something that did not happen.
 * @throws Error unless all nodes gave this answer.
 */
export function checkAnswer({ answers }: Attempt, expected: string): void {
  if (answers.size !== 1 || !answers.has(expected)) throw new Error(t('money.paying.unexpected'));
}

export function Verdicts({ attempts }: { readonly attempts: readonly Attempt[] }): JSX.Element | null {
  if (attempts.length === 0) return null;
  return (
    <section class="panel attempts" aria-label={t('money.paying.verdicts')}>
      <h2>{t('money.paying.verdicts')}</h2>
      <ol>
        {attempts.map(({ label, hash, answers }, i) => (
          <li key={i}>
            <p>
              {label} {hash !== undefined && <code>{hash.slice(0, HASH_DIGITS)}…</code>}
            </p>
            {[...answers].map(([answer, nodeIds]) => (
              <p key={answer} class={answer === ACCEPTED ? 'answer accepted' : 'answer refused'}>
                <b>{t(WORDS[answer] ?? 'money.paying.verdict.refused')}</b>
                {answer !== ACCEPTED && <code>{answer}</code>}
                <span class="judges">
                  {nodeIds.map((id) => (
                    <NodeName key={id} id={id} />
                  ))}
                </span>
              </p>
            ))}
          </li>
        ))}
      </ol>
    </section>
  );
}
