// The race between Eve's secret branch and the chain of the other nodes. The miners are real, so either side can win.
import { signal, type Signal } from '@preact/signals';
import type { JSX } from 'preact';
import { t } from '../../page/model/format.js';
import { nodeTips } from '../../page/model/network.js';
import { reasonOf } from '../../page/model/rest.js';
import { cutOff, heal, steady } from '../lab/page/calls.js';
import { arrange } from './arrange.js';
import { mineLike } from './set-up.js';
import { branchOf, isTie, liveNode, liveNodes, type LiveNode } from './world.js';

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
  readonly isEnding = signal(false);
  readonly error = signal('');
  readonly #forkHeight = signal(Infinity);
  #ending: Ending | undefined;
  #atDecision: Lengths = { honest: 0, cheat: 0 };
  #final: Lengths = { honest: 0, cheat: 0 };
  #wasTie = false;

  constructor(share = 70) {
    this.share = signal(share);
  }

  /** @throws MinichainError */
  async cutEveOff(): Promise<void> {
    await arrange(cutOff(this.eve.nodeId));
    this.#forkHeight.value = (await branchOf(this.shop)).height;
  }

  /** @throws MinichainError */
  start(): Promise<void> {
    return arrange(steady(SECONDS, { [this.eve.nodeId]: this.share.peek() }));
  }

  /** Stops the race and reconnects Eve. The nodes then choose a branch, and mine what is left in their mempools. */
  async finish(how: Ending): Promise<void> {
    this.error.value = '';
    this.#atDecision = this.lengths;
    this.isEnding.value = true;
    try {
      await mineLike('off');
      const [honest, cheat] = await Promise.all([branchOf(this.shop), branchOf(this.eve)]);
      const forkHeight = this.#forkHeight.peek();
      this.#final = { honest: honest.height - forkHeight, cheat: cheat.height - forkHeight };
      this.#wasTie = isTie([honest, cheat]);
      await arrange(heal());
      await mineLike({ mode: 'entries', seconds: SECONDS });
      this.#ending = how;
    } catch (refusal) {
      this.error.value = reasonOf(refusal);
      this.isEnding.value = false;
    }
  }

  get isFinished(): boolean {
    return this.#ending !== undefined;
  }

  /** As the page shows them. They freeze at the reader's decision, because the nodes then switch branches. */
  get lengths(): Lengths {
    if (this.isEnding.value) return this.#atDecision;
    const lengthOf = ({ nodeId }: LiveNode): number =>
      Math.max(0, (nodeTips.value.find((node) => node.nodeId === nodeId)?.tip?.height ?? 0) - this.#forkHeight.value);
    return { honest: lengthOf(this.shop), cheat: lengthOf(this.eve) };
  }

  /** As the nodes reported them just before Eve was reconnected. */
  get finalLengths(): Lengths {
    return this.#final;
  }

  get waitingText(): string {
    return t(this.isEnding.value ? 'learn.cheating.comparing' : 'learn.cheating.racing');
  }

  describeEnd(hasEveWon: boolean): string {
    const loss = this.#ending === 'given-up' ? 'gaveUp' : 'tooSlow';
    const afterLead = hasEveWon ? 'won' : loss;
    const afterTie = hasEveWon ? 'wonTie' : 'lostTie';
    return t(`learn.cheating.${this.#wasTie ? afterTie : afterLead}`, { percent: this.share.value, ...this.#final });
  }
}

interface RaceProps {
  readonly race: Race;
}

export function ShareChoice({ race: { share } }: RaceProps): JSX.Element {
  return (
    <fieldset>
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
      {!race.isEnding.value && (
        <p class="row">
          <button
            type="button"
            class="primary"
            disabled={cheat <= honest}
            onClick={() => void race.finish('published')}
          >
            {t('learn.cheating.publish')}
          </button>
          {/* Giving up reconnects Eve, so a longer branch would win all the same. */}
          <button
            type="button"
            class={suggestsGivingUp ? 'primary' : undefined}
            disabled={cheat > honest}
            onClick={() => void race.finish('given-up')}
          >
            {t('learn.cheating.giveUp')}
          </button>
        </p>
      )}
      {race.error.value !== '' && (
        <p class="error" role="alert">
          {race.error.value}
        </p>
      )}
    </>
  );
}
