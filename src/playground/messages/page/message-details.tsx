import type { JSX } from 'preact';
import { clockTime, t } from '../../../page/model/format.js';
import { printable } from '../../../page/model/printable.js';
import { Fact } from '../../../page/ui/fact.jsx';
import { NodeName } from '../../../page/ui/node-badge.jsx';
import type { Arrow } from '../conversation.js';
import { KINDS, protoFileOf, protoNameOf } from '../kinds.js';
import { labelOf, purposeOf } from '../labels.js';

interface Props {
  readonly arrow: Arrow;
  /** The response to a request, or the request of a response. */
  readonly partner: Arrow | undefined;
  readonly onSelect: (arrow: Arrow) => void;
  readonly onClose: () => void;
}

export function MessageDetails({ arrow, partner, onSelect, onClose }: Props): JSX.Element {
  const { kind, from, to, sentMs, receivedMs } = arrow;
  const name = protoNameOf(kind);
  const purpose = purposeOf(kind);
  const { bitcoin } = KINDS[kind];
  const timeAt = (ms: number | undefined): string => (ms === undefined ? t('messages.notRecorded') : clockTime(ms));
  return (
    <>
      <div class="title">
        <h3>
          <bdi>{printable(labelOf(arrow))}</bdi>
        </h3>
        <button type="button" aria-label={t('messages.close')} onClick={onClose}>
          ✕
        </button>
      </div>
      <p class="ends">
        <NodeName id={from} /> {kind === 'closed' ? '✕' : '→'} <NodeName id={to} />
        {partner !== undefined && (
          <button type="button" onClick={() => onSelect(partner)}>
            {t(arrow.role === 'request' ? 'messages.toResponse' : 'messages.toRequest')}
          </button>
        )}
      </p>
      {purpose !== undefined && <p>{purpose}</p>}
      {name !== undefined && (
        <Facts
          rows={[
            [protoFileOf(kind), name],
            ['Bitcoin', bitcoin ?? t('messages.noEquivalent')],
            [t('block.size'), t('block.bytes', { n: arrow.bytes })],
            [t('messages.sent'), timeAt(sentMs)],
            [t('messages.received'), timeAt(receivedMs)],
          ]}
        />
      )}
      <Facts class="fields" rows={flatten(arrow.fields, '')} />
    </>
  );
}

type Row = readonly [name: string, value: string];

function Facts({ rows, class: extra }: { readonly rows: readonly Row[]; readonly class?: string }): JSX.Element {
  return (
    <dl class={extra}>
      {rows.map(([name, value]) => (
        <Fact key={name} name={name}>
          <bdi>{printable(value)}</bdi>
        </Fact>
      ))}
    </dl>
  );
}

/** Lists nested fields by their paths, such as `block.transactions[1].data`. */
function flatten(value: unknown, path: string): Row[] {
  if (Array.isArray(value)) {
    return value.length === 0 ? [[path, '[]']] : value.flatMap((item, i) => flatten(item, `${path}[${i}]`));
  }
  if (typeof value !== 'object' || value === null) return [[path, String(value)]];
  return Object.entries(value).flatMap(([name, inner]) => flatten(inner, path === '' ? name : `${path}.${name}`));
}
