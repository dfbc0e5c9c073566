// The race between Eve's secret branch and the chain of the other nodes. The miners are real, so either side can win.
import { signal, type Signal } from '@preact/signals';
import type { JSX } from 'preact';
import { t } from '../../page/model/format.js';
import { nodeTips } from '../../page/model/network.js';
import { steady } from '../lab/page/calls.js';
import { arrange } from './arrange.js';
import { mayChoose } from './chapter-runner.js';
import { Split } from './split.js';
import { waitUntil } from './watched-step.js';
import { liveNode, liveNodes, type LiveNode } from './world.js';

const SHARES = [10, 30, 50, 70];
/** All nodes together find a block in about this time. */
const SECONDS = 2;

type Ending = 'published' | 'given-up';

/** The number of blocks in each branch since the fork. */
interface Lengths {
  readonly honest: number;
  readonly cheat: number;
}

export class Race {
  readonly shop: LiveNode = liveNode();
  readonly eve: LiveNode = liveNode(liveNodes().at(-1)?.nodeId);
  /** Eve's percentage of the hash rate. */
  readonly share: Signal<number>;
  readonly split: Split = new Split(this.eve);
  /** What the reader has decided, and the lengths at that moment. */
  readonly decision = signal<{ readonly how: Ending; readonly lengths: Lengths } | undefined>(undefined);

  constructor(share = 70) {
    this.share = signal(share);
  }

  /** @throws MinichainError */
  start(): Promise<void> {
    return arrange(steady(SECONDS, { [this.eve.nodeId]: this.share.peek() }));
  }

  decide(how: Ending): void {
    this.decision.value = { how, lengths: this.lengths };
  }

  /**
   * Waits for the reader's decision, and then reconnects Eve.
   * @throws MinichainError
   */
  async finish(ended: AbortSignal): Promise<void> {
    await waitUntil(() => this.decision.peek() !== undefined, ended);
    await this.split.repair(SECONDS);
  }

  /** As the page shows them. They freeze at the reader's decision, because the nodes then switch branches. */
  get lengths(): Lengths {
    if (this.decision.value !== undefined) return this.decision.value.lengths;
    const lengthOf = ({ nodeId }: LiveNode): number =>
      Math.max(
        0,
        (nodeTips.value.find((node) => node.nodeId === nodeId)?.tip?.height ?? 0) - this.split.forkHeight.value,
      );
    return { honest: lengthOf(this.shop), cheat: lengthOf(this.eve) };
  }

  get waitingText(): string {
    return t(this.decision.value === undefined ? 'learn.cheating.racing' : 'learn.cheating.comparing');
  }

  describeEnd(hasEveWon: boolean): string {
    const loss = this.decision.value?.how === 'given-up' ? 'gaveUp' : 'tooSlow';
    const afterLead = hasEveWon ? 'won' : loss;
    const afterTie = hasEveWon ? 'wonTie' : 'lostTie';
    const { wasTie, lengths } = this.split;
    const values = { percent: this.share.value, honest: lengths.rest, cheat: lengths.alone };
    return t(`learn.cheating.${wasTie ? afterTie : afterLead}`, values);
  }
}

interface RaceProps {
  readonly race: Race;
}

export function ShareChoice({ race: { share } }: RaceProps): JSX.Element {
  return (
    <fieldset disabled={!mayChoose()}>
      <legend>{t('learn.cheating.share')}</legend>
      {SHARES.map((percent) => (
        <label key={percent} class="short">
          <input type="radio" name="share" checked={share.value === percent} onChange={() => (share.value = percent)} />{' '}
          {percent} %
        </label>
      ))}
    </fieldset>
  );
}

export function Standings({ race: { lengths } }: RaceProps): JSX.Element {
  return (
    <div class="race" role="status">
      <p>{t('learn.cheating.honestBar', { blocks: lengths.honest })}</p>
      <p>{t('learn.cheating.cheatBar', { blocks: lengths.cheat })}</p>
    </div>
  );
}

/** @param props.suggestsGivingUp for a race in which Eve will hardly ever lead, so that the reader does not wait for it. */
export function RaceControls({
  race,
  suggestsGivingUp = false,
}: RaceProps & { readonly suggestsGivingUp?: boolean }): JSX.Element {
  const { honest, cheat } = race.lengths;
  return (
    <>
      <Standings race={race} />
      {race.decision.value === undefined && (
        <p class="row">
          <button type="button" class="primary" disabled={cheat <= honest} onClick={() => race.decide('published')}>
            {t('learn.cheating.publish')}
          </button>
          {/* Giving up reconnects Eve, so a longer branch would win all the same. */}
          <button
            type="button"
            class={suggestsGivingUp ? 'primary' : undefined}
            disabled={cheat > honest}
            onClick={() => race.decide('given-up')}
          >
            {t('learn.cheating.giveUp')}
          </button>
        </p>
      )}
    </>
  );
}
