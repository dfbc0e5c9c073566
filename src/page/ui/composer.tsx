import { computed, signal, type ReadonlySignal } from '@preact/signals';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { ARE_NODES_REACHABLE } from '../model/capabilities.js';
import { showsDetails } from '../model/details.js';
import { followEntry } from '../model/follow.js';
import { t } from '../model/format.js';
import { isChainChanging, isPracticeChain, shownGenesis } from '../model/meant-chain.js';
import { home, homeUrl, nodes } from '../model/network.js';
import { postEntry } from '../model/post-entry.js';
import { curlLine, reasonOf } from '../model/rest.js';
import { useAloneNote } from './alone-note.jsx';
import { beginRequest, ChainNote, onOtherChain } from './chain-note.jsx';
import { CurlLine } from './panel.jsx';

/** The text being typed. It is kept outside the component so that it survives a visit to a detail view. */
const draft = signal<string | undefined>(undefined);
onOtherChain(() => (draft.value = undefined));
/** The id of the node that the user has chosen. Its URL changes if another node starts to forward to it. */
const target = signal<string | undefined>(undefined);
/** The nodes whose response is awaited. One that is slow must not keep the form from posting to the others. */
const postingTo = new Set<string>();
const named = computed(() => nodes.value.filter(({ nodeId }) => nodeId !== ''));

/** The node to which the forms post. If the chosen node is down, this is the home node. */
export const chosenNode = computed(
  () => named.value.find(({ nodeId, link }) => nodeId === target.value && link !== 'down') ?? home.value,
);

/** Puts the node's name before a form's message if the user has chosen another node in the meantime. */
export function aboutNode(nodeId: string, message: string): string {
  return nodeId === chosenNode.peek()?.nodeId ? message : `${nodeId}: ${message}`;
}

export const ENTRY_FIELD = 'entry';

const ownShowsPayForm = signal(true);
/** Whether the form for payments replaces this one, on a chain with coins. */
export const showsPayForm: ReadonlySignal<boolean> = ownShowsPayForm;

export function chooseForm(form: 'payment' | 'entry'): void {
  ownShowsPayForm.value = form === 'payment';
}

/** Shows the form and selects its text, so that the user can type over it, or post it with Enter. */
export function focusEntry(): void {
  chooseForm('entry');
  // A hidden field cannot take the focus. Preact renders in a microtask, which that choice has queued first.
  queueMicrotask(() => {
    const field = document.querySelector<HTMLInputElement>(`#${ENTRY_FIELD}`);
    field?.focus();
    field?.select();
  });
}

export function Composer({ hasTitle }: { readonly hasTitle: boolean }): JSX.Element {
  const text = draft.value ?? t('post.draft');
  const [error, setError] = useState('');
  const [aloneNote, setAcceptedBy] = useAloneNote();
  const button = useRef<HTMLButtonElement>(null);
  const { url = homeUrl(), nodeId = '', link } = chosenNode.value ?? {};
  const isEmptyChain = home.value?.tip?.height === 0;
  useEffect(() => {
    // Focus the button so that a first-time visitor only has to press Enter.
    if (isEmptyChain && document.activeElement === document.body) button.current?.focus({ preventScroll: true });
  }, [isEmptyChain]);
  useEffect(() => {
    setError('');
    setAcceptedBy(undefined);
  }, [shownGenesis.value]);

  const post = async (): Promise<void> => {
    const noteFailure = beginRequest();
    postingTo.add(url);
    setError('');
    setAcceptedBy(undefined);
    try {
      followEntry(await postEntry(url, text), text);
      setAcceptedBy(nodeId);
    } catch (refusal) {
      if (noteFailure()) setError(aboutNode(nodeId, reasonOf(refusal)));
    }
    postingTo.delete(url);
  };
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    if (text !== '' && !postingTo.has(url)) void post();
  };
  return (
    <form class="composer" onSubmit={onSubmit} aria-label={t('post.title')}>
      {hasTitle && <h2>{t('post.title')}</h2>}
      <label for={ENTRY_FIELD}>{t(isPracticeChain.value ? 'post.label.practice' : 'post.label')}</label>
      <div class="row">
        <input
          id={ENTRY_FIELD}
          value={text}
          onInput={(event) => (draft.value = event.currentTarget.value)}
          dir="auto"
          autoComplete="off"
        />
        <span class="post">
          <button
            type="submit"
            class="primary"
            ref={button}
            disabled={link !== 'live' || text === '' || isChainChanging.value}
          >
            {t(nodeId === '' ? 'post.here' : 'post.to', { node: nodeId })}
          </button>
          <NodeChoice />
        </span>
      </div>
      <ChainNote />
      {!isChainChanging.value && aloneNote}
      {ARE_NODES_REACHABLE && showsDetails.value && (
        <CurlLine line={curlLine('POST', `${url}/blocks`, { data: text })} />
      )}
      {error !== '' && (
        <p class="error" role="alert">
          {error}
        </p>
      )}
    </form>
  );
}

export function NodeChoice(): JSX.Element | null {
  if (named.value.length < 2) return null;
  return (
    <span class="choice">
      <select
        aria-label={t('post.elsewhere')}
        title={t('post.elsewhere')}
        value={chosenNode.value?.nodeId}
        onChange={(event) => (target.value = event.currentTarget.value)}
      >
        {named.value.map((node) => (
          <option key={node.url} value={node.nodeId} disabled={node.link === 'down'}>
            {node.link === 'down' ? t('post.down', { node: node.nodeId }) : node.nodeId}
          </option>
        ))}
      </select>
    </span>
  );
}
