import { computed } from '@preact/signals';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { t } from '../../../page/model/format.js';
import { home, homeUrl } from '../../../page/model/network.js';
import { printable } from '../../../page/model/printable.js';
import { MAX_ROOMY_NODES } from '../../../page/panels/network-picture.jsx';
import { areTextsHidden } from '../../../page/tree/card-texts.js';
import { Panel } from '../../../page/ui/panel.jsx';
import { labNodes } from '../../lab/page/lab.js';
import { selection } from '../../lab/page/selection.js';
import { conversationOf, participantsOf } from '../conversation.js';
import { fold, isFold, type Fold, type Row } from '../fold.js';
import { Diagram } from './diagram.jsx';
import { MessageFeed } from './feed.js';
import { layoutOf } from '../layout.js';
import { withoutTexts } from '../without-texts.js';
import { MessageDetails } from './message-details.jsx';
import { useIsShown } from './use-is-shown.js';
import './messages.css';

const isLargeNetwork = computed(() => labNodes.value.length > MAX_ROOMY_NODES);
/** In a large network, the live diagram shows only the messages of one node, or of the link to one of its peers. */
const shownNode = computed(() => (isLargeNetwork.value ? (selection.value?.nodeId ?? home.value?.nodeId) : undefined));
const shownPeer = computed(() => (isLargeNetwork.value ? selection.value?.other : undefined));

/** @param about the hash of a block or the id of an entry, to show only the messages about it. */
export function MessagesPanel({ about }: { readonly about: string }): JSX.Element {
  return (
    <Panel title={titleOf(about)} url={`${homeUrl()}/lab/messages?about=${about}`} class="wide messages">
      <Conversation about={about} />
    </Panel>
  );
}

/** The content of the first screen's section. It fills the height that its parent gives it. */
export function StageMessages(): JSX.Element {
  return (
    <div class="messages filling">
      <Conversation about={undefined} />
    </div>
  );
}

function titleOf(about: string | undefined): string {
  return t(about === undefined ? 'messages.title' : 'messages.aboutTitle');
}

function captionOf([node, other]: readonly string[]): string | undefined {
  if (node === undefined) return undefined;
  return printable(other === undefined ? t('messages.ofNode', { node }) : t('messages.ofLink', { node, other }));
}

function Conversation({ about }: { readonly about: string | undefined }): JSX.Element {
  const isLive = about === undefined;
  const [showsAll, setShowsAll] = useState(false);
  const [isPaused, setPaused] = useState(false);
  const [chosen, setChosen] = useState<Row>();
  // A fold's id changes when its oldest message is dropped, so an open fold is known by its messages.
  const [unfolded, setUnfolded] = useState<ReadonlySet<string>>(new Set());
  const root = useRef<HTMLDivElement>(null);
  const isShown = useIsShown(root);
  const feed = useMemo(() => new MessageFeed({ about, routine: showsAll }), [about, showsAll]);
  useEffect(() => (isShown && !isPaused ? feed.start() : undefined), [feed, isShown, isPaused]);

  const ends = isLive ? [shownNode.value, shownPeer.value].filter((nodeId) => nodeId !== undefined) : [];
  const endsKey = ends.join();
  const hidesTexts = areTextsHidden();
  useEffect(() => setChosen(undefined), [endsKey, hidesTexts]);

  const byUrl = feed.logs.value;
  const { logs, arrows, rows, columns } = useMemo(() => {
    const all = [...(byUrl?.values() ?? [])];
    const joined = conversationOf(
      all.map(({ messages }) =>
        messages
          .filter(({ from, to }) => ends.every((end) => end === from || end === to))
          .map((message) => (hidesTexts ? withoutTexts(message) : message)),
      ),
    );
    const always = ends.length === 0 ? all.map(({ nodeId }) => nodeId) : ends;
    const folded = isLive && !showsAll ? fold(joined) : joined;
    return { logs: all, arrows: joined, rows: folded, columns: participantsOf(joined, always) };
  }, [byUrl, endsKey, hidesTexts]);
  const isOpen = (one: Fold): boolean => one.arrows.some(({ id }) => unfolded.has(id));
  const layout = useMemo(() => layoutOf(arrows, rows, isOpen), [rows, unfolded]);
  const toggle = (toggled: Fold): void => {
    const open = rows.filter((row) => isFold(row)).filter((one) => isOpen(one) !== (one.id === toggled.id));
    setUnfolded(new Set(open.flatMap((one) => one.arrows.map(({ id }) => id))));
  };

  // The details stay open when their message has left the diagram.
  const selected = layout.placed.find(({ row }) => row.id === chosen?.id)?.row ?? chosen;
  const arrow = selected === undefined || isFold(selected) ? undefined : selected;
  const partner = arrows.find(
    ({ id, exchange }) => exchange !== null && exchange === arrow?.exchange && id !== arrow.id,
  );
  const skips = logs.flatMap(({ nodeId, skipped }) =>
    skipped === 0 || (ends.length > 0 && !ends.includes(nodeId))
      ? []
      : t('messages.skipped', { node: nodeId, n: skipped }),
  );
  const isEmpty = byUrl !== undefined && arrows.length === 0;
  const closeDetails = (): void => {
    setChosen(undefined);
    root.current?.querySelector<HTMLElement>('.diagram')?.focus();
  };
  const showAll = (isOn: boolean): void => {
    setShowsAll(isOn);
    setPaused(false);
  };
  return (
    <div ref={root} class="conversation">
      <Diagram
        key={endsKey}
        name={captionOf(ends) ?? titleOf(about)}
        showsName={ends.length > 0}
        columns={columns}
        layout={layout}
        note={isEmpty ? t(isLive ? 'messages.none' : 'messages.noneAbout') : skips.join(' ')}
        completeSinceMs={new Map(logs.map((log) => [log.nodeId, log.completeSinceMs]))}
        follows={isLive}
        selected={selected}
        onSelect={setChosen}
        onToggle={toggle}
      />
      {arrow !== undefined && (
        <div
          class="message-details"
          role="region"
          aria-label={t('messages.details')}
          tabIndex={0}
          onKeyDown={({ key }) => key === 'Escape' && closeDetails()}
        >
          <MessageDetails arrow={arrow} partner={partner} onSelect={setChosen} onClose={closeDetails} />
        </div>
      )}
      {arrow === undefined && !isLive && <p class="faint message-hint">{t('messages.hint')}</p>}
      {arrow === undefined && isLive && (
        <div class="message-controls">
          <label>
            <input type="checkbox" checked={showsAll} onChange={(event) => showAll(event.currentTarget.checked)} />
            {t('messages.all')}
          </label>
          <button type="button" onClick={() => setPaused(!isPaused)}>
            {t(isPaused ? 'messages.continue' : 'messages.pause')}
          </button>
        </div>
      )}
    </div>
  );
}
