import { useEffect, useState } from 'preact/hooks';
import type { JSX } from 'preact';
import { chainChanges } from '../model/changes.js';
import { t } from '../model/format.js';
import { home, homeUrl, nodeTips } from '../model/network.js';
import { excerpt } from '../model/printable.js';
import { reasonOf } from '../model/rest.js';
import { chapterAddress, hrefOf } from '../model/route.js';
import { Panel } from '../ui/panel.jsx';
import { useAnswer } from '../ui/use-answer.js';
import { openBranch, type Branch } from './branch.js';
import { Lanes } from './lanes.jsx';
import { useNodesChain, type NodesChain } from './nodes-chain.js';
import '../styles/past.css';

export interface SendBlockProps {
  readonly branch: Branch;
  /** `branch` is the button that publishes all blocks. `block` is the panel that sends one and shows the verdicts. */
  readonly what: 'branch' | 'block';
}

export interface PastPageProps {
  readonly id: string;
  /** Offers to send the reader's blocks to the nodes, which needs the lab. */
  readonly SendBlock: (props: SendBlockProps) => JSX.Element | null;
}

type WorkshopProps = { readonly branch: Branch } & Pick<PastPageProps, 'SendBlock'>;

/** Lets the reader edit an old entry in a copy of the chain, mine that copy again, and race the nodes with it. */
export function PastPage({ id, SendBlock }: PastPageProps): JSX.Element {
  const { value, error } = useAnswer(`${id} ${chainChanges.value}`, () => openBranch(id));
  if (error !== undefined) return <p class="notice">{error}</p>;
  if (value === undefined) return <p class="notice">{t('opening.past')}</p>;
  return <Workshop key={value} branch={value} SendBlock={SendBlock} />;
}

function Workshop({ branch, SendBlock }: WorkshopProps): JSX.Element {
  const { firstHeight } = branch.past;
  const chain = useNodesChain(branch.past);
  const isAdopted = branch.isChanged.value && chain.blocks[0]?.hash === branch.edited.hash;
  const hashes = new Set([home.value?.tip?.hash, ...chain.blocks.map(({ hash }) => hash)]);
  const followers = nodeTips.value.flatMap(({ nodeId, tip }) => (tip && hashes.has(tip.hash) ? nodeId : []));
  useEffect(() => () => branch.stop(), []);
  return (
    <>
      <Panel
        title={t('past.title')}
        url={`${homeUrl()}/blocks/${firstHeight}`}
        class="wide past"
        aside={
          <>
            <span class="tag">{t('past.local')}</span>
            <a href={hrefOf({ name: 'block', id: String(firstHeight) })}>{t('past.back', { height: firstHeight })}</a>
          </>
        }
      >
        <Lanes branch={branch} chain={chain} followers={followers} isAdopted={isAdopted} />
        <div class="act">
          <p aria-live="polite">
            {isAdopted ? <Adoption branch={branch} chain={chain} who={followers} /> : situationOf(branch)}
          </p>
          {branch.isChanged.value && !isAdopted && <Actions branch={branch} SendBlock={SendBlock} />}
        </div>
      </Panel>
      {branch.isChanged.value && <SendBlock branch={branch} what="block" />}
    </>
  );
}

function situationOf(branch: Branch): string {
  if (!branch.isChanged.value) return t('past.start');
  const valid = branch.validCount.value;
  const height = branch.past.firstHeight + valid;
  const invalid = branch.blocks.value.length - valid;
  const code = branch.codes.value[valid];
  if (code === 'bad-sig') return t('past.forged', { height });
  if (code === 'high-hash' && valid === 0) return t('past.lostWork', { height, n: invalid - 1 });
  if (code === 'high-hash') return t('past.laterWork', { height: height - 1, n: invalid });
  if (code !== undefined) return t('past.breaksRule', { height, rule: t(`past.rule.${code}`) });
  const obstacle = branch.obstacle.value;
  if (obstacle === undefined && branch.isAhead.value) return t('past.ahead');
  const why = obstacle ?? t(branch.work.value < branch.nodesWork.value ? 'past.behind' : 'past.tie');
  return `${t('past.refused', { who: nodeTips.value.map(({ nodeId }) => nodeId) })} ${why}`;
}

interface AdoptionProps {
  readonly branch: Branch;
  readonly chain: NodesChain;
  readonly who: readonly string[];
}

function Adoption({ branch, chain: { entryHeight }, who }: AdoptionProps): JSX.Element {
  const text = excerpt(branch.past.text, 60);
  return (
    <>
      <b>{t('past.adopted', { who })}</b>{' '}
      {entryHeight === undefined ? t('past.returned', { text }) : t('past.minedAgain', { text, height: entryHeight })}
    </>
  );
}

function Actions({ branch, SendBlock }: WorkshopProps): JSX.Element {
  const [error, setError] = useState('');
  const { firstHeight, blocks: originals } = branch.past;
  const [valid, length, search] = [branch.validCount.value, branch.blocks.value.length, branch.search.value];
  const lacksWork = branch.codes.value[valid] === 'high-hash';
  // An open chapter decides when the network changes.
  const mayRace = branch.isValid.value && branch.obstacle.value === undefined && chapterAddress.value === undefined;
  const mayPublish = mayRace && (length > originals.length || branch.isAhead.value);

  const button = (label: string, mine: () => Promise<unknown>): JSX.Element => {
    const start = (): void => {
      setError('');
      mine().catch((failure: unknown) => setError(reasonOf(failure)));
    };
    return (
      <button type="button" class={mayPublish ? '' : 'primary'} disabled={branch.isBusy.value} onClick={start}>
        {label}
      </button>
    );
  };
  return (
    <div class="row">
      {lacksWork && valid === 0 && button(t('past.mineOne', { height: firstHeight }), () => branch.repair(1))}
      {lacksWork && valid > 0 && button(t('past.mineLater', { n: length - valid }), () => branch.repair())}
      {mayPublish && <SendBlock branch={branch} what="branch" />}
      {mayRace && !branch.isAhead.value && button(t('past.mineAhead'), () => branch.mineAhead())}
      {search !== undefined && (
        <button type="button" onClick={() => branch.stop()}>
          {t('past.stop')}
        </button>
      )}
      {search !== undefined && (
        <span class="faint">{t('past.searching', { n: branch.hashes.value + search.tried })}</span>
      )}
      {search === undefined && branch.hashes.value > 0 && (
        <span class="faint">{t('past.took', { n: branch.hashes.value })}</span>
      )}
      {error !== '' && (
        <span class="error" role="alert">
          {error}
        </span>
      )}
    </div>
  );
}
