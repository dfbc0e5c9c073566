import type { JSX } from 'preact';
import { t } from '../../../page/model/format.js';
import { Action } from './action.jsx';
import { newChain, toChain } from './calls.js';
import { lab } from './lab.js';

/** The menu's items that start a new chain or switch to a kept one. A lesson's chain is reached through its lesson. */
export function ChainMenu(): JSX.Element {
  const chains = lab.value?.chains ?? [];
  const kept = chains.length > 1 ? chains.filter(({ lesson }) => lesson === undefined) : [];
  return (
    <>
      <Action name={t('lab.new.name')} calls={() => newChain()} done={t('lab.new.done')}>
        {t('lab.new')}
      </Action>
      {kept.map(({ name, isCurrent }) => (
        <Action key={name} calls={() => toChain(name)} done={t('lab.back.done', { name })} isPressed={isCurrent}>
          {t('lab.chain', { name })}
        </Action>
      ))}
    </>
  );
}
