import { signal } from '@preact/signals';
import type { Block } from '../../../consensus/block.js';
import { loadConsensus, type Consensus } from '../../../page/browser/load-consensus.js';
import { duration, t } from '../../../page/model/format.js';
import { home, homeUrl } from '../../../page/model/network.js';
import { getBytes } from '../../../page/model/rest.js';
import { mineAgain } from '../../../page/past/mine.js';
import { withHeader } from '../../../page/past/rewrite.js';
import type { Chapter, Play } from '../chapter.js';
import { HashingPicture } from '../hashing-picture.jsx';

/**
 * Number of leading zeros that a hash needs in this chapter's practice block, regardless of the network's difficulty. A
 * browser finds such a hash in a second or two.
 */
const ZEROS = 4;
const BY_HAND = 5;

export const work: Chapter = {
  storySource: 'https://bitcointalk.org/index.php?topic=1976.0',
  play,
};

interface Practice {
  readonly rules: Consensus;
  readonly block: Block;
}

function play(): Play {
  const tries = signal<readonly Block[]>([]);
  const machine = signal<{ readonly tried: number; readonly found?: Block; readonly tookMs?: number }>({ tried: 0 });
  const shown = signal<{ readonly block: Block; readonly showsHash: boolean } | undefined>(undefined);
  let practice: Practice | undefined;
  const load = async (): Promise<Practice> => {
    const loaded = practice ?? (await practiceBlock());
    practice ??= loaded;
    shown.value ??= { block: practice.block, showsHash: false };
    return practice;
  };
  const hashWith = ({ rules, block }: Practice, nonce: number): Block => {
    shown.value = { block: withHeader(rules, block, { nonce }), showsHash: true };
    return shown.value.block;
  };
  const foundNonce = (): number => machine.value.found!.header.nonce;
  // If this fails, the first button loads the block again and reports the error.
  load().catch(() => undefined);
  return {
    steps: [
      {
        text: () => t('learn.work.byHand', { zeros: ZEROS }),
        guess: {
          question: t('learn.work.question'),
          answers: [16, 4_000, 65_000].map((about) => t('learn.work.answer', { tries: about })),
          right: 2,
        },
        button: t('learn.work.tryNext'),
        isRepeated: true,
        async act() {
          const tried = hashWith(await load(), tries.peek().length);
          tries.value = [...tries.peek(), tried];
        },
        hasHappened: () => tries.value.length >= BY_HAND || isRare(tries.value.at(-1)?.hash),
      },
      {
        text: () => t('learn.work.byMachine'),
        answersGuess: true,
        button: t('learn.work.letTry'),
        async act() {
          const loaded = await load();
          const beganMs = performance.now();
          const onTried = (tried: number): void => {
            machine.value = { tried };
            hashWith(loaded, tried - 1);
          };
          void mineAgain(loaded.rules, loaded.block, onTried, new AbortController().signal).then((found) => {
            machine.value = { tried: machine.peek().tried, found, tookMs: performance.now() - beganMs };
            shown.value = { block: found, showsHash: false };
          });
        },
        hasHappened: () => machine.value.found !== undefined,
        waiting: () => t('learn.work.trying', { tried: machine.value.tried }),
      },
      {
        text: () => t('learn.work.believe', { nonce: foundNonce() }),
        button: t('learn.work.check'),
        async act() {
          hashWith(await load(), foundNonce());
        },
        hasHappened: () => shown.value?.showsHash === true,
      },
    ],
    facts: () => [],
    explain: () => {
      const { found, tried, tookMs = 0 } = machine.value;
      return [
        t('learn.work.tried', {
          own: tries.value.length,
          tried,
          time: duration(tookMs),
          nonce: foundNonce(),
          hash: found!.hash.slice(0, 12),
        }),
        t('learn.work.easyToCheck'),
        t('learn.work.average'),
      ];
    },
    subject: () => shown.value && <HashingPicture {...shown.value} tries={tries.value} />,
  };
}

/** Builds a block on top of the tip, with the practice target. The block never leaves this browser. */
async function practiceBlock(): Promise<Practice> {
  const [rules, bytes] = await Promise.all([
    loadConsensus(),
    getBytes(`${homeUrl()}/blocks/${home.peek()!.tip!.hash}?format=raw`),
  ]);
  const tip = rules.decodeBlock(bytes);
  const { limitBits } = rules.createParams({ network: 'practice', difficulty: ZEROS });
  const time = Math.floor(Date.now() / 1_000);
  return { rules, block: withHeader(rules, tip, { previousHash: tip.hash, time, bits: limitBits, nonce: 0 }) };
}

function isRare(hash: string | undefined): boolean {
  return hash?.startsWith('0'.repeat(ZEROS)) === true;
}
