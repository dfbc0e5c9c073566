import type { JSX } from 'preact';
import type { Block } from '../../consensus/block.js';
import { targetOf } from '../../consensus/target.js';
import { count, t } from '../../page/model/format.js';
import { headerSegments } from '../../page/proof/proof-bytes.js';
import { Fact } from '../../page/ui/fact.jsx';
import { HashChip } from '../../page/ui/hash-chip.jsx';

export const HASH_DIGITS = 64;

interface HashingProps {
  readonly block: Block;
  /** Until the reader has asked for the hash, question marks take its place. */
  readonly showsHash: boolean;
  /** The blocks that the reader has hashed by hand. */
  readonly tries: readonly Block[];
}

/** Shows what a miner computes: the bytes of a header, their hash, and the target that the hash has to meet. */
export function HashingPicture({ block, showsHash, tries }: HashingProps): JSX.Element {
  const target = (targetOf(block.header.bits) ?? 0n).toString(16).padStart(HASH_DIGITS, '0');
  const outcome = !showsHash ? 'unknown' : block.hash <= target ? 'below' : 'above';
  return (
    <figure class="panel hashing">
      <h2>{t('header.bytes')}</h2>
      <dl>
        {headerSegments().map(({ name, from, to }, i, all) => {
          const isNonce = i === all.length - 1;
          return (
            <div key={name} class={`field-${i} ${isNonce ? 'nonce' : ''}`}>
              <dt>{name}</dt>
              <dd>
                <code>{Buffer.from(block.bytes.subarray(from, to)).toString('hex')}</code>
                {isNonce && ` = ${count(block.header.nonce)}`}
              </dd>
            </div>
          );
        })}
      </dl>
      <p class="twice">{t('learn.work.twice')}</p>
      <dl>
        <Digits name={t('header.hash')} digits={showsHash ? block.hash : '?'.repeat(HASH_DIGITS)} />
        <Digits name={t('header.target')} digits={target} />
      </dl>
      <p class={`outcome-of-try ${outcome}`}>{t(`learn.work.${outcome}`)}</p>
      <ol class="tries" aria-live="polite">
        {tries.map(({ header: { nonce }, hash }) => (
          <li key={nonce}>
            {t('learn.work.nonce', { nonce })} <HashChip hash={hash} />
          </li>
        ))}
      </ol>
      <figcaption class="faint">{t('learn.work.reversed')}</figcaption>
    </figure>
  );
}

export function Digits({ name, digits }: { readonly name: string; readonly digits: string }): JSX.Element {
  const rest = digits.replace(/^0+/, '');
  return (
    <Fact name={name}>
      <code>
        <b>{'0'.repeat(digits.length - rest.length)}</b>
        {rest}
      </code>
    </Fact>
  );
}
