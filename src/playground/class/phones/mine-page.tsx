import type { JSX } from 'preact';
import { guestColour, guestNumber } from '../../../common/chain-words/guest-label.js';
import { rich, t } from '../../../common/text/texts.js';
import { LanguageSwitch } from '../../../page/language/language.jsx';
import { Composer } from './composer.jsx';
import type { Work } from './messages.js';
import { isMining, lastTry, mine, triesPerSecond } from './miner.js';
import { limitOf, oddsInWords, roughly } from './odds.js';
import { dismissOwnBlock, link, notice, ownBlock, room, work, type Finder, type Me } from './room.js';

/**
 * Number of leading hash digits shown. The remaining digits practically never decide whether a hash meets the target.
 */
const SHOWN_DIGITS = 16;
const ODDS_SECONDS = 60;

export function MinePage({ guest }: { readonly guest: Me }): JSX.Element {
  const isOn = isMining.value;
  const { guests, blocks } = room.value;
  return (
    <main class={`mining node-${guestColour(guest.number)}`}>
      <header>
        <Badge number={guest.number} />
        <bdi class="name">{guest.name}</bdi>
        {guests > 0 && <span class="faint">{t('phone.here', { phones: guests })}</span>}
      </header>
      {guest.state === 'hidden' && (
        <p class="faint">{t('phone.hidden', { guest: t('both.guest', { number: String(guest.number) }) })}</p>
      )}
      {ownBlock.value !== undefined && <Found height={ownBlock.value} />}
      <Stage mode={guest.mode} />
      <p class="notice" role="status">
        {notice.value}
      </p>
      <Composer />
      {blocks.length > 0 && <Finders blocks={blocks} own={guest.number} />}
      <LanguageSwitch />
      <div class="thumb">
        <button type="button" class={`large ${isOn ? 'on' : ''}`} aria-pressed={isOn} onClick={() => mine(!isOn)}>
          {isOn ? t('phone.stop') : t('phone.mine')}
        </button>
      </div>
    </main>
  );
}

/**
 * Shows a guest's number in the same colour as on the projector. `number` is null for a block that a node mined, which
 * gets a neutral badge.
 */
function Badge({ number }: { readonly number: number | null }): JSX.Element {
  return <span class={`badge node-${number === null ? 'stranger' : guestColour(number)}`}>{number ?? '·'}</span>;
}

/**
 * Shows what the phone is doing now. There is no progress bar, because failed hashes do not bring a block any closer.
 */
function Stage({ mode }: { readonly mode: Me['mode'] }): JSX.Element {
  const job = work.value;
  if (link.value === 'lost') {
    return (
      <section class="stage">
        <h1>{t('phone.lost.title')}</h1>
        <p>{t('phone.lost')}</p>
      </section>
    );
  }
  if (job === undefined) {
    return (
      <section class="stage">
        <h1>{t('phone.idle')}</h1>
      </section>
    );
  }
  if (!isMining.value) {
    return (
      <section class="stage">
        <h1>{t('phone.ready.title', { height: String(job.height) })}</h1>
        <p>{t('phone.ready')}</p>
      </section>
    );
  }
  return (
    <section class="stage">
      <h1>{t('phone.looking', { height: String(job.height) })}</h1>
      <Tries job={job} />
      <p>{rich('phone.speed', { tries: <b>{roughly(triesPerSecond.value)}</b> })}</p>
      <p>{rich('phone.chance', { odds: <b>{oddsInWords(triesPerSecond.value, job.tries, ODDS_SECONDS)}</b> })}</p>
      {mode === 'fastest' && <p class="faint">{t('phone.fastest')}</p>}
    </section>
  );
}

/** Shows a sample hash next to the limit that it must stay below. */
function Tries({ job }: { readonly job: Work }): JSX.Element {
  const hash = lastTry.value.slice(0, SHOWN_DIGITS);
  const limit = limitOf(job.tries).slice(0, SHOWN_DIGITS);
  return (
    <dl class="tries" aria-hidden="true">
      <dt>{t('phone.try')}</dt>
      <dd>{hash === '' ? '…' : <Digits text={hash} />}</dd>
      <dt>{t('phone.limit')}</dt>
      <dd>
        <Digits text={limit} />
      </dd>
    </dl>
  );
}

/** Shows a hash with its leading zeros in bold. */
function Digits({ text }: { readonly text: string }): JSX.Element {
  const zeros = /^0*/.exec(text)![0];
  return (
    <code>
      <b>{zeros}</b>
      {text.slice(zeros.length)}…
    </code>
  );
}

function Found({ height }: { readonly height: number }): JSX.Element {
  return (
    <section class="found" role="alert">
      <h2>{t('phone.found.title', { height: String(height) })}</h2>
      <p>{t('phone.found')}</p>
      <button type="button" onClick={dismissOwnBlock}>
        {t('phone.found.close')}
      </button>
    </section>
  );
}

/** Translates the label "guest 7", which the server sends in place of a hidden name. */
function shownName(name: string): string {
  const number = guestNumber(name);
  return number === undefined ? name : t('both.guest', { number: String(number) });
}

interface FindersProps {
  readonly blocks: readonly Finder[];
  readonly own: number;
}

function Finders({ blocks, own }: FindersProps): JSX.Element {
  return (
    <section>
      <h2>{t('phone.last')}</h2>
      <ol>
        {[...blocks]
          .sort((a, b) => b.height - a.height)
          .map(({ height, number, name }) => (
            <li key={height}>
              <span class="height">{height}</span>
              <Badge number={number} />
              <bdi>{number === own ? t('phone.you') : shownName(name)}</bdi>
            </li>
          ))}
      </ol>
    </section>
  );
}
