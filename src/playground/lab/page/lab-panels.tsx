// The lab's larger panels. Their code is loaded when the reader first opens one.
import { signal } from '@preact/signals';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { loadTexts } from '../../../page/language/language.jsx';
import { t } from '../../../page/model/format.js';
import { useAnswer } from '../../../page/ui/use-answer.js';
import { lab } from './lab.js';

export type LabPanel = 'messages' | 'cheat';

const openPanel = signal<LabPanel | undefined>(undefined);

async function load(
  panel: LabPanel,
): Promise<{ Loaded: (props: { readonly about?: string | undefined }) => JSX.Element }> {
  await loadTexts('later');
  if (panel === 'cheat') return { Loaded: (await import('../../cheats/page/cheat-panel.jsx')).CheatPanel };
  return { Loaded: (await import('../../messages/page/messages-panel.jsx')).MessagesPanel };
}

function LazyPanel({ panel, about }: { readonly panel: LabPanel; readonly about?: string }): JSX.Element {
  const { value, error } = useAnswer(panel, () => load(panel));
  const place = useRef<HTMLDivElement>(null);
  useEffect(() => place.current!.scrollIntoView({ block: 'nearest' }), [value]);
  return (
    <div ref={place} class="lab-panel">
      {value === undefined ? <p class="notice">{error ?? '…'}</p> : <value.Loaded about={about} />}
    </div>
  );
}

export function LabPanels(): JSX.Element | null {
  const panel = openPanel.value;
  return panel === undefined || lab.value === undefined ? null : <LazyPanel key={panel} panel={panel} />;
}

export function PanelButton({ panel }: { readonly panel: LabPanel }): JSX.Element {
  const isOpen = openPanel.value === panel;
  return (
    <button type="button" aria-pressed={isOpen} onClick={() => (openPanel.value = isOpen ? undefined : panel)}>
      {t(`lab.${panel}`)}
    </button>
  );
}

/** @param id the hash of a block or the id of an entry. */
export function Journey({ id }: { readonly id: string }): JSX.Element | null {
  const [isOpen, setOpen] = useState(false);
  if (lab.value === undefined) return null;
  if (isOpen) return <LazyPanel key={id} panel="messages" about={id} />;
  return (
    <p class="lab-opener">
      <button type="button" onClick={() => setOpen(true)}>
        {t('lab.journey')}
      </button>
    </p>
  );
}
