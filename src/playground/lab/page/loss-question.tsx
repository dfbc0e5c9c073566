import type { JSX } from 'preact';
import { t } from '../../../page/model/format.js';
import './loss-question.css';

interface LossQuestionProps {
  /** Sentences that say what would be lost. */
  readonly losses: readonly string[];
  readonly onAccept: () => void;
  readonly onDecline: () => void;
}

export function LossQuestion({ losses, onAccept, onDecline }: LossQuestionProps): JSX.Element {
  return (
    <div class="loss-question">
      <div role="alert">
        <b>{t('learn.loss.question')}</b>
        <ul>
          {losses.map((loss) => (
            <li key={loss}>{loss}</li>
          ))}
        </ul>
      </div>
      <p class="row">
        <button type="button" class="primary" onClick={onAccept}>
          {t('learn.loss.accept')}
        </button>
        <button type="button" onClick={onDecline}>
          {t('learn.loss.decline')}
        </button>
      </p>
    </div>
  );
}
