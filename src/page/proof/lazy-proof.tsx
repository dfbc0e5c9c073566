import type { JSX } from 'preact';
import { lookUpBlock } from '../model/block-lookup.js';
import { t } from '../model/format.js';
import { home, homeUrl } from '../model/network.js';
import { hrefOf } from '../model/route.js';
import { useAnswer } from '../ui/use-answer.js';
import type { ProofPanelProps } from './proof-panel.jsx';
import { loadTexts } from '../language/language.jsx';

async function loadPanel(): Promise<{ ProofPanel: typeof import('./proof-panel.jsx').ProofPanel }> {
  await loadTexts('later');
  const { ProofPanel } = await import('./proof-panel.jsx');
  return { ProofPanel };
}

export function LazyProof(props: ProofPanelProps): JSX.Element {
  const { value: panel, error } = useAnswer('', loadPanel);
  if (error !== undefined) return <p class="notice">{error}</p>;
  if (panel === undefined) return <p class="notice">{t('opening.proof')}</p>;
  const { ProofPanel } = panel;
  return <ProofPanel key={`${props.block} ${props.id}`} {...props} />;
}

/**
 * The standalone proof view. If `place` is `<block hash>/<entry id>`, it offers the proof of that entry in that block.
 * Otherwise it only checks files.
 */
export function ProofPage({ place }: { readonly place: string }): JSX.Element {
  const [block, id] = place.split('/');
  if (block === undefined || id === undefined) return <LazyProof />;
  return (
    <>
      <p class="back">
        <a href={hrefOf({ name: 'block', id: block })}>{t('opening.backToBlock')}</a>
      </p>
      <ProofInBlock key={block} id={id} block={block} />
    </>
  );
}

function ProofInBlock({ id, block }: { readonly id: string; readonly block: string }): JSX.Element {
  // If no node has the block, the home node's refusal of the proof says so.
  const { value: source } = useAnswer(`${homeUrl()} ${home.value?.tip?.hash}`, () =>
    lookUpBlock(block).then(({ url }) => url, homeUrl),
  );
  if (source === undefined) return <p class="notice">{t('opening.proof')}</p>;
  return <LazyProof id={id} block={block} source={source} />;
}
