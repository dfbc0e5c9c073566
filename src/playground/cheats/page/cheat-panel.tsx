import { useEffect, useRef, useState } from 'preact/hooks';
import type { JSX } from 'preact';
import type { Cheat, CheatKind } from '../../../client/answers.js';
import { CHEATS, PLAIN_CHEATS } from '../../../client/lab/lab-limits.js';
import { t } from '../../../page/model/format.js';
import { loadNetwork } from '../../../page/model/network-params.js';
import { home, homeUrl } from '../../../page/model/network.js';
import { reasonOf } from '../../../page/model/rest.js';
import { Panel } from '../../../page/ui/panel.jsx';
import { useAnswer } from '../../../page/ui/use-answer.js';
import { cheater, sendCheat } from './send-cheat.js';
import { Verdicts } from './verdicts.jsx';

type Attempt =
  | { readonly state: 'none' | 'sending' }
  | { readonly state: 'failed'; readonly reason: string }
  | { readonly state: 'judged'; readonly cheat: Cheat };

const FIRST_KIND: CheatKind = 'changed-entry';

export function CheatPanel(): JSX.Element {
  const { value: network } = useAnswer(home.value?.status?.genesis ?? '', loadNetwork);
  const kinds: readonly CheatKind[] = network?.coins === undefined ? PLAIN_CHEATS : CHEATS;
  const [preferred, setKind] = useState(FIRST_KIND);
  // The lab can switch to a chain without coins while the panel is open.
  const kind = kinds.includes(preferred) ? preferred : FIRST_KIND;
  const [attempt, setAttempt] = useState<Attempt>({ state: 'none' });
  const outcome = useRef<HTMLDivElement>(null);
  const choices = useRef<HTMLFieldSetElement>(null);
  // The panel scrolls inside its section. On a phone, that section may also be outside the window.
  useEffect(() => {
    (attempt.state === 'none' ? choices : outcome).current?.scrollIntoView({ block: 'nearest' });
  }, [attempt]);
  const node = cheater();
  const choose = (chosen: CheatKind): void => {
    setKind(chosen);
    setAttempt({ state: 'none' });
  };
  const send = async (): Promise<void> => {
    if (node === undefined) return;
    setAttempt({ state: 'sending' });
    try {
      setAttempt({ state: 'judged', cheat: await sendCheat(node, { kind }) });
    } catch (error) {
      setAttempt({ state: 'failed', reason: reasonOf(error) });
    }
  };
  return (
    <Panel title={t('cheat.title')} url={`${homeUrl()}/peers/bans`} class="cheat">
      <fieldset ref={choices} disabled={attempt.state === 'sending'}>
        <legend class="unseen">{t('cheat.choose')}</legend>
        {kinds.map((one) => (
          <label key={one}>
            <input type="radio" name="cheat" checked={one === kind} onChange={() => choose(one)} />{' '}
            {t(`cheat.kind.${one}`)}
          </label>
        ))}
      </fieldset>
      <p class="row">
        <button
          type="button"
          class="primary"
          disabled={node === undefined || attempt.state === 'sending'}
          onClick={() => void send()}
        >
          {t('cheat.send', { node: node?.nodeId ?? '' })}
        </button>
        <span>{t(`cheat.kind.${kind}.how`)}</span>
      </p>
      <div ref={outcome} aria-live="polite">
        {attempt.state === 'sending' && <p class="faint">{t('cheat.sending')}</p>}
        {attempt.state === 'failed' && <p class="error">{attempt.reason}</p>}
        {attempt.state === 'judged' && <Verdicts cheat={attempt.cheat} />}
      </div>
    </Panel>
  );
}
