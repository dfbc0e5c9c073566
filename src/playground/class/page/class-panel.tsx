import { useState } from 'preact/hooks';
import type { ComponentChildren, JSX } from 'preact';
import type { ClassView } from '../../../client/answers.js';
import { guestLabel } from '../../../common/chain-words/guest-label.js';
import { clockTime, hashRate, rich, t } from '../../../page/model/format.js';
import { servingUrl } from '../../../page/model/node-states.js';
import { excerpt } from '../../../page/model/printable.js';
import { hrefOf } from '../../../page/model/route.js';
import { NodeBadge } from '../../../page/ui/node-badge.jsx';
import { Panel } from '../../../page/ui/panel.jsx';
import { changeClass, classError, isConnected, type Guest } from './watch-class.js';
import { AddressGone } from './address-gone.jsx';
import { HiddenCode } from './hidden-code.jsx';
import { QrCode } from './qr-code.jsx';

const MAX_TEXT = 200;

/** The teacher's control panel. Phones cannot reach it. */
export function ClassPanel({ view }: { readonly view: ClassView }): JSX.Element {
  const guests = view.guests.filter(({ state }) => state !== 'removed');
  const connected = guests.filter(isConnected).length;
  return (
    <Panel
      title={t('class.title')}
      url={`${servingUrl()}/class`}
      class="class"
      aside={<span class="figure">{t('class.connected', { phones: connected, most: view.most })}</span>}
    >
      {view.isAddressGone && <AddressGone />}
      <div class="class-top">
        {view.url !== '' && <QrCode link={view.url} pixels={116} />}
        <div>
          {view.url === '' ? <HiddenCode /> : <p>{rich('class.scan', { link: <b class="link">{view.url}</b> })}</p>}
          <Settings view={view} />
        </div>
      </div>
      {classError.value !== '' && (
        <p class="error" role="alert">
          {classError.value}
        </p>
      )}
      <div class="class-lists">
        <Guests guests={guests} />
        <Messages view={view} />
      </div>
      <EndOfClass />
    </Panel>
  );
}

function Settings({ view: { mode, approvesNames, isOpen } }: { readonly view: ClassView }): JSX.Element {
  return (
    <div class="row">
      <Switch
        isOn={mode === 'all'}
        act={() => changeClass('POST /class/settings', { body: { mode: 'all' } }, t('class.all.done'))}
      >
        {t('class.all')}
      </Switch>
      <Switch
        isOn={mode === 'fastest'}
        act={() => changeClass('POST /class/settings', { body: { mode: 'fastest' } }, t('class.fastest.done'))}
      >
        {t('class.fastest')}
      </Switch>
      <span class="gap" />
      <Switch
        isOn={approvesNames}
        act={() => changeClass('POST /class/settings', { body: { approvesNames: !approvesNames } }, t('class.done'))}
        title={t('class.approve.hint')}
      >
        {t('class.approve')}
      </Switch>
      <Switch
        isOn={!isOpen}
        act={() => changeClass('POST /class/settings', { body: { isOpen: !isOpen } }, t('class.done'))}
      >
        {t('class.close')}
      </Switch>
    </div>
  );
}

interface SwitchProps {
  readonly isOn: boolean;
  readonly act: () => Promise<unknown>;
  readonly title?: string;
  readonly children: ComponentChildren;
}

function Switch({ isOn, act, title, children }: SwitchProps): JSX.Element {
  return (
    <button type="button" aria-pressed={isOn} title={title} onClick={() => void act()}>
      {children}
    </button>
  );
}

/** Table of guests. Guests waiting for approval are listed first. */
function Guests({ guests }: { readonly guests: readonly Guest[] }): JSX.Element {
  if (guests.length === 0) return <p class="faint">{t('class.nobody')}</p>;
  const waiting = ({ state }: Guest): number => (state === 'waiting' ? 0 : 1);
  return (
    <div class="scroll" tabIndex={0} role="region" aria-label={t('class.who')}>
      <table>
        <thead>
          <tr>
            <th scope="col">{t('class.who')}</th>
            <th scope="col">{t('class.blocks')}</th>
            <th scope="col">{t('class.speed')}</th>
            <th scope="col">
              <span class="unseen">{t('class.actions')}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {guests
            .toSorted((a, b) => waiting(a) - waiting(b) || a.number - b.number)
            .map((guest) => (
              <GuestRow key={guest.number} guest={guest} />
            ))}
        </tbody>
      </table>
    </div>
  );
}

function GuestRow({ guest }: { readonly guest: Guest }): JSX.Element {
  const { number, name, state, blocks, hashesPerSecond, lastSeenSeconds } = guest;
  return (
    <tr class={lastSeenSeconds > 0 ? 'away' : ''}>
      <th scope="row">
        <span class="node-name">
          <NodeBadge id={guestLabel(number)} />
          {state === 'hidden' ? <s>{name}</s> : <bdi>{name}</bdi>}
        </span>
      </th>
      <td>{blocks}</td>
      <td>{lastSeenSeconds > 0 ? t('class.away') : hashesPerSecond === 0 ? '–' : hashRate(hashesPerSecond)}</td>
      <td>
        {state === 'waiting' && <Change guest={guest} to="here" text={t('class.admit')} />}
        {state === 'waiting' && <Change guest={guest} to="hidden" text={t('class.admit.hidden')} />}
        {state === 'here' && <Change guest={guest} to="hidden" text={t('class.hide')} />}
        {state === 'hidden' && <Change guest={guest} to="here" text={t('class.unhide')} />}
        <Change guest={guest} to="removed" text={t('class.remove')} />
      </td>
    </tr>
  );
}

interface ChangeProps {
  readonly guest: Pick<Guest, 'number' | 'name'>;
  readonly to: Exclude<Guest['state'], 'waiting'>;
  readonly text: string;
}

function Change({ guest: { number, name }, to, text }: ChangeProps): JSX.Element {
  return (
    <button
      type="button"
      class="small"
      aria-label={`${text}: ${name}`}
      onClick={() =>
        void changeClass(
          'POST /class/guests/:number',
          { params: { number }, body: { state: to } },
          t(`class.guest.${to}`, { name }),
        )
      }
    >
      {text}
    </button>
  );
}

/** List of the guests' messages, newest first. Each message is already in the chain or soon will be. */
function Messages({ view: { messages, guests } }: { readonly view: ClassView }): JSX.Element {
  if (messages.length === 0) return <p class="faint">{t('class.messages.none')}</p>;
  const shown = new Set(guests.flatMap(({ number, state }) => (state === 'here' ? [number] : [])));
  return (
    <div class="scroll" tabIndex={0} role="region" aria-label={t('class.messages')}>
      <h3>{t('class.messages.title')}</h3>
      <ol class="guest-messages">
        {messages.map(({ entryId, number, name, text, atMs }) => (
          <li key={entryId}>
            <NodeBadge id={guestLabel(number)} />
            <span class="text">
              <b>
                <bdi>{name}</bdi>
              </b>{' '}
              <a href={hrefOf({ name: 'entry', id: entryId })}>
                <bdi>{excerpt(text, MAX_TEXT)}</bdi>
              </a>
            </span>
            <time class="faint">{clockTime(atMs).slice(0, 5)}</time>
            {shown.has(number) && <Change guest={{ number, name }} to="hidden" text={t('class.hide')} />}
          </li>
        ))}
      </ol>
    </div>
  );
}

/**
 * Controls for ending the class. All nodes stop when it ends, so the user must first choose whether to keep the chain.
 */
function EndOfClass(): JSX.Element {
  const [step, setStep] = useState<'idle' | 'asks' | 'keep' | 'delete'>('idle');
  const end = async (chain: 'keep' | 'delete'): Promise<void> => {
    if (await changeClass('POST /class/end', { body: { chain } }, t('class.over'))) setStep(chain);
  };
  if (step === 'idle') {
    return (
      <p class="end">
        <button type="button" onClick={() => setStep('asks')}>
          {t('class.end')}…
        </button>
      </p>
    );
  }
  if (step !== 'asks') {
    return <p class="end">{t(`class.over.${step}`)}</p>;
  }
  return (
    <div class="end row" role="group" aria-label={t('class.end')}>
      <span>{t('class.end.ask')}</span>
      <button type="button" onClick={() => void end('keep')}>
        {t('class.end.keep')}
      </button>
      <button type="button" onClick={() => void end('delete')}>
        {t('class.end.delete')}
      </button>
      <button type="button" onClick={() => setStep('idle')}>
        {t('class.end.cancel')}
      </button>
    </div>
  );
}
