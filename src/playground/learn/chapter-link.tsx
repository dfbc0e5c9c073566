import type { JSX } from 'preact';
import { t } from '../../page/model/format.js';
import { learn, learnHref } from '../../page/model/route.js';

interface ChapterLinkProps extends Omit<JSX.IntrinsicElements['a'], 'href' | 'onClick' | 'role'> {
  /** A chapter's address, or a lesson's name. Undefined closes the lesson. */
  readonly to: string | undefined;
}

/** Opens a chapter in this page. A click with a modifier key is left to the browser, which opens a new tab. */
export function ChapterLink({ to, ...attributes }: ChapterLinkProps): JSX.Element {
  const open = (event: MouseEvent): void => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    learn(to);
  };
  return <a {...attributes} href={learnHref(to)} onClick={open} />;
}

export function MoneyLink(): JSX.Element {
  return <ChapterLink to="money">{t('learn.toMoney.name')}</ChapterLink>;
}

export function RulesLink(): JSX.Element {
  return <ChapterLink to="rules">{t('top.rules')}</ChapterLink>;
}
