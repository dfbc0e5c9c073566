import { computed } from '@preact/signals';
import type { Disagreement } from '../../common/chain-words/disagreement.js';
import { sentence, type Sentence } from '../../common/chain-words/network-sentence.js';
import { capital } from '../../common/text/words.js';
import { needsLogin } from './connection.js';
import { t } from './format.js';
import { blocks, finalBlock, home, isCut, nodes, nodeTips } from './network.js';
import { ruleGroups } from './own-rules.js';
import { plug } from './plug.js';

/** The state of the network, with the sides of a disagreement and their counts. */
export const fullSummary = computed((): Sentence => {
  // Behind a proxy's login, the page cannot tell whether the nodes respond.
  if (needsLogin.value && home.value?.link !== 'live') return { text: t('state.signedOut'), mood: 'down' };
  if (plug.value.isSwitching?.value === true) return { text: t('state.restarting'), mood: 'wait' };
  const sync = home.value?.status?.sync;
  void blocks.version.value;
  return sentence({
    nodes: nodeTips.value,
    parentOf: (hash) => blocks.parentOf(hash),
    workOf: (hash) => blocks.get(hash)?.chainWork,
    sync: sync?.state === 'blocks' || sync?.isBehind ? sync : undefined,
    isCut: isCut.value,
  });
});

/** The texts that say how a disagreement ends, in networks without and with members. */
const OUTLOOKS = {
  split: { work: 'news.workWins', votes: 'news.votesWin' },
  tie: { work: 'news.nextDecides', votes: 'news.votesDecide' },
  fork: { work: 'news.workDecides', votes: 'news.votesDecide' },
} as const satisfies Record<Exclude<Disagreement, 'rules'>, object>;

/** The headline, and a line that explains it. The tree shows the sides of a disagreement. */
export const summary = computed((): Sentence & { readonly detail?: string } => {
  const { text, mood, brief, disagreement = 'split' } = fullSummary.value;
  if (brief === undefined && mood !== 'split') return { text, mood };
  // No branch ever wins between nodes on different chains. The lab's panel explains that case.
  const chains = new Set(nodes.value.flatMap(({ status }) => status?.genesis ?? []));
  if (chains.size > 1) return { text: brief ?? text, mood };
  // Nodes that are cut off from each other have not yet seen the blocks that they will refuse.
  if (disagreement === 'rules' || ruleGroups.value.size > 1)
    return { text: brief ?? text, mood, detail: t('limit.outlook') };
  const { work, votes } = OUTLOOKS[disagreement];
  return { text: brief ?? text, mood, detail: t(finalBlock.value === undefined ? work : votes) };
});

/** A sentence that explains why the newest block is not becoming final. Undefined if nothing prevents finality. */
export const finalityProblem = computed(() => {
  const { status, tip } = home.value ?? {};
  const summary = status?.members;
  if (summary === undefined) return undefined;
  const isLate = finalBlock.value !== undefined && tip !== undefined && tip.height > finalBlock.value.height;
  const concerns = status?.concerns ?? [];
  if (concerns.includes('members-warning') || (isLate && concerns.includes('tip-held-up')))
    return `${capital(summary)}.`;
  const health = status?.health;
  return health?.state === 'healthy' || health?.state === 'starting' ? undefined : health?.text;
});
