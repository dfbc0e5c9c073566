import { effect } from '@preact/signals';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { ComponentChildren, JSX } from 'preact';
import { totalOf } from '../../common/chain-words/contents.js';
import { t } from '../model/format.js';
import { blocks, home } from '../model/network.js';
import { nodeRules } from '../model/own-rules.js';
import { showRejection } from '../model/rejections.js';
import { replayed } from '../model/replay.js';
import { spreadOf } from '../model/spread.js';
import { reasonOf } from '../model/rest.js';
import { goTo } from '../model/route.js';
import { useAnswer } from '../ui/use-answer.js';
import {
  camera,
  chooseForm,
  extent,
  followTip,
  form,
  isFollowing,
  pan,
  reveal,
  resize,
  zoom,
  zoomBy,
} from './camera.js';
import { areTextsHidden, fetchTexts, hasCoins, loadCoinRules } from './card-texts.js';
import { ChipBar, ChipMark, Note } from './chips.jsx';
import { EdgeLine, FinalGround, TreeItem, type Detail } from './draw.jsx';
import { moveFocus } from './keyboard.js';
import { watchForm } from './own-form.js';
import { BreachNotes, RuleLegend } from './rule-marks.jsx';
import { branchNotes, finalEnd, scene, selectedHash, tree, watchExtent } from './scene.js';
import { watchForkPoints } from './fork-points.js';
import { watchOlderBlocks } from './older-blocks.js';
import { openCapsule, watchFolded } from './unfold.js';
import { loadDownTo, loadedFrom } from '../model/tree-window.js';
import type { BlockBox, Box } from '../model/tree-block.js';

/** A pointer movement shorter than this counts as a click, not a drag. */
const CLICK_PIXELS = 5;
/** Maximum number of boxes that are drawn at each level of detail. */
const FULL = 46;
const SOME = 84;
const ZOOM_STEP = 1.25;

/**
 * Sorts boxes in an order that does not change when branches swap lanes. This avoids moving elements within the DOM,
 * after which Chromium can keep painting them in their old state.
 */
function byPosition(a: Box, b: Box): number {
  return a.x - b.x || (a.key < b.key ? -1 : 1);
}

function byNode(a: { readonly nodeId: string }, b: { readonly nodeId: string }): number {
  return a.nodeId < b.nodeId ? -1 : 1;
}

/** No node serves the entries of an orphan. */
function hasText({ block, state }: BlockBox): boolean {
  const hasReward = hasCoins.value && block.height > 0 && block.rejection === undefined;
  return (totalOf(block) > 0 || hasReward) && state !== 'orphan';
}

/** The block tree. It follows the tip until the user pans. Its children appear in its frame. */
export function TreeWindow({ children }: { readonly children?: ComponentChildren }): JSX.Element {
  const ref = useRef<HTMLDivElement>(null);
  const [focused, setFocused] = useState<string | undefined>();
  const [isDragging, setDragging] = useState(false);
  const wantsFocus = useRef(false);
  const world = useRef<SVGGElement>(null);
  useEffect(watchExtent, []);
  useEffect(watchForm, []);
  useEffect(watchFolded, []);
  useEffect(watchForkPoints, []);
  useEffect(watchOlderBlocks, []);
  useAnswer(home.value?.status?.genesis ?? '', loadCoinRules);
  // Set the transform directly instead of re-rendering, because panning changes it on every frame.
  useLayoutEffect(
    () =>
      effect(() => {
        const { x, y } = camera.value;
        world.current!.style.transform = `translate(${x}px, ${y}px) scale(${zoom.value})`;
      }),
    [],
  );
  useEffect(() => {
    const element = ref.current!;
    const observer = new ResizeObserver(([entry]) => {
      const { width, height } = entry!.contentRect;
      // A removed element is reported with no size. The tree would start from that size when it returns.
      if (width > 0) resize(width, height);
    });
    observer.observe(element);
    const onWheel = (event: WheelEvent): void => {
      const isSideways = Math.abs(event.deltaX) > Math.abs(event.deltaY) || event.shiftKey;
      if (!event.ctrlKey && !isSideways) return;
      event.preventDefault();
      if (event.ctrlKey) zoomBy(Math.exp(-event.deltaY / 300), event.offsetX);
      else pan(-(event.deltaX || event.deltaY), 0);
    };
    element.addEventListener('wheel', onWheel, { passive: false });
    return () => {
      observer.disconnect();
      element.removeEventListener('wheel', onWheel);
    };
  }, []);

  const { boxes, edges } = scene.value;
  const detail: Detail = boxes.length <= FULL ? 'full' : boxes.length <= SOME ? 'some' : 'bare';
  const tipHash = replayed.value?.hash ?? home.value?.tip?.hash;
  const tipKey = tree.value.boxes.some(({ key }) => key === focused) ? focused : tipHash;
  const focusable = boxes.some(({ key }) => key === tipKey) ? tipKey : boxes.at(-1)?.key;
  const isCards = form.value === 'cards';
  const blockBoxes = boxes.filter((box) => box.kind === 'block');
  const withTexts = isCards && !areTextsHidden() ? blockBoxes.filter(hasText).map(({ key }) => key) : [];
  useEffect(() => void fetchTexts(withTexts), [withTexts.join(), home.value?.link]);

  useLayoutEffect(() => {
    if (!wantsFocus.current) return;
    wantsFocus.current = false;
    ref.current?.querySelector<SVGElement>(`[data-key="${CSS.escape(focused ?? '')}"]`)?.focus({ preventScroll: true });
  });

  const [failure, setFailure] = useState<string>();
  const activate = (box: Box): void => {
    setFailure(undefined);
    if (box.kind === 'capsule') openCapsule(box).catch((error: unknown) => setFailure(reasonOf(error)));
    if (box.kind !== 'block') return;
    if (box.block.rejection === undefined) goTo({ name: 'block', id: box.key });
    else showRejection(box.block.rejection.hash);
  };
  /** @returns whether the key leads to a box. */
  const move = (here: Box, key: string): boolean => {
    const next = moveFocus(tree.value, here, key);
    if (next === undefined) return false;
    reveal(next.x);
    wantsFocus.current = true;
    setFocused(next.key);
    return true;
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const here = tree.value.boxes.find(({ key }) => key === focusable);
    if (here === undefined) return;
    if (event.key === 'Enter' || event.key === ' ') activate(here);
    else if (event.key === 'Home' && loadedFrom.value > 0) void loadDownTo(0).then(() => move(here, 'Home'));
    else if (!move(here, event.key)) return;
    event.preventDefault();
  };

  const drag = useRef({ id: -1, x: 0, y: 0, far: 0 });
  const onPointerDown = (event: PointerEvent): void => {
    if (event.button !== 0) return;
    drag.current = { id: event.pointerId, x: event.clientX, y: event.clientY, far: 0 };
  };
  const onPointerMove = (event: PointerEvent): void => {
    const from = drag.current;
    if (from.id !== event.pointerId) return;
    const [dx, dy] = [event.clientX - from.x, event.clientY - from.y];
    from.far += Math.abs(dx) + Math.abs(dy);
    if (from.far < CLICK_PIXELS) return;
    if (!isDragging) {
      setDragging(true);
      ref.current!.setPointerCapture(event.pointerId);
    }
    Object.assign(from, { x: event.clientX, y: event.clientY });
    pan(dx, dy);
  };
  const onPointerUp = (event: PointerEvent): void => {
    const { far } = drag.current;
    drag.current.id = -1;
    setDragging(false);
    if (far >= CLICK_PIXELS) return;
    const key = (event.target as Element).closest('[data-key]')?.getAttribute('data-key');
    const box = tree.value.boxes.find((candidate) => candidate.key === key);
    if (box === undefined) return;
    setFocused(box.key);
    activate(box);
  };

  const withChips = blockBoxes.filter(({ chips }) => chips.length > 0);
  const chips = withChips.flatMap((box) => box.chips.map((nodeId) => ({ nodeId, box })));
  const hasRules = nodeRules.value.length > 0;
  const isStill = isDragging || !isFollowing.value;
  return (
    <section id="tree" class={`tree as-${form.value}`} aria-label={t('tree.title')}>
      {hasRules && <RuleLegend />}
      <div
        ref={ref}
        class={`window lanes-${Math.min(extent.value.lanes, 3)} ${isDragging ? 'dragging' : ''} ${isStill ? 'still' : ''}`}
        onPointerDown={onPointerDown}
        onPointerMove={onPointerMove}
        onPointerUp={onPointerUp}
        onPointerCancel={() => setDragging(false)}
      >
        <svg width="100%" height="100%">
          <defs>
            <marker id="to-parent" viewBox="0 0 8 8" refX="6.5" refY="4" markerWidth="7" markerHeight="7" orient="auto">
              <path d="M0.5 0.8L7 4L0.5 7.2Z" />
            </marker>
          </defs>
          <g class="camera" ref={world}>
            <g aria-hidden="true">
              {finalEnd.value !== undefined && <FinalGround end={finalEnd.value} />}
              {edges.map((edge) => (
                <EdgeLine key={edge.key} edge={edge} />
              ))}
            </g>
            <g role="tree" aria-label={t('tree.label')} onKeyDown={onKeyDown}>
              {boxes.toSorted(byPosition).map((box) => (
                <TreeItem
                  key={box.key}
                  box={box}
                  detail={detail}
                  isSelected={box.key === selectedHash.value}
                  isFocusable={box.key === focusable}
                  isTip={box.key === tipHash}
                />
              ))}
            </g>
            <g aria-hidden="true">
              {blockBoxes.map((box) => {
                const text = box.block.rejection?.rule ?? branchNotes.value.get(box.key);
                return text === undefined ? null : <Note key={box.key} box={box} text={text} />;
              })}
              {hasRules && <BreachNotes boxes={blockBoxes} />}
              {withChips.map((box) => (
                <ChipBar
                  key={box.key}
                  box={box}
                  delays={spreadOf(blocks.delays(box.key))}
                  isAlone={withChips.length === 1}
                />
              ))}
              {chips.toSorted(byNode).map(({ nodeId, box }) => (
                <ChipMark
                  key={nodeId}
                  nodeId={nodeId}
                  box={box}
                  delays={spreadOf(blocks.delays(box.key))}
                  isAlone={withChips.length === 1}
                />
              ))}
            </g>
          </g>
        </svg>
      </div>
      {children}
      <div class="tools">
        {!isFollowing.value && (
          <button type="button" onClick={followTip}>
            {t('tree.follow')}
          </button>
        )}
        <button
          type="button"
          aria-label={t('tree.cards')}
          title={t('tree.cards')}
          aria-pressed={isCards}
          onClick={() => chooseForm(isCards ? 'boxes' : 'cards')}
        >
          <svg width="16" height="14" aria-hidden="true">
            <rect x="0.75" y="0.75" width="14.5" height="12.5" rx="2.5" />
            <path d="M4 5h8M4 9h5" />
          </svg>
        </button>
        <button type="button" aria-label={t('tree.zoomOut')} onClick={() => zoomBy(1 / ZOOM_STEP)}>
          −
        </button>
        <button type="button" aria-label={t('tree.zoomIn')} onClick={() => zoomBy(ZOOM_STEP)}>
          +
        </button>
      </div>
      {failure !== undefined && (
        <p class="error" role="alert">
          {failure}
        </p>
      )}
    </section>
  );
}
