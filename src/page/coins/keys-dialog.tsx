// The dialog in which the reader makes, saves, opens and forgets keys.
import { signal } from '@preact/signals';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { IS_STORAGE_PRIVATE } from '../model/capabilities.js';
import { t } from '../model/format.js';
import { saveFile } from '../ui/download-link.jsx';
import { makeWallet, MAX_LABEL_CHARS, openWallet, type KeyOutcome } from './key-actions.js';
import { forgetKey, ownWalletOf, ownWallets, storeKey, type LabelledKey, type OwnWallet } from './own-wallets.js';
import { payFrom } from './pay-form-state.js';
import './keys-dialog.css';

/** Kept outside the components, so that a change of chain does not take away a key that is still to be saved. */
const view = signal<'closed' | 'new' | 'list'>('closed');
const outcome = signal<KeyOutcome | undefined>(undefined);
/** A new key that the browser cannot store. It outlasts other outcomes, such as that of opening a wrong file. */
const unsaved = signal<LabelledKey | undefined>(undefined);

function open(next: 'new' | 'list'): void {
  outcome.value = undefined;
  view.value = next;
}

export function KeyButtons(): JSX.Element {
  return (
    <span class="key-buttons">
      <button type="button" onClick={() => open('new')}>
        {t('money.keys.new')}
      </button>
      <button type="button" onClick={() => open('list')}>
        {t('money.keys.title')}
      </button>
    </span>
  );
}

interface ChainProps {
  /** Whether the chain has coins, and so the panel of the wallets with its buttons and this dialog. */
  readonly hasCoins: boolean;
}

/** Leads to the reader's keys on a chain without coins, and wherever others can read them. */
export function KeysNote({ hasCoins }: ChainProps): JSX.Element {
  const isExposed = !IS_STORAGE_PRIVATE && ownWallets.value.some(({ isStored }) => isStored);
  return (
    <>
      {(isExposed || (!hasCoins && ownWallets.value.length > 0)) && (
        <p class="keys-note">
          <span class={isExposed ? 'error' : 'faint'}>
            {t(isExposed ? 'money.keys.exposed' : 'money.keys.noCoins')}
          </span>
          <button type="button" onClick={() => open('list')}>
            {t('money.keys.title')}
          </button>
        </p>
      )}
      {!hasCoins && <KeysDialog hasCoins={false} />}
    </>
  );
}

export function KeysDialog({ hasCoins }: ChainProps): JSX.Element | null {
  return view.value === 'closed' ? null : <Dialog hasCoins={hasCoins} />;
}

function Dialog({ hasCoins }: ChainProps): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const close = (): void => dialog.current?.close();
  return (
    <dialog ref={dialog} class="keys" aria-labelledby="keys-title" onClose={() => (view.value = 'closed')}>
      <h2 id="keys-title">{t(view.value === 'new' ? 'money.keys.new' : 'money.keys.title')}</h2>
      {view.value === 'new' ? <NameForm /> : <KeyList onUse={hasCoins ? close : undefined} />}
      <Result />
      <div class="row">
        <OpenButton />
        <button type="button" onClick={close}>
          {t('money.keys.close')}
        </button>
      </div>
    </dialog>
  );
}

function report(result: KeyOutcome): void {
  outcome.value = result;
  if (result.kind === 'unsaved') unsaved.value = result.unsaved;
  if (result.kind === 'opened' && result.key === unsaved.value?.key) unsaved.value = undefined;
  if (result.kind !== 'error') view.value = 'list';
}

function NameForm(): JSX.Element {
  const [label, setLabel] = useState('');
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    report(makeWallet(label));
  };
  return (
    <form onSubmit={onSubmit}>
      <p>{t('money.keys.about')}</p>
      <div class="row">
        <label for="key-label">{t('money.keys.name')}</label>
        <input
          id="key-label"
          value={label}
          placeholder="ada"
          maxLength={MAX_LABEL_CHARS}
          onInput={(event) => setLabel(event.currentTarget.value)}
          autoComplete="off"
          autoCapitalize="none"
          spellcheck={false}
        />
        <button type="submit" class="primary">
          {t('money.keys.make')}
        </button>
      </div>
    </form>
  );
}

interface ListProps {
  /** Undefined if the chain has no form for payments. */
  readonly onUse: (() => void) | undefined;
}

function KeyList({ onUse }: ListProps): JSX.Element {
  const wallets = ownWallets.value;
  const waiting = unsaved.value;
  return (
    <>
      {wallets.length === 0 && !waiting && (
        <p>{IS_STORAGE_PRIVATE ? t('money.keys.none', { address: window.origin }) : t('money.keys.noneInFile')}</p>
      )}
      <ul>
        {waiting && (
          <li>
            <p class="warning" role="alert">
              {t('money.keys.unsaved', { file: waiting.label })}
            </p>
            <div class="row">
              <SaveButton files={waiting} isUrgent />
            </div>
          </li>
        )}
        {wallets.map((wallet) => (
          <Key key={wallet.key} wallet={wallet} onUse={onUse} />
        ))}
      </ul>
      {wallets.length > 0 && <p class="faint">{t('money.keys.whereCoins')}</p>}
      {IS_STORAGE_PRIVATE && wallets.some(({ isStored }) => isStored) && (
        <p class="faint">{t('money.keys.kept', { address: window.origin })}</p>
      )}
    </>
  );
}

function Key({ wallet, onUse }: ListProps & { readonly wallet: OwnWallet }): JSX.Element {
  const { name, key, label, publicText, isStored } = wallet;
  const [isAsking, setIsAsking] = useState(false);
  const isNew = outcome.value?.kind === 'made' && outcome.value.key === key;
  const use = (): void => {
    onUse?.();
    payFrom(name);
  };
  const store = (): void => {
    if (!storeKey(wallet)) report({ kind: 'error', text: t('money.keys.cannotStore') });
  };
  return (
    <li data-own={name}>
      <h3>{name}</h3>
      <p class="faint">
        {t('money.keys.public')} <code>{key}</code>
      </p>
      {isNew && <p class="warning">{t('money.keys.made', { name, label })}</p>}
      {!isStored && <p class="warning">{t('money.keys.unstored')}</p>}
      {isStored && !IS_STORAGE_PRIVATE && <p class="warning">{t('money.keys.exposedKey')}</p>}
      <div class="row">
        <SaveButton files={wallet} isUrgent={isNew} />
        <button type="button" onClick={() => saveFile(`${label}.pub`, [publicText])}>
          {t('money.keys.savePublic')}
        </button>
        {onUse && (
          <button type="button" onClick={use}>
            {t('money.keys.use')}
          </button>
        )}
        {!isStored && IS_STORAGE_PRIVATE && (
          <button type="button" onClick={store}>
            {t('money.keys.store')}
          </button>
        )}
        <button type="button" aria-expanded={isAsking} onClick={() => setIsAsking(!isAsking)}>
          {t('money.keys.forget')}
        </button>
      </div>
      {isAsking && <ForgetQuestion wallet={wallet} onCancel={() => setIsAsking(false)} />}
    </li>
  );
}

function ForgetQuestion({
  wallet,
  onCancel,
}: {
  readonly wallet: OwnWallet;
  readonly onCancel: () => void;
}): JSX.Element {
  const forget = (event: MouseEvent): void => {
    // The dialog moves when the question appears, so the second click of a double click could land here.
    if (event.detail <= 1) forgetKey(wallet.key);
  };
  return (
    <>
      <p class="warning" role="alert">
        {t('money.keys.forgetQuestion', { name: wallet.name })}
      </p>
      <div class="row">
        <button type="button" onClick={onCancel}>
          {t('ui.cancel')}
        </button>
        <button type="button" onClick={forget}>
          {t('money.keys.forgetNow', { name: wallet.name })}
        </button>
      </div>
    </>
  );
}

/** @param isUrgent whether the key exists in no file yet. The button then takes the focus. */
function SaveButton({ files, isUrgent }: { readonly files: LabelledKey; readonly isUrgent: boolean }): JSX.Element {
  const button = useRef<HTMLButtonElement>(null);
  useLayoutEffect(() => {
    if (isUrgent) button.current?.focus();
  }, [isUrgent]);
  return (
    <button
      type="button"
      ref={button}
      class={isUrgent ? 'primary' : undefined}
      onClick={() => saveFile(files.label, [files.secretText])}
    >
      {t('money.keys.save')}
    </button>
  );
}

function OpenButton(): JSX.Element {
  const input = useRef<HTMLInputElement>(null);
  const onChange = ({ currentTarget }: { readonly currentTarget: HTMLInputElement }): void => {
    const file = currentTarget.files?.[0];
    // Otherwise, choosing the same file again would not be a change.
    currentTarget.value = '';
    if (file !== undefined) void openWallet(file).then(report);
  };
  return (
    <>
      <input ref={input} type="file" hidden onChange={onChange} />
      <button type="button" onClick={() => input.current?.click()}>
        {t('money.keys.open')}
      </button>
    </>
  );
}

function Result(): JSX.Element {
  const result = outcome.value;
  const wallet = result?.kind === 'opened' || result?.kind === 'known' ? ownWalletOf(result.key) : undefined;
  return (
    <p class={result?.kind === 'error' ? 'error' : undefined} role="status">
      {result?.kind === 'error' && result.text}
      {wallet && t(result?.kind === 'known' ? 'money.keys.known' : 'money.keys.opened', { name: wallet.name })}
    </p>
  );
}
