import type { ComponentChildren, JSX } from 'preact';
import type { WalletItem } from '../../../client/light/light-wallet.js';
import type { NodeReport, WalletReport } from '../../../client/light/wallet-watch.js';
import { shortKey, walletNamer } from '../../../client/payments/wallets.js';
import { amountText } from '../../../page/model/amount.js';
import { t } from '../../../page/model/format.js';
import { NodeName } from '../../../page/ui/node-badge.jsx';
import { EVES_NODE, type Phone } from './phone.js';
import './phone-picture.css';

const nameOf = walletNamer();

export type Secret = 'none' | 'kept' | 'lost';

interface PhoneStageProps {
  readonly phone: Phone;
  /** Only for the chapter that is about the secret key. */
  readonly secret?: Secret;
  /** What is shown beside the phone. */
  readonly children?: ComponentChildren;
}

export function PhoneStage({ phone, secret, children }: PhoneStageProps): JSX.Element {
  const report = phone.report.value;
  const title = t(`light.phone.${phone.owner}`);
  return (
    <div class="phone-stage">
      <section class="wallet-phone" aria-label={title}>
        <h2>{title}</h2>
        {secret !== 'none' && (
          <p class="faint">
            {t('money.paying.key')} <code>{shortKey(phone.key)}</code>
          </p>
        )}
        {secret !== undefined && <p class={`secret is-${secret}`}>{t(`light.phone.secret.${secret}`)}</p>}
        {report === undefined ? <p class="faint">{t('light.phone.idle')}</p> : <Screen report={report} />}
      </section>
      {children}
    </div>
  );
}

function Screen({ report: { balanceCents, items, nodes, height } }: { readonly report: WalletReport }): JSX.Element {
  return (
    <>
      <p class="phone-balance">
        <span class="faint">{t('light.phone.balance')}</span>{' '}
        <b>{balanceCents === null ? '?' : amountText(balanceCents)}</b>
      </p>
      <ul class="phone-items">
        {items.toReversed().map((item) => (
          <Item key={item.id} item={item} />
        ))}
      </ul>
      <h3>{t('light.phone.asks')}</h3>
      <ul class="phone-nodes">
        {[...nodes].map(([name, node]) => (
          <li key={name}>
            <AskedName name={name} /> <small>{stateText(node)}</small>
          </li>
        ))}
      </ul>
      <p class="faint">{t('light.phone.keeps', { n: height + 1 })}</p>
    </>
  );
}

function Item({ item: { kind, other, amountCents, confirmations } }: { readonly item: WalletItem }): JSX.Element {
  const values = { amount: amountText(amountCents), name: nameOf(other ?? '') };
  return (
    <li class={confirmations === 0 ? 'is-undone' : undefined}>
      <span>{t(`light.phone.${kind}`, values)}</span>{' '}
      <small>{confirmations === 0 ? t('light.phone.undone') : t('block.confirmations', { n: confirmations })}</small>
    </li>
  );
}

export function AskedName({ name }: { readonly name: string }): JSX.Element {
  return name === EVES_NODE ? <b class="eves-node">{t('light.phone.eve')}</b> : <NodeName id={name} />;
}

function stateText(node: NodeReport): string {
  if ('height' in node) return t(`light.phone.${node.state}`, { height: node.height });
  return node.state === 'asking' ? '…' : t('light.phone.failed');
}
