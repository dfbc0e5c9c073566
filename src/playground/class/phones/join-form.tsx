import { useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { t } from '../../../common/text/texts.js';
import { LanguageSwitch } from '../../../page/language/language.jsx';
import { Refusal } from './ask.js';
import { triesPerSecond } from './miner.js';
import { join, lastName, notice, roomCode } from './room.js';

export function JoinForm(): JSX.Element {
  const [name, setName] = useState(lastName.value);
  const [code, setCode] = useState(roomCode);
  // Hide the code field if the room code came from the scanned QR code.
  const [asksCode, setAsksCode] = useState(roomCode === '');
  const [problem, setProblem] = useState('');
  const [isBusy, setBusy] = useState(false);

  const submit = async (): Promise<void> => {
    setBusy(true);
    setProblem('');
    try {
      await join(code.trim(), name, triesPerSecond.value);
    } catch (error) {
      const refusal = error as Refusal;
      setProblem(refusal.message);
      if (refusal.code === 'wrong-code') setAsksCode(true);
      setBusy(false);
    }
  };
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    if (!isBusy) void submit();
  };
  return (
    <main>
      <h1>{t('phone.title')}</h1>
      <p>{t('phone.join.intro')}</p>
      {notice.value !== '' && <p role="status">{notice.value}</p>}
      <form onSubmit={onSubmit}>
        <label for="name">{t('phone.join.name')}</label>
        <input
          id="name"
          value={name}
          onInput={(event) => setName(event.currentTarget.value)}
          required
          maxLength={40}
          dir="auto"
          autoComplete="off"
          enterkeyhint="go"
        />
        {asksCode && (
          <>
            <label for="code">{t('phone.join.code')}</label>
            <input
              id="code"
              class="code"
              value={code}
              onInput={(event) => setCode(event.currentTarget.value)}
              required
              maxLength={12}
              autoComplete="off"
              autoCapitalize="characters"
              spellcheck={false}
            />
          </>
        )}
        {problem !== '' && (
          <p class="problem" role="alert">
            {problem}
          </p>
        )}
        <button class="large" disabled={isBusy}>
          {t('phone.join')}
        </button>
      </form>
      <p class="faint">{t('phone.join.battery')}</p>
      <LanguageSwitch />
    </main>
  );
}
