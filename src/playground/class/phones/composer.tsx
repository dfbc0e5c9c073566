import { useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { checkMayPublish } from '../../../common/text/may-publish.js';
import { t } from '../../../common/text/texts.js';
import { showNotice, write } from './room.js';

export function Composer(): JSX.Element {
  const [text, setText] = useState('');
  const [isBusy, setBusy] = useState(false);
  const submit = async (): Promise<void> => {
    setBusy(true);
    try {
      checkMayPublish(text);
      await write(text);
      setText('');
      showNotice(t('phone.sent'));
    } catch (error) {
      showNotice((error as Error).message);
    }
    setBusy(false);
  };
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    if (!isBusy) void submit();
  };
  return (
    <form onSubmit={onSubmit}>
      <label for="text">{t('phone.write')}</label>
      <div class="row">
        <input
          id="text"
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
          required
          maxLength={200}
          dir="auto"
          autoComplete="off"
          enterkeyhint="send"
        />
        <button disabled={isBusy}>{t('phone.send')}</button>
      </div>
    </form>
  );
}
