import { computed } from '@preact/signals';
import { useId, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { locale } from '../../../common/text/texts.js';
import { clockTime, duration, t } from '../../../page/model/format.js';
import { printable } from '../../../page/model/printable.js';
import { nodeColour, NodeName } from '../../../page/ui/node-badge.jsx';
import { delayOf, timeOf, type Arrow } from '../conversation.js';
import { isFold, type Fold, type Row } from '../fold.js';
import { foldLabelOf, labelOf } from '../labels.js';
import type { Layout, Placed } from '../layout.js';

/**
 * A label is above its arrow, unless other arrows would cross it or the columns are too narrow. Then all labels are
 * beside the columns. Heights are in em, so that the diagram grows with the text on a projector.
 */
const LABELS = { above: { lineEm: 2.2, arrowEm: 1.75 }, beside: { lineEm: 1.8, arrowEm: 0.9 } };
const MAX_COLUMNS_WITH_LABELS_ABOVE = 5;
/** In the live diagram, more columns than this leave no room beside them. */
const MAX_COLUMNS_WITH_LABELS_BESIDE = 14;
const KEY_STEPS: Readonly<Record<string, number>> = {
  ArrowUp: -1,
  ArrowDown: 1,
  PageUp: -8,
  PageDown: 8,
  Home: -Infinity,
  End: Infinity,
};
/** The view follows new messages while it is scrolled to within this distance of its end. */
const NEAR_END_PX = 30;
/** Only this many lines above and below the view's top are drawn. Drawing a thousand would freeze the page under load. */
const DRAWN_LINES = 40;

interface Props {
  readonly name: string;
  /** Otherwise only screen readers get the name. */
  readonly showsName: boolean;
  readonly columns: readonly string[];
  readonly layout: Layout;
  /** Says what is missing, above the oldest row. */
  readonly note: string;
  /** By node. For earlier messages and for other nodes, it is unknown whether a message has arrived. */
  readonly completeSinceMs: ReadonlyMap<string, number>;
  /** Whether the view follows the newest messages. A single block's journey is read from its start. */
  readonly follows: boolean;
  readonly selected: Row | undefined;
  readonly onSelect: (row: Row | undefined) => void;
  readonly onToggle: (fold: Fold) => void;
}

/** A sequence diagram. For the keyboard and for screen readers, it is a list of messages. */
export function Diagram(props: Props): JSX.Element {
  const { name, showsName, columns, layout, note, completeSinceMs, follows, selected, onSelect, onToggle } = props;
  const { placed, lines } = layout;
  const prefix = useId();
  const list = useRef<HTMLDivElement>(null);
  const [scrolled, setScrolled] = useState({ line: 0, isAtEnd: follows });
  const isFollowing = scrolled.isAtEnd && selected === undefined;
  // A scroll event can arrive after the diagram was removed, when `list` is already empty.
  const measure = ({ scrollTop, scrollHeight, clientHeight }: HTMLElement): void => {
    const line = Math.round((lines * scrollTop) / Math.max(1, scrollHeight));
    const isAtEnd = follows && scrollHeight - scrollTop - clientHeight < NEAR_END_PX;
    if (line !== scrolled.line || isAtEnd !== scrolled.isAtEnd) setScrolled({ line, isAtEnd });
  };
  const justOpened = useRef<string | undefined>(undefined);
  // A fold that opens in the lower half moves to the middle, or its messages would be out of view.
  useLayoutEffect(() => {
    const view = list.current!;
    const row = justOpened.current === undefined ? null : document.getElementById(prefix + justOpened.current);
    justOpened.current = undefined;
    if (row === null) return;
    const belowTop = row.getBoundingClientRect().bottom - view.getBoundingClientRect().top;
    view.scrollTop += Math.max(0, belowTop - view.clientHeight / 2);
  }, [layout]);
  useLayoutEffect(() => {
    const view = list.current!;
    if (!isFollowing) return selected === undefined ? measure(view) : undefined;
    const toEnd = (): void => void (view.scrollTop = view.scrollHeight);
    toEnd();
    const observer = new ResizeObserver(toEnd);
    observer.observe(view);
    return () => observer.disconnect();
  }, [isFollowing, layout, note]);
  useLayoutEffect(() => {
    list.current!.querySelector('[aria-selected=true]')?.scrollIntoView({ block: 'nearest' });
  }, [selected?.id]);
  const colours = useColours(columns);

  const toggle = (fold: Fold): void => {
    // The fold stays in view, although its messages move the end away.
    setScrolled({ ...scrolled, isAtEnd: false });
    if (placed.some(({ row, isUnfolded }) => row.id === fold.id && !isUnfolded)) justOpened.current = fold.id;
    onToggle(fold);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === 'Escape') return onSelect(undefined);
    if ((event.key === 'Enter' || event.key === ' ') && selected !== undefined && isFold(selected)) {
      event.preventDefault();
      return toggle(selected);
    }
    const step = KEY_STEPS[event.key];
    if (step === undefined) return;
    event.preventDefault();
    const at = selected === undefined ? placed.length : placed.findIndex(({ row }) => row.id === selected.id);
    onSelect(placed[Math.max(0, Math.min(placed.length - 1, at + step))]?.row);
  };
  const hasRoomBeside = !follows || columns.length <= MAX_COLUMNS_WITH_LABELS_BESIDE;
  const isCrowded = layout.hasCrossings || columns.length > MAX_COLUMNS_WITH_LABELS_ABOVE;
  const labels = isCrowded && hasRoomBeside ? 'beside' : 'above';
  const { lineEm, arrowEm } = LABELS[labels];
  const xOf = (nodeId: string): number => (100 * (columns.indexOf(nodeId) + 0.5)) / columns.length;
  const exchange = selected === undefined || isFold(selected) ? null : selected.exchange;
  const classOf = (arrow: Arrow): string => {
    const isTied = arrow.id === selected?.id || (exchange !== null && arrow.exchange === exchange);
    const isBad = arrow.kind === 'closed' || arrow.facts.result === 'rejected';
    return `${colours[columns.indexOf(arrow.from)]} ${arrow.role} ${isTied ? 'tied' : ''} ${isBad ? 'refusal' : ''}`;
  };
  const topLine = isFollowing ? lines : Math.min(lines, scrolled.line);
  const drawn = placed.filter(
    ({ row, line, endLine }) =>
      row.id === selected?.id || (endLine >= topLine - DRAWN_LINES && line <= topLine + DRAWN_LINES),
  );

  const drawArrow = ({ row: arrow, line, endLine }: Placed): JSX.Element | null => {
    if (isFold(arrow)) return null;
    const isKnown = timeOf(arrow) > (completeSinceMs.get(arrow.to) ?? Infinity);
    const isUnderway = isKnown && arrow.kind !== 'closed' && arrow.receivedMs === undefined;
    const [start, end] = [xOf(arrow.from), xOf(arrow.to)];
    // The midpoint could be another node's line, which would look like the receiver.
    const halfColumnEarly = end - (Math.sign(end - start) * 50) / columns.length;
    return (
      <line
        key={arrow.id}
        class={`${classOf(arrow)} ${arrow.kind}`}
        x1={`${start}%`}
        x2={`${isUnderway ? halfColumnEarly : end}%`}
        y1={`${line * lineEm + arrowEm}em`}
        y2={`${(isUnderway ? line + 0.15 : endLine) * lineEm + arrowEm}em`}
        marker-end={arrow.kind === 'closed' ? undefined : `url(#${prefix}head)`}
      />
    );
  };
  const drawRow = (one: Placed): JSX.Element => {
    const { row, line, isUnfolded } = one;
    const isSelected = row.id === selected?.id;
    return (
      <div
        key={row.id}
        id={prefix + row.id}
        class={`${isFold(row) ? 'fold' : `message ${classOf(row)}`} ${isUnfolded ? 'unfolded' : ''}`}
        style={{ top: `${line * lineEm}em`, height: `${lineEm}em` }}
        role="option"
        aria-posinset={placed.indexOf(one) + 1}
        aria-setsize={placed.length}
        aria-selected={isSelected}
        onClick={() => (isFold(row) ? toggle(row) : onSelect(isSelected ? undefined : row))}
      >
        {isFold(row) ? (
          <FoldLabel fold={row} isOpen={isUnfolded} />
        ) : (
          <ArrowLabel arrow={row} middle={(xOf(row.from) + xOf(row.to)) / 2} />
        )}
      </div>
    );
  };
  return (
    <div class="diagram-frame">
      <div
        ref={list}
        class={`diagram labels-${labels} ${hasRoomBeside ? '' : 'dense'}`}
        style={{ '--columns': columns.length }}
        role={placed.length === 0 ? 'group' : 'listbox'}
        tabIndex={0}
        aria-label={name}
        aria-describedby={`${prefix}note`}
        aria-activedescendant={drawn.some(({ row }) => row.id === selected?.id) ? prefix + selected?.id : undefined}
        onKeyDown={onKeyDown}
        onScroll={(event) => measure(event.currentTarget)}
        onBlur={() => selected !== undefined && isFold(selected) && onSelect(undefined)}
      >
        <div class="heads" aria-hidden="true">
          {showsName && <p class="caption">{name}</p>}
          <div class="columns">
            {columns.map((nodeId) => (
              <span key={nodeId} title={printable(nodeId)}>
                <NodeName id={nodeId} />
              </span>
            ))}
          </div>
        </div>
        <p id={`${prefix}note`} class="faint missing" aria-hidden="true">
          {note}
        </p>
        <div class="rows" style={{ height: `${(lines + 0.25) * lineEm}em` }}>
          <svg aria-hidden="true">
            <marker
              id={`${prefix}head`}
              viewBox="0 0 8 8"
              refX="8"
              refY="4"
              markerWidth="9"
              markerHeight="9"
              markerUnits="userSpaceOnUse"
              orient="auto"
            >
              <path d="M0 0 8 4 0 8z" />
            </marker>
            {columns.map((nodeId) => (
              <line key={nodeId} class="life" x1={`${xOf(nodeId)}%`} x2={`${xOf(nodeId)}%`} y2="100%" />
            ))}
            {drawn.map(drawArrow)}
          </svg>
          {drawn.map(drawRow)}
        </div>
      </div>
      {follows && !scrolled.isAtEnd && selected === undefined && (
        <button
          type="button"
          class="to-newest"
          onClick={() => {
            setScrolled({ line: lines, isAtEnd: true });
            list.current!.focus();
          }}
        >
          <span aria-hidden="true">↓</span> {t('messages.newest')}
        </button>
      )}
    </div>
  );
}

/** Reading `nodeColour` while drawing would draw the diagram again after every event of every node. */
function useColours(columns: readonly string[]): string[] {
  return useMemo(() => computed(() => columns.map(nodeColour).join()), [columns]).value.split(',');
}

function FoldLabel({ fold, isOpen }: { readonly fold: Fold; readonly isOpen: boolean }): JSX.Element {
  return (
    <span class="summary">
      <span aria-hidden="true">{isOpen ? '▾' : '▸'}</span> <bdi>{printable(foldLabelOf(fold))}</bdi>{' '}
      <small>({t('messages.fold.size', { n: fold.arrows.length })})</small>
      <span class="unseen"> {t(isOpen ? 'messages.fold.close' : 'messages.fold.open')}</span>
    </span>
  );
}

/** @param middle the position of the arrow's centre, in percent. */
function ArrowLabel({ arrow, middle }: { readonly arrow: Arrow; readonly middle: number }): JSX.Element {
  const atMs = timeOf(arrow);
  // Formatting a time is the slowest part of a row, and a row is drawn again at each scroll and each read.
  const time = useMemo(() => clockTime(atMs), [atMs, locale()]);
  const delayMs = delayOf(arrow);
  const sign = arrow.kind === 'closed' ? '✕ ' : arrow.role === 'response' ? '↩ ' : '';
  return (
    <>
      <time aria-hidden="true">{time}</time>
      <span class="unseen">{printable(`${arrow.from} → ${arrow.to}: `)}</span>
      <span class="label" style={{ '--middle': `${middle}cqw` }}>
        {sign}
        <bdi>{printable(labelOf(arrow))}</bdi>
        {delayMs !== undefined && <small> · {duration(delayMs)}</small>}
      </span>
    </>
  );
}
