import type { JSX } from 'preact';
import type { Members } from '../../../client/answers.js';
import { count, t } from '../../../page/model/format.js';
import { excerpt, printable } from '../../../page/model/printable.js';

type Member = Members['members'][number];

const COLUMNS = ['reachable', 'voting', 'final', 'clock', 'release'] as const;
const UNKNOWN = '–';

export function MemberRows({ members }: { readonly members: readonly Member[] }): JSX.Element {
  return (
    <table class="member-rows">
      <thead>
        <tr>
          <th scope="col">{t('log.member.name')}</th>
          {COLUMNS.map((column) => (
            <th key={column} scope="col">
              {t(`log.member.${column}`)}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {members.map((member) => (
          <MemberRow key={member.name} member={member} />
        ))}
      </tbody>
    </table>
  );
}

function MemberRow({ member }: { readonly member: Member }): JSX.Element {
  const { name, state, isOwn, isProposer, finalHeight, clockAheadSeconds: ahead, release } = member;
  const yesIf = (isSo: boolean): string => (state === 'unknown' ? UNKNOWN : t(isSo ? 'log.yes' : 'log.no'));
  const cells = {
    reachable: yesIf(state !== 'unreachable'),
    voting: yesIf(state === 'voting'),
    final: finalHeight == null ? UNKNOWN : count(finalHeight),
    clock: ahead == null ? UNKNOWN : `${ahead > 0 ? '+' : ''}${count(ahead)} s`,
    release: excerpt(release ?? UNKNOWN, 24),
  };
  return (
    <tr class={state === 'voting' || state === 'unknown' ? '' : 'down'}>
      <th scope="row">
        <bdi>{printable(name)}</bdi> {isOwn && <span class="tag">{t('log.member.own')}</span>}{' '}
        {isProposer && state !== 'unreachable' && <span class="tag">{t('log.member.proposes')}</span>}
      </th>
      {COLUMNS.map((column) => (
        <td key={column} data-label={t(`log.member.${column}`)}>
          {cells[column]}
        </td>
      ))}
    </tr>
  );
}
