import type { JSX } from 'preact';
import type { LabView } from '../../../client/answers.js';
import { showsDetails } from '../../../page/model/details.js';
import { hashRate, t } from '../../../page/model/format.js';
import { lazy } from '../../../page/ui/lazy.jsx';
import { NodeName } from '../../../page/ui/node-badge.jsx';
import { Action } from './action.jsx';
import { cutOff, mineOne, process, setMining } from './calls.js';
import { isOnlyWayIn, isRacing, lab, labs, type LabNode } from './lab.js';
import { run } from './send-calls.js';

const LimitControl = lazy('later', async () => (await import('./limit-control.jsx')).LimitControl);

/** Hashes per second; 0 = as fast as the node can. */
const RATES = [0, 10, 50, 200, 1_000];

type Verb = 'mine' | 'cut' | 'pause' | 'unpause' | 'kill' | 'resume' | 'start';

/** Returns a node button's label, its accessible name, and the text that is announced on success. */
function wordsOf(verb: Verb, nodeId: string): Record<'children' | 'name' | 'done', string> {
  const values = { nodeId };
  return { children: t(`lab.${verb}`), name: t(`lab.${verb}.name`, values), done: t(`lab.${verb}.done`, values) };
}

export function NodeControls({ node, isAlone }: { readonly node: LabNode; readonly isAlone: boolean }): JSX.Element {
  const { nodeId, state } = node;
  const isUp = state === 'running';
  const view = labs.value.get(nodeId);
  return (
    <>
      <NodeName id={nodeId} />
      {!isUp && <span class="tag">{t(`lab.state.${state}`)}</span>}
      {isUp && <Action {...wordsOf('mine', nodeId)} calls={() => mineOne(node)} />}
      <span class="settings">
        {isUp && view && <MiningControls nodeId={nodeId} mining={view.mining} />}
        {isUp && !isAlone && <Action {...wordsOf('cut', nodeId)} calls={() => cutOff(nodeId)} />}
      </span>
      {(lab.value?.cluster ?? lab.value?.startedBy) != null && <ProcessButton node={node} />}
      {isUp && view && (
        <div class="limit">
          <LimitControl nodeId={nodeId} />
        </div>
      )}
    </>
  );
}

interface MiningProps {
  readonly nodeId: string;
  readonly mining: LabView['mining'];
}

/**
 * Controls for the mining mode and hash rate. Both show the node's current settings, regardless of which client set
 * them.
 */
function MiningControls({ nodeId, mining: { mode, hashRate: limit } }: MiningProps): JSX.Element {
  const isOff = mode === 'off';
  const resumed = isRacing.value ? 'always' : 'entries';
  const rates = [...new Set([...RATES, limit])].toSorted((a, b) => a - b);
  const set = (rate: number): void =>
    void run(t('lab.rate.done', { nodeId }), setMining({ hashRate: rate, nodes: [nodeId] }));
  return (
    <>
      <Action
        {...wordsOf(isOff ? 'unpause' : 'pause', nodeId)}
        calls={() => setMining({ mode: isOff ? resumed : 'off', nodes: [nodeId] })}
      />
      {showsDetails.value && (
        <select
          aria-label={t('lab.rate', { nodeId })}
          value={limit}
          onChange={(event) => set(Number(event.currentTarget.value))}
        >
          {rates.map((rate) => (
            <option key={rate} value={rate}>
              {rate === 0 ? t('lab.rate.full') : hashRate(rate)}
            </option>
          ))}
        </select>
      )}
    </>
  );
}

const VERBS = { running: 'kill', paused: 'resume', ended: 'start', down: 'start' } as const;

function ProcessButton({ node }: { readonly node: LabNode }): JSX.Element | null {
  const { nodeId, state } = node;
  // Without a cluster, the button only shows a command.
  if (!(state in VERBS) || (lab.value?.cluster != null && isOnlyWayIn(node))) return null;
  const verb = VERBS[state as keyof typeof VERBS];
  return <Action {...wordsOf(verb, nodeId)} isMain={verb === 'start'} calls={() => process(nodeId, verb)} />;
}
