import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import type { Block } from '../../../consensus/block.js';
import { loadConsensus, type Consensus } from '../../../page/browser/load-consensus.js';
import { duration, t } from '../../../page/model/format.js';
import { home, HOME_URL } from '../../../page/model/network.js';
import { getBytes } from '../../../page/model/rest.js';
import { mineAgain } from '../../../page/past/mine.js';
import { withHeader } from '../../../page/past/rewrite.js';
import type { Chapter, Play } from '../chapter.js';

/**
 * Number of leading zeros that a hash needs in this chapter's practice block, regardless of the network's difficulty. A
 * browser finds such a hash in a second or two.
 */
const ZEROS = 4;
const BY_HAND = 5;

export const work: Chapter = {
  title: t('learn.work.title'),
  intro: t('learn.work.intro'),
  story: {
    text: t('learn.work.story'),
    source: 'https://bitcointalk.org/index.php?topic=1976.0',
  },
  play,
};

interface Try {
  readonly nonce: number;
  readonly hash: string;
}

function play(): Play {
  const tries = signal<readonly Try[]>([]);
  const machine = signal<{ readonly tried: number; readonly found?: Try; readonly tookMs?: number }>({ tried: 0 });
  const checked = signal<string | undefined>(undefined);
  let practice: { readonly rules: Consensus; readonly block: Block } | undefined;
  const hashOf = async (nonce: number): Promise<string> => {
    const { rules, block } = (practice ??= await practiceBlock());
    return withHeader(rules, block, { nonce }).hash;
  };
  return {
    steps: [
      {
        text: () => t('learn.work.byHand', { zeros: ZEROS }),
        guess: {
          question: t('learn.work.question'),
          answers: [16, 4_000, 65_000].map((about) => t('learn.work.answer', { tries: about })),
          right: 2,
        },
        view: () => <Tries tries={tries.value} />,
        button: t('learn.work.tryNext'),
        isRepeated: true,
        async act() {
          const nonce = tries.peek().length;
          tries.value = [...tries.peek(), { nonce, hash: await hashOf(nonce) }];
        },
        hasHappened: () => tries.value.length >= BY_HAND || isRare(tries.value.at(-1)?.hash),
      },
      {
        text: () => t('learn.work.byMachine'),
        button: t('learn.work.letTry'),
        view: () => <Tries tries={tries.value} />,
        async act() {
          const { rules, block } = (practice ??= await practiceBlock());
          const beganMs = performance.now();
          const onTried = (tried: number): void => void (machine.value = { tried });
          void mineAgain(rules, block, onTried, new AbortController().signal).then(({ header, hash }) => {
            const tookMs = performance.now() - beganMs;
            machine.value = { tried: machine.peek().tried, found: { nonce: header.nonce, hash }, tookMs };
          });
        },
        hasHappened: () => machine.value.found !== undefined,
        waiting: () => t('learn.work.trying', { tried: machine.value.tried }),
      },
      {
        text: () => {
          const { found } = machine.value;
          return t('learn.work.believe', { nonce: found!.nonce });
        },
        button: t('learn.work.check'),
        async act() {
          checked.value = await hashOf(machine.peek().found!.nonce);
        },
        hasHappened: () => checked.value !== undefined,
      },
    ],
    explain: () => {
      const { found, tried, tookMs = 0 } = machine.value;
      return [
        t('learn.work.tried', {
          own: tries.value.length,
          tried,
          time: duration(tookMs),
          nonce: found!.nonce,
          hash: checked.value!.slice(0, 12),
        }),
        t('learn.work.easyToCheck'),
        t('learn.work.average'),
      ];
    },
    more: () => <Tries tries={machine.value.found === undefined ? [] : [machine.value.found]} />,
  };
}

/** Builds a block on top of the tip, with the practice target. The block never leaves this browser. */
async function practiceBlock(): Promise<{ rules: Consensus; block: Block }> {
  const [rules, bytes] = await Promise.all([
    loadConsensus(),
    getBytes(`${HOME_URL}/blocks/${home.peek()!.tip!.hash}?format=raw`),
  ]);
  const tip = rules.decodeBlock(bytes);
  const { limitBits } = rules.createParams({ network: 'practice', difficulty: ZEROS });
  const time = Math.floor(Date.now() / 1_000);
  return { rules, block: withHeader(rules, tip, { previousHash: tip.hash, time, bits: limitBits, nonce: 0 }) };
}

function isRare(hash: string | undefined): boolean {
  return hash?.startsWith('0'.repeat(ZEROS)) === true;
}

function Tries({ tries }: { readonly tries: readonly Try[] }): JSX.Element {
  return (
    <ol class="tries" aria-live="polite">
      {tries.map(({ nonce, hash }) => {
        const zeros = /^0*/.exec(hash)![0].length;
        return (
          <li key={nonce}>
            <span>{t('learn.work.nonce', { nonce })}</span>
            <code>
              <b>{hash.slice(0, zeros)}</b>
              {hash.slice(zeros, 14)}…
            </code>
          </li>
        );
      })}
    </ol>
  );
}
