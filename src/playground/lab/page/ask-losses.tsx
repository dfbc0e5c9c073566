import { render } from 'preact';
import { loadTexts } from '../../../page/language/language.jsx';
import { t } from '../../../page/model/format.js';
import { LossQuestion } from './loss-question.jsx';

/** Asks in a dialog whether a button may stop another tab's lesson. */
export async function mayStopLesson(): Promise<boolean> {
  await loadTexts('later');
  const dialog = document.body.appendChild(document.createElement('dialog'));
  dialog.className = 'loss-dialog';
  dialog.ariaLabel = t('learn.loss.question');
  const losses = [t('learn.loss.lesson')];
  render(
    <LossQuestion losses={losses} onAccept={() => dialog.close('yes')} onDecline={() => dialog.close()} />,
    dialog,
  );
  dialog.showModal();
  await new Promise((resolve) => dialog.addEventListener('close', resolve));
  dialog.remove();
  return dialog.returnValue === 'yes';
}
