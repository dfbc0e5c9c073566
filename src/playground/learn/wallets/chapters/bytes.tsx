import { signal } from '@preact/signals';
import type { JSX } from 'preact';
import { practiceWallet } from '../../../../consensus/coins/wallet.js';
import { HEADER_BYTES } from '../../../../consensus/header.js';
import { t } from '../../../../page/model/format.js';
import { getBytes, send } from '../../../../page/model/rest.js';
import type { Chapter, Play, Step } from '../../chapter.js';
import { mined } from '../../facts.js';
import { isInStep, mineTo } from '../../money/purse.js';
import { branchOf, liveNode, type LiveNode } from '../../world.js';
import { guessOf } from '../chapter-parts.js';
import { pay } from '../pay.js';
import { PhoneStage } from '../phone-picture.jsx';
import { honest, Phone } from '../phone.js';

const PRICE_CENTS = 500;
const BLOCKS = 3;
/** So many texts of this length nearly fill a block, and need only one request. */
const TEXTS_PER_BLOCK = 250;
const TEXT_CHARS = 450;

/** What each side needs for the filled blocks, in the binary format that is hashed. */
interface Sizes {
  readonly blockBytes: number;
  readonly headerBytes: number;
  readonly paymentBytes: number;
  readonly branchHashes: number;
  readonly branchBytes: number;
}

export const bytes: Chapter = { mining: 'off', storySource: 'https://bitcoin.org/bitcoin.pdf', play };

function play(): Play {
  const node = liveNode();
  const phone = new Phone('shop', honest(node));
  const sizes = signal<Sizes | undefined>(undefined);
  let paymentId = '';
  let blockBytes = 0;

  const fill: Step = {
    text: () => t('light.bytes.fill', { blocks: BLOCKS, texts: TEXTS_PER_BLOCK }),
    button: t('light.bytes.fill.button'),
    async act(ended) {
      paymentId = await pay(node, practiceWallet('alice'), phone.wallet, PRICE_CENTS);
      for (let i = 0; i < BLOCKS && !ended.aborted; i++) blockBytes += await mineFullBlock(node);
    },
    waiting: () => t('light.mining'),
    hasHappened: () => isInStep(node),
  };
  const check: Step = {
    text: () => t('light.bytes.check', { bytes: blockBytes }),
    guess: guessOf('bytes.check'),
    button: t('light.bytes.check.button'),
    async hasHappened() {
      if (!(await phone.counts(paymentId))) return false;
      const { transaction, merkle } = phone.proofOf(paymentId).proof;
      sizes.value = {
        blockBytes,
        headerBytes: BLOCKS * HEADER_BYTES,
        paymentBytes: transaction.length / 2,
        branchHashes: merkle.length,
        branchBytes: merkle.join('').length / 2,
      };
      return true;
    },
  };

  return {
    steps: [fill, check],
    subject: () => <PhoneStage phone={phone}>{sizes.value && <Comparison sizes={sizes.value} />}</PhoneStage>,
    facts: () => [mined(paymentId)],
    explain() {
      const measured = sizes.peek();
      if (measured === undefined) return [];
      const phoneBytes = phoneBytesOf(measured);
      return [
        t('light.bytes.less', { phoneBytes, blockBytes, times: Math.round(blockBytes / phoneBytes) }),
        t('light.bytes.why', { n: measured.branchHashes }),
        t('light.bytes.name'),
      ];
    },
  };
}

/**
 * @returns the size of the block, as the node sends it.
 * @throws MinichainError
 */
async function mineFullBlock(node: LiveNode): Promise<number> {
  const data = Array.from({ length: TEXTS_PER_BLOCK }, (_, i) => `${i + 1} `.padEnd(TEXT_CHARS, 'lorem ipsum '));
  await send(node.url, 'POST /blocks', { body: { data } });
  await mineTo(node, node.nodeId);
  const { tip } = await branchOf(node);
  return (await getBytes(`${node.url}/blocks/${tip}?format=raw`)).length;
}

function phoneBytesOf({ headerBytes, paymentBytes, branchBytes }: Sizes): number {
  return headerBytes + paymentBytes + branchBytes;
}

function Comparison({ sizes }: { readonly sizes: Sizes }): JSX.Element {
  const phoneBytes = phoneBytesOf(sizes);
  const title = t('light.bytes.needed', { blocks: BLOCKS });
  return (
    <section class="panel phone-facts" aria-label={title}>
      <h2>{title}</h2>
      <dl>
        <div>
          <dt>{t('light.bytes.full')}</dt>
          <dd>
            <b>{t('light.bytes.count', { n: sizes.blockBytes })}</b>
            <div class="share" />
          </dd>
        </div>
        <div>
          <dt>{t('light.phone.shop')}</dt>
          <dd>
            <b>{t('light.bytes.count', { n: phoneBytes })}</b>
            <div class="share" style={{ width: `${(100 * phoneBytes) / sizes.blockBytes}%` }} />
            <p class="faint">{t('light.bytes.parts', { ...sizes })}</p>
          </dd>
        </div>
      </dl>
    </section>
  );
}
