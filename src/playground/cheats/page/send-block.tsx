// Sends the blocks that the reader has made in "Edit the past". Each goes out as an ordinary announcement from one of
// the lab's nodes, so the others validate it and choose their chain as they always do.
import { signal } from '@preact/signals';
import { useRef } from 'preact/hooks';
import type { JSX } from 'preact';
import type { Cheat, CheatVerdict } from '../../../client/answers.js';
import { checkMayPublish } from '../../../common/text/may-publish.js';
import type { Block } from '../../../consensus/block.js';
import { t } from '../../../page/model/format.js';
import { homeUrl } from '../../../page/model/network.js';
import { printable } from '../../../page/model/printable.js';
import { reasonOf } from '../../../page/model/rest.js';
import type { Branch } from '../../../page/past/branch.js';
import type { SendBlockProps } from '../../../page/past/past-page.jsx';
import { NodeName } from '../../../page/ui/node-badge.jsx';
import { Panel } from '../../../page/ui/panel.jsx';
import { labNodes } from '../../lab/page/lab.js';
import { MessagesPanel } from '../../messages/page/messages-panel.jsx';
import { outcomeText } from '../rules.js';
import { announceBlock, cheater } from './send-cheat.js';
import { Verdicts } from './verdicts.jsx';

type Progress =
  | { readonly state: 'sending'; readonly height: number }
  | { readonly state: 'failed'; readonly reason: string }
  | { readonly state: 'judged'; readonly cheat: Cheat };

/** It applies to one version of the edited block, so it disappears with the next edit. */
type Attempt = { readonly edited: Block; readonly what: SendBlockProps['what'] | 'old-header' } & Progress;

/** Outside the components, because a chapter sends with buttons of its own. */
const latest = signal<Attempt | undefined>(undefined);

const attemptOf = ({ edited }: Branch): Attempt | undefined =>
  latest.value?.edited === edited ? latest.value : undefined;

const isStored = ({ result }: CheatVerdict): boolean => result === 'accepted' || result === 'duplicate';
const isActive = ({ place }: CheatVerdict): boolean => place === 'active';

/** A block that was accepted is not sent again: "I already have it" would hide what the nodes made of it. */
function acceptanceOf(branch: Branch): Cheat | undefined {
  const attempt = attemptOf(branch);
  if (attempt?.what === 'old-header') return undefined;
  return attempt?.state === 'judged' && attempt.cheat.verdicts.some(isStored) ? attempt.cheat : undefined;
}

/**
 * Sends only the edited block.
 * @throws MinichainError, or an Error if no node is running.
 */
export async function sendBlock(branch: Branch): Promise<Cheat> {
  return acceptanceOf(branch) ?? sendOne(branch, 'block', branch.edited);
}

/** Sends the changed text under the original header. A node takes that for the block that it already has. */
function sendWithOldHeader(branch: Branch): Promise<Cheat> {
  const { rules, blocks } = branch.past;
  return sendOne(branch, 'old-header', rules.createBlock(blocks[0]!.header, branch.edited.transactions));
}

async function sendOne(branch: Branch, what: Attempt['what'], block: Block): Promise<Cheat> {
  const { edited } = branch;
  const report = (progress: Progress): void => void (latest.value = { edited, what, ...progress });
  try {
    checkMayPublish(branch.text.peek());
    report({ state: 'sending', height: branch.past.firstHeight });
    const cheat = await announceBlock(cheater(), block);
    report({ state: 'judged', cheat });
    return cheat;
  } catch (error) {
    report({ state: 'failed', reason: reasonOf(error) });
    throw error;
  }
}

/**
 * Sends all blocks in order, and mines more of them whenever the nodes have caught up.
 * @returns whether a node has switched to the branch.
 * @throws MinichainError, or an Error if no node is running.
 */
export async function publish(branch: Branch): Promise<boolean> {
  const report = (progress: Progress): void => {
    latest.value = { edited: branch.edited, what: 'branch', ...progress };
  };
  let cheat: Cheat | undefined;
  branch.isLocked.value = true;
  try {
    checkMayPublish(branch.text.peek());
    for (let index = 0; ; index++) {
      const isMiningDue = index === 0 || index === branch.blocks.value.length;
      if (isMiningDue && !(await branch.mineAhead())) break;
      const block = branch.blocks.value[index];
      if (block === undefined) break;
      report({ state: 'sending', height: branch.past.firstHeight + index });
      cheat = await announceBlock(cheater(), block);
      if (!cheat.verdicts.some(isStored)) break;
      if (index === branch.blocks.value.length - 1 && cheat.verdicts.some(isActive)) {
        await informSender(cheat, block);
        break;
      }
    }
    if (cheat !== undefined) report({ state: 'judged', cheat });
    return cheat?.verdicts.some(isActive) ?? false;
  } catch (error) {
    report({ state: 'failed', reason: reasonOf(error) });
    throw error;
  } finally {
    branch.isLocked.value = false;
  }
}

/**
 * The sender has stored none of the blocks, and its peers do not announce what came from it. Once one of them announces
 * the tip, it fetches the branch. If that fails, it learns of the branch with the next block or ping.
 */
async function informSender({ verdicts }: Cheat, tip: Block): Promise<void> {
  const adopter = labNodes.peek().find(({ nodeId }) => nodeId === verdicts.find(isActive)?.nodeId);
  await announceBlock(adopter, tip).catch(() => undefined);
}

export function SendBlock({ branch, what }: SendBlockProps): JSX.Element {
  return what === 'branch' ? <PublishButton branch={branch} /> : <VerdictPanel branch={branch} />;
}

function PublishButton({ branch }: { readonly branch: Branch }): JSX.Element {
  const attempt = attemptOf(branch);
  return (
    <>
      <button
        type="button"
        class="primary"
        disabled={branch.isBusy.value || attempt?.state === 'sending'}
        // The failure is shown beside the button.
        onClick={() => void publish(branch).catch(() => undefined)}
      >
        {t(branch.isAhead.value ? 'past.publish' : 'past.catchUp')}
      </button>
      <span aria-live="polite">{attempt?.what === 'branch' && <Status attempt={attempt} />}</span>
    </>
  );
}

function Status({ attempt }: { readonly attempt: Attempt }): JSX.Element | null {
  if (attempt.state === 'sending') return <span class="faint">{t('past.publishing', { height: attempt.height })}</span>;
  if (attempt.state === 'failed') return <span class="error">{attempt.reason}</span>;
  const isLost = attempt.what === 'branch' && !attempt.cheat.verdicts.some(isActive);
  return isLost ? <span>{t('past.notAdopted')}</span> : null;
}

function VerdictPanel({ branch }: { readonly branch: Branch }): JSX.Element {
  const attempt = attemptOf(branch);
  const cheat = attempt?.state === 'judged' ? attempt.cheat : undefined;
  const outcome = useRef<HTMLDivElement>(null);
  const isBusy = branch.isBusy.value || latest.value?.state === 'sending';
  const send = async (how: typeof sendBlock): Promise<void> => {
    // The failure is shown below.
    await how(branch).catch(() => undefined);
    requestAnimationFrame(() => outcome.current?.scrollIntoView({ block: 'nearest' }));
  };
  return (
    <>
      <Panel title={t('past.send.title')} url={`${homeUrl()}/peers/bans`} class="wide cheat">
        <p class="row">
          <button
            type="button"
            disabled={isBusy || acceptanceOf(branch) !== undefined}
            onClick={() => void send(sendBlock)}
          >
            {t('past.send', { height: branch.past.firstHeight, node: cheater()?.nodeId ?? '' })}
          </button>
          <button type="button" disabled={isBusy} onClick={() => void send(sendWithOldHeader)}>
            {t('past.send.oldHeader')}
          </button>
          <span class="faint">{t('past.send.how')}</span>
        </p>
        <div ref={outcome} aria-live="polite">
          {attempt !== undefined && attempt.what !== 'branch' && <Status attempt={attempt} />}
          {cheat !== undefined &&
            (attempt?.what !== 'old-header' && cheat.verdicts.some(isActive) ? (
              <Adopters cheat={cheat} />
            ) : (
              <Verdicts cheat={cheat} />
            ))}
        </div>
      </Panel>
      {cheat !== undefined && <MessagesPanel key={cheat.hash} about={cheat.hash} />}
    </>
  );
}

function Adopters({ cheat }: { readonly cheat: Cheat }): JSX.Element {
  return (
    <div class="verdicts">
      <ul>
        {cheat.verdicts.map((verdict) => (
          <li key={verdict.nodeId}>
            <p class="outcome">
              <NodeName id={verdict.nodeId} />{' '}
              <b>{isActive(verdict) ? t('past.switched') : printable(outcomeText(verdict))}</b>
            </p>
          </li>
        ))}
      </ul>
    </div>
  );
}
