import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import type { ClassView } from '../../../client/answers.js';
import { guestLabel } from '../../../common/chain-words/guest-label.js';
import { minerName } from '../../../page/model/miner-name.js';
import { rich, t } from '../../../page/model/format.js';
import { lastMiners } from '../../../page/model/last-miners.js';
import { NodeBadge, NodeName } from '../../../page/ui/node-badge.jsx';
import { AddressGone } from './address-gone.jsx';
import { HiddenCode } from './hidden-code.jsx';
import { QrCode } from './qr-code.jsx';
import { isConnected, type Guest } from './watch-class.js';

/** While guests are joining, the QR code replaces the block tree so that it can be scanned from the back row. */
const isJoining = signal(true);
const MAX_NAMES = 60;
const MAX_SCORES = 10;
const MAX_FINDERS = 5;

export function ClassBoard({ view }: { readonly view: ClassView }): JSX.Element {
  if (view.isAddressGone) return <AddressGone />;
  if (view.url === '') return <HiddenCode />;
  const guests = view.guests.filter(({ state }) => state === 'here' || state === 'hidden');
  return (
    <section class={`board ${isJoining.value ? 'joining' : ''}`} aria-label={t('class.title')}>
      <figure>
        <QrCode link={view.url} />
      </figure>
      {isJoining.value ? (
        <Joining view={view} guests={guests.filter(isConnected)} />
      ) : (
        <Results view={view} guests={guests} />
      )}
    </section>
  );
}

interface PartProps {
  readonly view: ClassView;
  readonly guests: readonly Guest[];
}

function joinDetails({ url, code }: ClassView): Record<'link' | 'code', JSX.Element> {
  return { link: <b class="link">{new URL(url).origin}</b>, code: <b class="link code">{code}</b> };
}

function Joining({ view, guests }: PartProps): JSX.Element {
  return (
    <div class="how">
      <h2>{view.isOpen ? t('class.open') : t('class.closed')}</h2>
      <ol class="steps">
        <li>{t('class.step.wifi')}</li>
        <li>{rich('class.step.scan', joinDetails(view))}</li>
        <li>{t('class.step.name')}</li>
      </ol>
      <p>{guests.length === 0 ? t('class.nobody') : t('class.here', { phones: guests.length })}</p>
      <p class="names">
        {guests.slice(-MAX_NAMES).map(({ number }) => (
          <NodeName key={number} id={guestLabel(number)} />
        ))}
      </p>
      <button type="button" class="primary" onClick={() => (isJoining.value = false)}>
        {t('class.show.blocks')}
      </button>
    </div>
  );
}

function Results({ view, guests }: PartProps): JSX.Element {
  const best = guests
    .filter(({ blocks }) => blocks > 0)
    .toSorted((a, b) => b.blocks - a.blocks || a.number - b.number)
    .slice(0, MAX_SCORES);
  return (
    <>
      <div class="how">
        <p>{rich('class.join', joinDetails(view))}</p>
        <p class="faint">{t(`class.here.${view.mode}`, { phones: guests.filter(isConnected).length })}</p>
        <button type="button" onClick={() => (isJoining.value = true)}>
          {t('class.show.code')}
        </button>
      </div>
      <div class="finders">
        <h2>{t('class.last')}</h2>
        <ol>
          {lastMiners(MAX_FINDERS).map(({ hash, height, miner }) => (
            <li key={hash}>
              <span class="height">{height}</span>
              <NodeName id={miner} />
            </li>
          ))}
        </ol>
      </div>
      <div class="score">
        <h2>{t('class.score')}</h2>
        {best.length === 0 && <p class="faint">{t('class.score.none')}</p>}
        <ol>
          {best.map(({ number, blocks }) => (
            <li key={number} aria-label={t('class.score.of', { name: minerName(guestLabel(number)), blocks })}>
              <NodeBadge id={guestLabel(number)} />
              <bdi>{minerName(guestLabel(number))}</bdi>
              <b>{blocks}</b>
            </li>
          ))}
        </ol>
      </div>
    </>
  );
}
