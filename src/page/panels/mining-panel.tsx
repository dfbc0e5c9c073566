import type { JSX } from 'preact';
import { minerName } from '../model/miner-name.js';
import { showsDetails } from '../model/details.js';
import { hashRate, t } from '../model/format.js';
import { lastMiners } from '../model/last-miners.js';
import { homeUrl, nodes, triesPerBlock, type NodeState } from '../model/network.js';
import { NodeBadge, NodeName } from '../ui/node-badge.jsx';
import { Panel } from '../ui/panel.jsx';

const LAST_WINNERS = 24;

export function MiningPanel(): JSX.Element {
  const tries = triesPerBlock.value;
  const digits = Math.round(Math.log2(tries) / 4);
  // If the network adjusts its difficulty, the target rarely corresponds to a whole number of leading zero digits.
  const isWhole = Math.abs(tries / 16 ** digits - 1) < 0.001;
  return (
    <Panel title={t('mining.title')} url={`${homeUrl()}/status`}>
      <table>
        <thead>
          <tr>
            <th scope="col">{t('ui.node')}</th>
            <th scope="col">{t('mining.now')}</th>
            {showsDetails.value && <th scope="col">{t('mining.rate')}</th>}
          </tr>
        </thead>
        <tbody>
          {nodes.value
            .filter(({ nodeId }) => nodeId !== '')
            .map((node) => (
              <Miner key={node.nodeId} node={node} />
            ))}
        </tbody>
      </table>
      <Winners />
      <p class="faint">
        {t(isWhole ? 'mining.needsZeros' : 'mining.needsTarget', { digits, tries: Math.round(tries) })}
      </p>
    </Panel>
  );
}

function Miner({ node: { nodeId, link, searchingOn, status } }: { readonly node: NodeState }): JSX.Element {
  const isDown = link === 'down';
  const isSearching = searchingOn !== undefined;
  const rate = isDown || !status?.mining.hashRate ? undefined : hashRate(status.mining.hashRate);
  const now = isSearching ? t('ui.searching') : status?.mining.auto ? t('mining.waits') : t('mining.off');
  return (
    <tr class={isDown ? 'down' : ''}>
      <th scope="row">
        <NodeName id={nodeId} />
      </th>
      <td>{isDown ? t('ui.down') : now}</td>
      {showsDetails.value && (
        <td>
          {rate === undefined ? '–' : isSearching ? rate : <span class="faint">{t('mining.last', { rate })}</span>}
        </td>
      )}
    </tr>
  );
}

/** The miners of the newest blocks of the active chain, newest last. */
function Winners(): JSX.Element | null {
  const miners = lastMiners(LAST_WINNERS).toReversed();
  if (miners.length === 0) return null;
  return (
    <div class="winners">
      <p class="faint">{t('mining.winners', { n: miners.length })}</p>
      <p role="img" aria-label={miners.map(({ miner }) => minerName(miner)).join(', ')}>
        {miners.map(({ hash, miner }) => (
          <NodeBadge key={hash} id={miner} />
        ))}
      </p>
    </div>
  );
}
