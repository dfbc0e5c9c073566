import type { Signal } from '@preact/signals';
import type { JSX } from 'preact';
import { locale } from '../../../../common/text/texts.js';
import { targetOf } from '../../../../consensus/target.js';
import { t } from '../../../../page/model/format.js';
import { HexField, SegmentNames } from '../../../../page/proof/hex-field.jsx';
import { headerSegments } from '../../../../page/proof/proof-bytes.js';
import { Digits, HASH_DIGITS } from '../../hashing-picture.jsx';
import { hashTransactions, judgeHeader, type JudgedHeader } from './check.js';
import { effortOf, roughly } from './effort.js';
import { readPasted, reversedFields } from './pasted.js';
import { AMOUNT_170, COINBASE_170, HEADER_170, HEADER_840000, payment170 } from './real-blocks.js';
import '../../../../page/proof/proof.css';
import './pictures.css';

const SATOSHIS_PER_BITCOIN = 1e8;

function titleOf(height: number, hex: string): string {
  const date = new Date(judgeHeader(hex).header.time * 1_000);
  const day = date.toLocaleDateString(locale(), { dateStyle: 'long', timeZone: 'UTC' });
  return t('rules.bitcoin.block', { height, day });
}

interface HeaderProps {
  readonly height: number;
  readonly real: string;
  readonly hex: Signal<string>;
  readonly showsHash: boolean;
}

export function HeaderPicture({ height, real, hex, showsHash }: HeaderProps): JSX.Element {
  const segments = headerSegments();
  const change = (to: string): void => void (hex.value = to);
  return (
    <figure class="panel hashing bitcoin">
      <Title text={titleOf(height, real)} undo={hex.value === real ? undefined : () => change(real)} />
      <SegmentNames segments={segments} />
      <HexField name={t('header.bytes')} hex={hex.value} before={real} segments={segments} onChange={change} />
      <Work {...judgeHeader(hex.value)} showsHash={showsHash} />
    </figure>
  );
}

export function MerklePicture({ amount }: { readonly amount: Signal<string> }): JSX.Element {
  const { ids, root } = hashTransactions([COINBASE_170, payment170(amount.value)]);
  const { merkleRoot } = judgeHeader(HEADER_170).header;
  const bitcoins = Number(Buffer.from(amount.value, 'hex').readBigInt64LE()) / SATOSHIS_PER_BITCOIN;
  const change = (to: string): void => void (amount.value = to);
  return (
    <figure class="panel hashing bitcoin">
      <Title
        text={titleOf(170, HEADER_170)}
        undo={amount.value === AMOUNT_170 ? undefined : () => change(AMOUNT_170)}
      />
      <div class="row">
        {t('rules.bitcoin.amount')}
        <HexField name={t('rules.bitcoin.amount')} hex={amount.value} before={AMOUNT_170} onChange={change} />
        <strong>= {bitcoins.toLocaleString(locale(), { maximumFractionDigits: 8 })} BTC</strong>
      </div>
      <dl>
        <Digits name={t('rules.bitcoin.rewardId')} digits={ids[0]!} />
        <Digits name={t('rules.bitcoin.paymentId')} digits={ids[1]!} />
      </dl>
      <p class="twice">{t('learn.work.twice')}</p>
      <dl class="field-2">
        <Digits name={t('header.root')} digits={root} />
        <Digits name={t('rules.bitcoin.inHeader')} digits={merkleRoot} />
      </dl>
      <Outcome isGood={root === merkleRoot} text={t(`rules.bitcoin.root.${root === merkleRoot ? 'same' : 'other'}`)} />
      <figcaption class="faint">{t('learn.work.reversed')}</figcaption>
    </figure>
  );
}

export function SpeedPicture({ perSecond }: { readonly perSecond: number }): JSX.Element {
  const block = (height: number, hex: string): JSX.Element => {
    const { hashes, time } = effortOf(judgeHeader(hex).header, perSecond);
    return (
      <p class="effort">
        {titleOf(height, hex)} <strong>{time}</strong>
        <span class="faint">{t('rules.bitcoin.hashes', { hashes })}</span>
      </p>
    );
  };
  return (
    <figure class="panel hashing bitcoin">
      <h2>{t('rules.bitcoin.speed', { hashes: roughly(perSecond) })}</h2>
      {block(170, HEADER_170)}
      {block(840_000, HEADER_840000)}
    </figure>
  );
}

export function PastePicture({ text, perSecond }: { text: Signal<string>; perSecond: number }): JSX.Element {
  const pasted = readPasted(text.value);
  const judged = pasted.kind === 'header' ? judgeHeader(pasted.hex) : undefined;
  const fields = pasted.kind === 'header' ? reversedFields(pasted.hex) : [];
  return (
    <figure class="panel hashing bitcoin">
      <h2 id="pasted-header">{t('rules.bitcoin.paste.field')}</h2>
      <textarea
        aria-labelledby="pasted-header"
        rows={4}
        spellcheck={false}
        autocapitalize="off"
        value={text.value}
        onInput={({ currentTarget }) => (text.value = currentTarget.value)}
      />
      {judged !== undefined && <Work {...judged} showsHash />}
      <p role="status">
        {pasted.kind !== 'header' && t(`rules.bitcoin.paste.${pasted.kind}`, pasted)}
        {fields.length > 0 && t('rules.bitcoin.paste.byteOrder', { fields })}
        {judged?.result === 'passes' && t('rules.bitcoin.paste.effort', effortOf(judged.header, perSecond))}
      </p>
      {judged?.result === 'passes' && <p>{t('rules.bitcoin.alone')}</p>}
    </figure>
  );
}

function Title({ text, undo }: { readonly text: string; readonly undo: (() => void) | undefined }): JSX.Element {
  return (
    <div class="row title">
      <h2>{text}</h2>
      <button type="button" style={{ visibility: undo ? 'visible' : 'hidden' }} onClick={undo}>
        {t('proof.undo')}
      </button>
    </div>
  );
}

function Work({ header, hash, result, showsHash }: JudgedHeader & { readonly showsHash: boolean }): JSX.Element {
  const target = targetOf(header.bits)?.toString(16).padStart(HASH_DIGITS, '0');
  return (
    <>
      <p class="twice">{t('learn.work.twice')}</p>
      <dl>
        <Digits name={t('header.hash')} digits={showsHash ? hash : '?'.repeat(HASH_DIGITS)} />
        {target !== undefined && <Digits name={t('header.target')} digits={target} />}
      </dl>
      <Outcome isGood={result === 'passes'} text={showsHash ? t(`rules.bitcoin.verdict.${result}`) : ''} />
    </>
  );
}

function Outcome({ isGood, text }: { readonly isGood: boolean; readonly text: string }): JSX.Element {
  return (
    <p class={`outcome-of-try ${isGood ? 'below' : 'above'}`} role="status">
      {text}
    </p>
  );
}
