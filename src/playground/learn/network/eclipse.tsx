import { signal } from '@preact/signals';
import { neighboursOf, type Link } from '../../../client/lab/links.js';
import { t } from '../../../page/model/format.js';
import { labUrl, runningNodes } from '../../lab/page/lab.js';
import { setSelection } from '../../lab/page/selection.js';
import { arrange } from '../arrange.js';
import type { Fact, Step } from '../chapter.js';
import { endsAt, followed, notFollowed } from '../facts.js';
import { branchOf, mineAt } from '../world.js';
import { Acting } from './acting.jsx';
import { answerOf } from './answer-of.js';
import type { Scene } from './eclipse-picture.jsx';
import { byLinks, countParts, type View } from './score.js';
import { drawnView, nextView, viewWhen } from './view.js';

/** Cuts stand in for the attacker: the victim keeps its peers, but they hear nothing that they could pass on. */
export class Eclipse {
  #victim = '';
  /** The others have a block that the victim lacks. */
  facts: readonly Fact[] = [];
  /** What the nodes have reported, once the block has spread. */
  readonly scene = signal<Scene | undefined>(undefined);

  readonly step: Step = {
    text: () => t('net.stop.eclipse', { victim: this.#victim, peers: neighboursOf(drawnView().links, this.#victim) }),
    guess: {
      question: t('net.stop.sees'),
      answers: [t('net.stop.sees.quiet'), t('net.stop.sees.block'), t('net.stop.sees.alone')],
      right: 0,
    },
    view: () => <Acting text={t('net.join.spreading')} />,
    button: t('net.stop.eclipse.start'),
    act: (ended) => this.#play(ended),
    hasHappened: () => true,
  };

  chooseVictim(view: View): void {
    this.#victim = byLinks(view)[0] ?? '';
    setSelection({ nodeId: this.#victim });
  }

  explain(): string {
    const { victim, attackers, own, height } = this.scene.peek()!;
    return t('net.stop.eclipsed', { victim, peers: attackers, own, height });
  }

  async #play(ended: AbortSignal): Promise<void> {
    const victim = this.#victim;
    const before = await nextView(ended);
    const inside = [victim, ...neighboursOf(before.links, victim)];
    const rest = before.running.filter((nodeId) => !inside.includes(nodeId));
    const others = runningNodes().filter(({ nodeId }) => rest.includes(nodeId));
    const target = runningNodes().find(({ nodeId }) => nodeId === victim);
    if (target === undefined || others.length === 0) throw new Error(t('net.stop.tooFew'));
    const crosses = ([one, other]: Link): boolean => inside.includes(one) !== inside.includes(other);

    await arrange([{ node: labUrl(), route: 'POST /lab/partition', body: { groups: [inside, rest] } }]);
    // The attackers may have been all that held the rest together.
    await viewWhen(({ links }) => !links.some(crosses) && countParts(rest, links) === 1, ended);
    const { hash, height } = await mineAt(others[0]!);
    await answerOf(async () => {
      const branches = await Promise.all(others.map(branchOf));
      return branches.every((branch) => branch.tip === hash) ? branches : undefined;
    }, ended);

    const { links } = await nextView(ended);
    const { height: own } = await branchOf(target);
    const cuts = before.links.filter(crosses);
    this.facts = [followed(hash, others), notFollowed(hash, [target]), endsAt(target, own)];
    this.scene.value = { victim, attackers: inside.slice(1), rest, links, cuts, own, height };
  }
}
