// Free play with coins. A cluster moves to a chain that it treats like the lesson's, and so remembers the way back for
// every page. Without a cluster, the coins are mined on the network's own chain, if that has coins.
import { computed, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { DEFAULT_COIN_RULES } from '../../../consensus/coins/money.js';
import { announce } from '../../../page/model/announce.js';
import { START_LAB } from '../../../common/chain-words/without-cluster.js';
import { t } from '../../../page/model/format.js';
import { chainAhead, home } from '../../../page/model/network.js';
import { reasonOf } from '../../../page/model/rest.js';
import { goTo, route } from '../../../page/model/route.js';
import { newChain, toChain } from '../../lab/page/calls.js';
import { Instead } from '../../lab/page/instead.jsx';
import { addressProblem, currentChain, haltedCount, hasLab, lab, labNodes, readLab } from '../../lab/page/lab.js';
import { LossQuestion } from '../../lab/page/loss-question.jsx';
import { endOtherLesson } from '../../lab/page/send-calls.js';
import { addedNodes, changedSettings, otherLesson, outsideNodes } from '../losses.js';
import { isSandbox } from '../own-chains.js';
import { leaveChain, oneAtATime, returnError, startedChain, switchChain } from '../switch-chain.js';
import { until } from '../until.js';
import { liveNodes } from '../world.js';
import { Challenge, restartChallenge } from './challenge.jsx';
import { adviceFor, obstacleOfCoins } from './lesson-chain.jsx';
import { balanceAt, fund, mineTo } from './purse.js';
import './sandbox.css';

/** The halving interval is Bitcoin's, so that the rewards outlast any visit. */
const RULES = { ...DEFAULT_COIN_RULES, halvingInterval: 210_000 };
const PLAYERS = ['alice', 'bob'];
/** Enough for the payment that the form suggests. */
const FUNDS_CENTS = 1_000;
/** The height at which the last player's reward is mature. */
const FUNDED_HEIGHT = PLAYERS.length + RULES.maturity - 1;
/** If no block arrives for this long, the page that was mining the funds has been closed or reloaded. */
const ABANDONED_MS = 4_000;

type State =
  | { readonly kind: 'idle' | 'switching' | 'mining' }
  | { readonly kind: 'asking'; readonly losses: readonly string[] }
  | { readonly kind: 'funded'; readonly genesis: string | undefined }
  | { readonly kind: 'advice'; readonly advice: JSX.Element; readonly genesis: string | undefined }
  | { readonly kind: 'failed'; readonly reason: string };

const state = signal<State>({ kind: 'idle' });
const isPreparing = computed(() => state.value.kind === 'switching' || state.value.kind === 'mining');
const genesis = computed(() => home.value?.status?.genesis);

/** Shows the command that starts the lab, if that is down. Resolves to false if the reader gives up waiting. */
async function waitForLab(): Promise<boolean> {
  await readLab();
  if (!lab.peek()?.isLabDown) return true;
  const waiting: State = { kind: 'advice', advice: <Instead command={START_LAB} />, genesis: genesis.peek() };
  state.value = waiting;
  await until(() => state.peek() !== waiting || haltedCount.peek() < Infinity, undefined, Infinity);
  return state.peek() === waiting;
}

async function enterSandbox(): Promise<void> {
  goTo({ name: 'overview' });
  scrollTo(0, 0);
  if (!(await waitForLab())) return;
  const changesChain = lab.peek()?.cluster != null && !isSandbox(currentChain.peek());
  const losses = [
    ...otherLesson(),
    ...(changesChain ? [...changedSettings(), ...addedNodes(), ...outsideNodes()] : []),
  ];
  if (losses.length === 0) await openSandbox();
  else state.value = { kind: 'asking', losses };
}

function openSandbox(): Promise<void> {
  return prepare(async () => {
    if (addressProblem.peek() !== '') throw new Error(addressProblem.peek());
    await endOtherLesson(true);
    if (lab.peek()?.cluster != null) await openChain();
    return fundPlayers();
  });
}

async function leaveSandbox(): Promise<void> {
  if (lab.peek()?.isLabDown && !(await waitForLab())) return;
  state.value = { kind: 'idle' };
  goTo({ name: 'overview' });
  return leaveChain(isSandbox);
}

function close(): void {
  state.value = { kind: 'idle' };
}

async function prepare(
  work: () => Promise<State>,
  kind: 'mining' | 'switching' = lab.peek()?.cluster == null ? 'mining' : 'switching',
): Promise<void> {
  if (isPreparing.peek()) return;
  state.value = { kind };
  state.value = await oneAtATime(work).catch((error: unknown): State => ({ kind: 'failed', reason: reasonOf(error) }));
}

async function openChain(): Promise<void> {
  if (isSandbox(await startedChain())) return;
  const earlier = lab.peek()?.chains?.find(isSandbox);
  // Mining by hand would raise an adjusting difficulty.
  const fresh = newChain({ ...RULES, retargetInterval: 0, forLesson: true, lessonName: 'sandbox' });
  try {
    await switchChain(earlier === undefined ? fresh : toChain(earlier.name));
  } catch (error) {
    // Another tab may have asked first.
    if (!isSandbox(await startedChain())) throw error;
  }
  if (earlier !== undefined && chainAhead.peek() !== undefined) await switchChain(fresh);
}

/** Mines only what is missing, so that it can be repeated. */
async function fundPlayers(): Promise<State> {
  state.value = { kind: 'mining' };
  const obstacle = await obstacleOfCoins();
  if (obstacle !== undefined) {
    return { kind: 'advice', advice: adviceFor(t(`money.play.${obstacle}`)), genesis: genesis.peek() };
  }
  const [node] = liveNodes();
  if (node === undefined) throw new Error(t('money.play.noNode'));
  // The rewards come first, so that they mature together.
  for (const player of PLAYERS) {
    const { spendableCents, pendingCents, immatureCents } = await balanceAt(node, player);
    if (spendableCents + pendingCents + immatureCents < FUNDS_CENTS) await mineTo(node, player);
  }
  for (const player of PLAYERS) await fund(node, player, FUNDS_CENTS);
  announce(t('money.play.funded'));
  return { kind: 'funded', genesis: genesis.peek() };
}

/** Says how far the sandbox is, and then sets the challenge. */
function Note(): JSX.Element | null {
  const now = state.value;
  const isInside = isSandbox(currentChain.value);
  const height = home.value?.tip?.height ?? 0;
  const isUnfunded = isInside && now.kind === 'idle' && height < FUNDED_HEIGHT;
  useEffect(() => {
    if (!isUnfunded) return undefined;
    const resume = async (): Promise<State> => (isSandbox(await startedChain()) ? fundPlayers() : { kind: 'idle' });
    const timer = setTimeout(() => void prepare(resume), ABANDONED_MS);
    return () => clearTimeout(timer);
  }, [isUnfunded, height]);
  const isAdviceTaken = now.kind === 'advice' && now.genesis !== genesis.value;
  useEffect(() => void (isAdviceTaken && prepare(fundPlayers)), [isAdviceTaken]);

  // A lesson hides this note, and may end the experiment that the question is about.
  useEffect(() => () => void (state.peek().kind === 'asking' && close()), []);

  const isFunded = isInside || (now.kind === 'funded' && now.genesis === genesis.value);
  const content = (): JSX.Element | null => {
    if (now.kind === 'asking') {
      return <LossQuestion losses={now.losses} onAccept={() => void openSandbox()} onDecline={close} />;
    }
    if (now.kind === 'advice') return now.advice;
    if (now.kind === 'failed') return <p class="error">{now.reason}</p>;
    if (isPreparing.value || isUnfunded) {
      return <p>{t(now.kind === 'switching' ? 'money.play.switching' : 'money.play.mining')}</p>;
    }
    if (!isFunded || 'id' in route.value) return null;
    // The cheat needs a second node.
    const canCheat = hasLab.value && labNodes.value.length > 1;
    const restart = (): void => void prepare(() => restartChallenge().then(fundPlayers), 'mining');
    return canCheat ? <Challenge key={genesis.value} onRestart={restart} /> : <p>{t('money.play.funded')}</p>;
  };
  const shown = content();
  if (shown === null) return null;
  const canClose = !isPreparing.value && now.kind !== 'asking' && (!isInside || now.kind === 'failed');
  return (
    <section class="sandbox" aria-label={t('top.play')} aria-live="polite">
      {canClose && (
        <button type="button" onClick={close}>
          {t('money.play.close')}
        </button>
      )}
      {shown}
      {isInside && returnError.value !== '' && <p class="error">{returnError.value}</p>}
    </section>
  );
}

export const SANDBOX = { isPreparing, enterSandbox, leaveSandbox, Note };
