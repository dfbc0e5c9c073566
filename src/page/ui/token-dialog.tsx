import { useLayoutEffect, useRef } from 'preact/hooks';
import type { JSX } from 'preact';
import { rich, t } from '../model/format.js';
import { nodes } from '../model/network.js';
import { tokenQuestion, type TokenQuestion } from '../model/write-token.js';

export function TokenDialog(): JSX.Element | null {
  const question = tokenQuestion.value;
  return question === undefined ? null : <Question {...question} />;
}

function Question({ origin, isWrong, answer }: TokenQuestion): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  const name = nodes.value.find(({ url }) => url === origin)?.nodeId || origin;
  useLayoutEffect(() => dialog.current!.showModal(), []);
  const end = (token: string | undefined): void => {
    // Close the dialog before it is unmounted, so that the browser restores the previous focus.
    dialog.current!.close();
    answer(token);
  };
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    end((event.currentTarget as HTMLFormElement).querySelector('input')!.value);
  };
  const cancel = (event: Event): void => {
    event.preventDefault();
    end(undefined);
  };
  return (
    <dialog ref={dialog} class="token" aria-labelledby="token-title" onCancel={cancel}>
      <form onSubmit={onSubmit}>
        <h2 id="token-title">{t('ui.token.title', { name })}</h2>
        <label for="token">{rich('ui.token.label', { setting: <code>http.write_token</code>, name })}</label>
        <input
          id="token"
          type="password"
          required
          pattern="[!-~]+"
          title={t('ui.token.form')}
          maxLength={512}
          autoComplete="off"
          autoFocus
        />
        {isWrong && (
          <p class="error" role="alert">
            {t('ui.token.wrong', { name })}
          </p>
        )}
        <p class="faint">{t('ui.token.kept')}</p>
        <div class="row">
          <button type="submit" class="primary">
            {t('ui.send')}
          </button>
          <button type="button" onClick={cancel}>
            {t('ui.cancel')}
          </button>
        </div>
      </form>
    </dialog>
  );
}
