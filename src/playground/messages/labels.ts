import type { RecordedMessage } from '../../client/answers.js';
import { contentsText } from '../../common/chain-words/contents-text.js';
import { splitTotal } from '../../common/chain-words/contents.js';
import { t, type TextName } from '../../common/text/texts.js';
import { ruleText } from '../cheats/rules.js';
import { sortedNames } from './conversation.js';
import { linksOf, type Fold } from './fold.js';
import { protoNameOf, type RecordedKind } from './kinds.js';

const MAX_QUOTED_CHARS = 30;
const MAX_NAMED_PEERS = 2;

/** Says in plain words what a message says. The result may contain a peer's text, so the caller makes it printable. */
export function labelOf({ kind, facts }: Pick<RecordedMessage, 'kind' | 'facts'>): string {
  const { height = '?', count: n = 0, payments = 0, text = '', result } = facts;
  if (kind === 'verdict') {
    if (result === 'rejected') return t('wire.verdict.rejected', { rule: ruleText(text) });
    if (result === 'accepted' || result === 'duplicate' || result === 'orphan') return t(`wire.verdict.${result}`);
  }
  if (kind === 'newTransactions' && payments === 1 && text !== '') return t('wire.payment', { text });
  if (payments > 0) return contentsText(splitTotal(n, payments));
  if (kind === 'newTransactions' && n === 1 && facts.text !== undefined) {
    const characters = Array.from(text);
    const start = characters.length > MAX_QUOTED_CHARS ? `${characters.slice(0, MAX_QUOTED_CHARS).join('')}…` : text;
    return t('wire.newTransactions.one', { text: start });
  }
  if (kind === 'getHeaders' && facts.height === undefined) return t('wire.getHeaders.unknown');
  if (kind === 'votes' && n === 1)
    return t(result === 'commit' ? 'wire.votes.commit' : 'wire.votes.prepare', { height });
  return optionalText(`wire.${kind}`, { height, n, text }) ?? [protoNameOf(kind), text].filter(Boolean).join(': ');
}

/** Says what a kind of message is for, if the language files do. */
export function purposeOf(kind: RecordedKind): string | undefined {
  return optionalText(`wire.${kind}.for`);
}

function optionalText(name: string, values?: Parameters<typeof t>[1]): string | undefined {
  const text = t(name as TextName, values);
  // `t` returns the name of a text that does not exist.
  return text === name ? undefined : text;
}

/** Like `labelOf`, for a fold. It says that nodes have connected only if their handshake has ended. */
export function foldLabelOf(fold: Fold): string {
  if (fold.topic === 'entries') return burstLabelOf(fold);
  const links = linksOf(fold);
  if (links.length === 0) return t('messages.fold.greetings');
  const names = [...new Set(links.flat())];
  const node = names.find((name) => links.every((link) => link.includes(name)));
  if (node === undefined) return t('messages.fold.connected', { n: names.length });
  const others = sortedNames(names.filter((name) => name !== node));
  if (others.length > MAX_NAMED_PEERS) return t('messages.fold.joinedMany', { node, n: others.length });
  return t('messages.fold.joined', { node, others });
}

function burstLabelOf({ arrows }: Fold): string {
  const first = arrows[0]?.facts;
  if (first?.text !== undefined && arrows.every(({ facts }) => facts.count === 1 && facts.text === first.text)) {
    return labelOf({ kind: 'newTransactions', facts: first });
  }
  const hasPayments = arrows.some(({ facts }) => facts.payments !== undefined);
  if (!hasPayments) return t('messages.fold.entries');
  const hasEntries = arrows.some(({ facts: { count = 0, payments = 0 } }) => count > payments);
  return [t('messages.fold.payments'), ...(hasEntries ? [t('messages.fold.entries')] : [])].join('; ');
}
