import { useRef } from 'preact/hooks';
import type { JSX } from 'preact';
import { DEFAULT_FEE_CENTS } from '../../client/payments/payments.js';
import { amountText } from '../model/amount.js';
import { t } from '../model/format.js';
import { isChainChanging, isPracticeChain } from '../model/meant-chain.js';
import { excerpt } from '../model/printable.js';
import { hrefOf } from '../model/route.js';
import { useAloneNote } from '../ui/alone-note.jsx';
import { ChainNote } from '../ui/chain-note.jsx';
import { chooseForm, chosenNode, NodeChoice, showsPayForm } from '../ui/composer.jsx';
import { leadNewsWith } from '../ui/news-line.jsx';
import { DropsNews } from './drops-news.jsx';
import { practiceNames } from './names.js';
import { ownWalletNamed, ownWallets } from './own-wallets.js';
import type { Action, Field } from './pay-form-actions.js';
import { currentOutcome } from './follow-sent-payment.js';
import { draft, edit, isWarnedOf, outcome, run, runningAt } from './pay-form-state.js';

const FIELDS: readonly Field[] = ['from', 'to', 'amount', 'fee'];
const MAX_NAME_CHARS = 12;

const running = (): Action | undefined => runningAt(chosenNode.value?.url ?? '');

leadNewsWith(DropsNews);

/** The form for payments, and the switch between it and the form for entries, which must follow it as a sibling. */
export function PayForm(): JSX.Element {
  return (
    <>
      <div class="form-switch">
        <button type="button" aria-pressed={showsPayForm.value} onClick={() => chooseForm('payment')}>
          {t('money.pay.title')}
        </button>
        <button type="button" aria-pressed={!showsPayForm.value} onClick={() => chooseForm('entry')}>
          {t('post.title')}
        </button>
      </div>
      {showsPayForm.value && <Form />}
    </>
  );
}

function Form(): JSX.Element {
  const form = useRef<HTMLFormElement>(null);
  const node = chosenNode.value;
  const isLive = node?.link === 'live' && !isChainChanging.value;
  const [aloneNote, setAcceptedBy] = useAloneNote();
  const isAccepted = outcome.value?.kind === 'paid' || outcome.value?.kind === 'mined';
  const isOwnPayer = ownWalletNamed(draft().from.trim()) !== undefined;

  const act = async (action: Action): Promise<void> => {
    if (!isLive) return;
    const wrong = await run(action, node);
    setAcceptedBy(node.nodeId);
    if (wrong !== undefined) form.current?.querySelector<HTMLElement>(`[name=${wrong}]`)?.focus();
  };
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    void act('pay');
  };
  const onMine = (event: MouseEvent): void => {
    if (event.detail <= 1 || !isWarnedOf('mine')) void act('mine');
  };
  // The buttons are never `disabled`, which would take the focus from them.
  const isBlocked = !isLive || running() !== undefined;
  return (
    <form class="pay-form" ref={form} tabIndex={-1} onSubmit={onSubmit} aria-label={t('money.pay.title')}>
      <div class="pay-fields">
        {FIELDS.map((field) => (
          <Input key={field} field={field} />
        ))}
      </div>
      <datalist id="wallet-names">
        {[...ownWallets.value.map(({ name }) => name), ...practiceNames.value].map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
      <div class="row">
        <span class="post">
          <button type="submit" class="primary" aria-disabled={isBlocked} onClick={ignoreRepeatedClick}>
            {isWarnedOf('pay') ? t('money.pay.anyway') : t('money.pay.via', { node: node?.nodeId ?? '' })}
          </button>
          <NodeChoice />
        </span>
        <button type="button" aria-disabled={isBlocked} onClick={onMine}>
          {mineLabel()}
        </button>
      </div>
      <Result />
      <ChainNote />
      {!isChainChanging.value && isAccepted && aloneNote}
      <p class="faint">
        {t(isOwnPayer ? 'money.pay.own' : 'money.pay.practice')} {isPracticeChain.value && t('money.pay.practiceChain')}
      </p>
    </form>
  );
}

function mineLabel(): string {
  if (running() === 'mine') return t('money.pay.mining');
  if (isWarnedOf('mine')) return t('money.pay.mineAnyway');
  return t('money.pay.mine', { name: excerpt(draft().from.trim(), MAX_NAME_CHARS) || '…' });
}

/** A node can respond between the two clicks of a double click, and the second one must not dismiss a warning. */
function ignoreRepeatedClick(event: MouseEvent): void {
  if (event.detail > 1) event.preventDefault();
}

function Input({ field }: { readonly field: Field }): JSX.Element {
  const isInvalid = outcome.value?.kind === 'error' && outcome.value.field === field;
  return (
    <label>
      {t(`money.pay.field.${field}`)}
      <input
        name={field}
        value={draft()[field]}
        placeholder={field === 'fee' ? amountText(DEFAULT_FEE_CENTS) : undefined}
        inputMode={field === 'amount' || field === 'fee' ? 'decimal' : undefined}
        onInput={(event) => edit(field, event.currentTarget.value)}
        readOnly={running() === 'pay'}
        list={field === 'from' || field === 'to' ? 'wallet-names' : undefined}
        aria-invalid={isInvalid}
        aria-describedby={isInvalid ? 'pay-result' : undefined}
        autoComplete="off"
        autoCapitalize="none"
        spellcheck={false}
      />
    </label>
  );
}

function Result(): JSX.Element {
  const result = currentOutcome();
  return (
    <p id="pay-result" class={`pay-result ${result?.kind ?? ''}`} role="status">
      {result !== undefined && 'id' in result ? (
        <a href={hrefOf({ name: 'entry', id: result.id })}>{result.text}</a>
      ) : (
        result?.text
      )}
    </p>
  );
}
