import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { createBlock } from '../../../../consensus/block.js';
import type { BlockHeader } from '../../../../consensus/header.js';
import { loadConsensus } from '../../../../page/browser/load-consensus.js';
import { rich, t } from '../../../../page/model/format.js';
import { mineAgain } from '../../../../page/past/mine.js';
import { shiftedDigit, withDigit } from '../../../../page/proof/proof-bytes.js';
import type { Chapter, Guess, Play, Step } from '../../chapter.js';
import { judgeHeader } from './check.js';
import { effortOf } from './effort.js';
import { HeaderPicture, MerklePicture, PastePicture, SpeedPicture } from './pictures.jsx';
import { AMOUNT_170, GENESIS_HEADER, HEADER_170, HEADER_840000 } from './real-blocks.js';

/** The digits that the buttons change: one of the nonce, and one that adds 2.68 bitcoins. */
const NONCE_DIGIT = 153;
const AMOUNT_DIGIT = 6;
const MEASURE_MS = 2_000;

export const bitcoin: Chapter = {
  storySource: 'https://cryptoglobe.com/latest/2021/01/the-story-of-satoshis-first-ever-bitcoin-transaction',
  play,
};

type StepName = 'check' | 'digit' | 'yourself' | 'next' | 'forge' | 'measure' | 'compare' | 'own';

function play(): Play {
  const topic = signal<'unchecked' | 'genesis' | 'block' | 'merkle' | 'speed' | 'paste'>('unchecked');
  const genesis = signal(GENESIS_HEADER);
  const block = signal(HEADER_170);
  const amount = signal(AMOUNT_170);
  const pasted = signal(HEADER_840000);
  const recent = judgeHeader(HEADER_840000).header;
  let perSecond = 0;

  const step = (name: StepName, act: () => unknown, guess?: Guess): Step => ({
    text: () => t(`rules.bitcoin.${name}.text`),
    ...(guess && { guess }),
    button: t(`rules.bitcoin.${name}.button`),
    act: async () => void (await act()),
    hasHappened: () => true,
  });
  const check = (): void => {
    genesis.value = GENESIS_HEADER;
    topic.value = 'genesis';
  };
  const measure = async (): Promise<void> => {
    perSecond = await measureSpeed(recent);
    topic.value = 'speed';
  };
  const source = <code>mempool.space/api/block/HASH/header</code>;

  return {
    steps: [
      step('check', check, guessOf('check', 0)),
      step('digit', () => (genesis.value = raised(GENESIS_HEADER, NONCE_DIGIT)), guessOf('digit', 2)),
      step('yourself', () => (topic.value = 'block')),
      step('next', () => (topic.value = 'merkle')),
      step('forge', () => (amount.value = raised(AMOUNT_170, AMOUNT_DIGIT)), guessOf('forge', 1)),
      step('measure', measure, guessOf('measure', 2)),
      step('compare', () => (topic.value = 'paste')),
      { ...step('own', () => undefined), view: () => <p class="faint">{rich('rules.bitcoin.where', { source })}</p> },
    ],
    facts: () => [],
    explain: () => [
      t('rules.bitcoin.end.same'),
      t('rules.bitcoin.end.work', effortOf(recent, perSecond)),
      t('rules.bitcoin.end.unchecked'),
    ],
    subject(): JSX.Element {
      if (topic.value === 'paste') return <PastePicture text={pasted} perSecond={perSecond} />;
      if (topic.value === 'speed') return <SpeedPicture perSecond={perSecond} />;
      if (topic.value === 'merkle') return <MerklePicture amount={amount} />;
      if (topic.value === 'block') return <HeaderPicture height={170} real={HEADER_170} hex={block} showsHash />;
      return <HeaderPicture height={0} real={GENESIS_HEADER} hex={genesis} showsHash={topic.value === 'genesis'} />;
    },
  };
}

function guessOf(name: 'check' | 'digit' | 'forge' | 'measure', right: number): Guess {
  const answers = ([1, 2, 3] as const).map((n) => t(`rules.bitcoin.${name}.answer${n}`));
  return { question: t(`rules.bitcoin.${name}.question`), answers, right };
}

function raised(hex: string, at: number): string {
  return withDigit(hex, at, shiftedDigit(hex[at]!, 1));
}

/** Mines on a header that is far too hard to find, and returns the hashes per second of this browser's one worker. */
async function measureSpeed(header: BlockHeader): Promise<number> {
  const rules = await loadConsensus();
  const measured = new AbortController();
  const { promise, resolve, reject } = Promise.withResolvers<number>();
  // Counting from the first report leaves out the worker's start.
  let first: { readonly hashes: number; readonly ms: number } | undefined;
  const onTried = (hashes: number): void => {
    first ??= { hashes, ms: performance.now() };
    const ms = performance.now() - first.ms;
    if (ms >= MEASURE_MS && hashes > first.hashes) resolve((1_000 * (hashes - first.hashes)) / ms);
  };
  mineAgain(rules, createBlock(header, []), onTried, measured.signal).catch(reject);
  return promise.finally(() => measured.abort());
}
