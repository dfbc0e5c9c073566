import type { ComponentChildren, JSX } from 'preact';
import type { WalletOutput, WalletView } from '../../client/answers.js';
import { amountText } from '../model/amount.js';
import { t } from '../model/format.js';
import { homeUrl } from '../model/network.js';
import { hrefOf } from '../model/route.js';
import { NodeBadge } from '../ui/node-badge.jsx';
import { Panel } from '../ui/panel.jsx';
import { hasName, keyOf, listedWallets, namedWallets, nameOf, type NamedWallet } from './names.js';
import { ownWalletOf } from './own-wallets.js';
import { balanceOf, contentsOf, useSides, type Side } from './wallet-sides.js';
import './wallets.css';

const MAX_NOTES = 12;

interface WalletsProps {
  /** The wallets to show, even if they are empty. The default is the reader's own, and all named ones with coins. */
  readonly names?: readonly string[] | undefined;
  /** The ids of the nodes whose opinions to show. By default, all live nodes are compared during a split. */
  readonly at?: readonly string[] | undefined;
  /** Shown beside the title. */
  readonly buttons?: ComponentChildren;
}

/** Shows who owns which outputs. The texts of the part `money` must have been loaded. */
export function Wallets({ names, at, buttons }: WalletsProps): JSX.Element {
  const wallets = names?.map(keyOf).map((key) => ({ key, name: nameOf(key) })) ?? listedWallets.value;
  const unlisted = names === undefined ? namedWallets.value.length - wallets.length : 0;
  const keys = wallets.map(({ key }) => key);
  const { sides = [], error } = useSides(keys, at) ?? {};
  const isAlwaysShown = (key: string): boolean => names !== undefined || ownWalletOf(key) !== undefined;
  const shown = wallets.filter(({ key }) =>
    viewsOf(key, sides).some((view) => isAlwaysShown(key) || balanceOf(view) > 0 || view.totalCents > 0),
  );
  return (
    <Panel
      title={t('money.wallet.title')}
      url={`${homeUrl()}/wallets/${shown[0]?.key ?? keys[0]}`}
      class="wallets"
      aside={
        <>
          {sides.length > 1 && <span class="disagreement">{t('money.wallet.disagree')}</span>}
          {buttons}
        </>
      }
    >
      {error !== undefined && <p class="error">{error}</p>}
      <div class="wallet-list" tabIndex={0} role="group" aria-label={t('money.wallet.list')}>
        {shown.length > 0 ? (
          <WalletTable wallets={shown} sides={sides} namesSides={at !== undefined || sides.length > 1} />
        ) : (
          <p class="faint">{sides.length === 0 ? '…' : t('money.wallet.none')}</p>
        )}
      </div>
      {unlisted > 0 && <p class="faint">{t('money.wallet.unlisted', { n: unlisted })}</p>}
      {shown.length > 0 && <Legend />}
    </Panel>
  );
}

function viewsOf(key: string, sides: readonly Side[]): WalletView[] {
  return sides.flatMap(({ wallets }) => wallets.get(key) ?? []);
}

function isDisputed(key: string, sides: readonly Side[]): boolean {
  return new Set(viewsOf(key, sides).map(contentsOf)).size > 1;
}

interface TableProps {
  readonly wallets: readonly NamedWallet[];
  readonly sides: readonly Side[];
  readonly namesSides: boolean;
}

export function WalletTable({ wallets, sides, namesSides }: TableProps): JSX.Element {
  const disputed = wallets.filter(({ key }) => isDisputed(key, sides));
  const agreed = wallets.filter((wallet) => !disputed.includes(wallet));
  return (
    <table>
      {namesSides && (
        <thead>
          <tr>
            <td />
            {sides.map(({ nodeIds }) => (
              <th key={nodeIds.join()} scope="col" title={t('money.wallet.seenBy', { who: nodeIds })}>
                {nodeIds.map((id) => (
                  <NodeBadge key={id} id={id} />
                ))}
                <span class="unseen">{t('money.wallet.seenBy', { who: nodeIds })}</span>
              </th>
            ))}
          </tr>
        </thead>
      )}
      <tbody>
        {[...disputed, ...agreed].map((wallet) => (
          <Row key={wallet.key} wallet={wallet} sides={sides} />
        ))}
      </tbody>
    </table>
  );
}

/** A wallet on which all sides agree is shown once, across their columns. */
function Row({
  wallet: { name, key },
  sides,
}: {
  readonly wallet: NamedWallet;
  readonly sides: readonly Side[];
}): JSX.Element {
  const hasColumns = isDisputed(key, sides);
  const cellOf = ({ url, wallets }: Side): JSX.Element => {
    const view = wallets.get(key);
    return (
      <td
        key={url}
        colSpan={hasColumns ? 1 : sides.length}
        style={{ width: `${hasColumns ? 100 / sides.length : 100}%` }}
      >
        {view && <Holdings wallet={view} />}
      </td>
    );
  };
  return (
    <tr data-wallet={name}>
      <th scope="row">
        <a href={hrefOf({ name: 'search', id: hasName(key) ? name : key })}>
          <bdi title={name}>{name}</bdi>
        </a>
        {hasColumns && (
          <span class="disputed" role="img" aria-label={t('money.wallet.disputed')}>
            ≠
          </span>
        )}
      </th>
      {(hasColumns ? sides : sides.slice(0, 1)).map(cellOf)}
    </tr>
  );
}

function Holdings({ wallet }: { readonly wallet: WalletView }): JSX.Element {
  const { outputs, pendingNetCents } = wallet;
  const balanceCents = balanceOf(wallet);
  const folded = Math.max(0, outputs.length - MAX_NOTES);
  // `next` cannot tell, because the following pages may be empty.
  const hasUnread = outputs.reduce((cents, { amountCents }) => cents + amountCents, 0) < balanceCents;
  return (
    <div class="holdings">
      <b class="balance">{amountText(wallet.totalCents)}</b>
      <div class="banknotes">
        {pendingNetCents !== 0 && (
          <span class="pending-net">{t('money.wallet.pendingNet', { amount: signedAmount(pendingNetCents) })}</span>
        )}
        {outputs.slice(0, MAX_NOTES).map((output) => (
          <Banknote key={`${output.id}:${output.index}`} output={output} />
        ))}
        {hasUnread && <span class="folded">{t('money.wallet.atLeast', { n: folded + 1 })}</span>}
        {!hasUnread && folded > 0 && <span class="folded">{t('money.wallet.more', { n: folded })}</span>}
      </div>
    </div>
  );
}

export function signedAmount(cents: number): string {
  return cents === 0 ? '0' : `${cents < 0 ? '−' : '+'}${amountText(Math.abs(cents))}`;
}

function Banknote({ output }: { readonly output: WalletOutput }): JSX.Element {
  const label = describeOutput(output);
  return (
    <a
      class={`banknote ${output.status}`}
      title={label}
      aria-label={label}
      href={hrefOf({ name: 'entry', id: output.id })}
    >
      {output.status === 'immature' && <Padlock />}
      {amountText(output.amountCents)}
    </a>
  );
}

function describeOutput({ amountCents, height, isReward, status, blocksToMature }: WalletOutput): string {
  const amount = amountText(amountCents);
  if (height === null) return t('money.wallet.pendingOutput', { amount });
  if (status === 'immature') return t('money.wallet.immatureOutput', { amount, height, n: blocksToMature });
  return t(isReward ? 'money.wallet.rewardOutput' : 'money.wallet.paidOutput', { amount, height });
}

function Padlock(): JSX.Element {
  return (
    <svg viewBox="0 0 10 12" aria-hidden="true">
      <path d="M2.5 5.5v-2a2.5 2.5 0 0 1 5 0v2" fill="none" stroke="currentColor" stroke-width="1.4" />
      <rect y="5" width="10" height="7" rx="1.5" fill="currentColor" />
    </svg>
  );
}

/** Hidden from screen readers, because each output's label says its state. */
function Legend(): JSX.Element {
  return (
    <ul class="wallet-legend" aria-hidden="true">
      <li>
        <span class="banknote spendable" /> {t('money.wallet.spendable')}
      </li>
      <li>
        <span class="banknote pending" /> {t('money.wallet.pending')}
      </li>
      <li>
        <span class="banknote immature">
          <Padlock />
        </span>
        {t('money.wallet.immature')}
      </li>
    </ul>
  );
}
