import type { JSX } from 'preact';
import type { TransactionView } from '../../client/answers.js';
import { undefinedIfMissing } from '../../client/minichain-error.js';
import type { Outpoint } from '../../consensus/coins/payment.js';
import { t } from '../model/format.js';
import { home, homeUrl } from '../model/network.js';
import { request } from '../model/rest.js';
import { hrefOf } from '../model/route.js';
import { useAnswer } from '../ui/use-answer.js';
import { followOutput } from './payment-flow.jsx';
import { isChange, lineOf } from './payment-line.js';

interface OriginLinkProps {
  readonly input: Outpoint;
  /** Whether to ask the node what the origin is. */
  readonly isDescribed: boolean;
}

/** Leads to the payment or coinbase that created an input. */
export function OriginLink({ input: { id, index }, isDescribed }: OriginLinkProps): JSX.Element {
  const { value: origin } = useAnswer(`${id} ${home.value?.tip?.hash}`, async () =>
    isDescribed ? findOrigin(id) : undefined,
  );
  if (origin === 'missing') return <>{t('money.payment.origin.missing')}</>;
  return (
    <a href={hrefOf({ name: 'entry', id })} onClick={() => followOutput({ id, index })}>
      {origin === undefined ? t('money.payment.origin.ask') : describeOrigin(origin, index)}
    </a>
  );
}

async function findOrigin(id: string): Promise<TransactionView | 'missing'> {
  return (await request(homeUrl(), 'GET /transactions/:id', { params: { id } }).catch(undefinedIfMissing)) ?? 'missing';
}

function describeOrigin(origin: TransactionView, index: number): string {
  if (origin.kind === 'coinbase') return t('money.payment.origin.reward', { height: origin.height ?? 0 });
  const payment = lineOf(origin);
  return t(isChange(origin, index) ? 'money.payment.origin.change' : 'money.payment.origin.payment', { payment });
}
