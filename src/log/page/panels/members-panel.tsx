import type { ComponentChildren, JSX } from 'preact';
import { list, t } from '../../../page/model/format.js';
import { home, homeUrl } from '../../../page/model/network.js';
import { printable } from '../../../page/model/printable.js';
import { Panel } from '../../../page/ui/panel.jsx';

/** Shows the current member list and its pending changes. Renders nothing in a network without members. */
export function MembersPanel({ children }: { readonly children?: ComponentChildren }): JSX.Element | null {
  const { memberList, voters = [] } = home.value?.status ?? {};
  if (memberList === undefined) return null;
  const { version, fingerprint, pending, notes } = memberList;
  const aside = (
    <span class="faint">{version === 0 ? t('members.versionZero') : t('members.version', { version })}</span>
  );
  return (
    <Panel title={t('members.title')} url={`${homeUrl()}/members`} aside={aside} class="member-list">
      {children ?? <p>{list(voters.map(printable))}</p>}
      <p class="faint">
        {t('members.fingerprint')} <code>{printable(fingerprint)}</code>
      </p>
      <Sentences title={t('members.pending')} texts={pending} />
      <Sentences title={t('members.notes')} texts={notes} />
    </Panel>
  );
}

/** Lists texts under a heading. The texts come from the node and are always in English. */
export function Sentences({
  title,
  texts,
}: {
  readonly title: string;
  readonly texts: readonly string[];
}): JSX.Element | null {
  if (texts.length === 0) return null;
  return (
    <>
      <h3>{title}</h3>
      <ul lang="en">
        {texts.map((text) => (
          <li key={text}>{printable(text)}</li>
        ))}
      </ul>
    </>
  );
}
