import { signal } from '@preact/signals';
import { t } from '../../../page/model/format.js';
import { loadNetwork } from '../../../page/model/network-params.js';
import { homeUrl } from '../../../page/model/network.js';
import { followEntry } from '../../../page/model/follow.js';
import { request, send } from '../../../page/model/rest.js';
import { whyOf } from '../../../page/proof/conclusion.js';
import type { Chapter, Play } from '../chapter.js';
import { EntryField } from '../entry-field.jsx';
import { mined } from '../facts.js';
import { withLastChanged } from '../last-character.js';
import { checkWithText, ProofPicture, type CheckedProof } from '../proof-picture.jsx';
import { isMinedEverywhere } from '../world.js';
import { DownloadLink } from '../../../page/ui/download-link.jsx';

export const proof: Chapter = {
  mining: { mode: 'entries', seconds: 2 },
  storySource:
    'https://modernconsensus.com/people/andreas-antonopoulos-confirms-btc-signed-message-calling-craig-wright-a-liar-is-legit/',
  play,
};

function play(): Play {
  const text = signal(t('learn.proof.example'));
  const forged = signal('');
  const id = signal('');
  const checked = signal<CheckedProof | undefined>(undefined);
  let refused: { readonly why: string; readonly text: string } | undefined;
  return {
    steps: [
      {
        text: () => t('learn.proof.write'),
        view: () => <EntryField label={t('learn.proof.field')} text={text} />,
        button: t('learn.proof.sign'),
        async act() {
          const [{ signOnce }, { genesis }] = await Promise.all([import('../sign-here.js'), loadNetwork()]);
          const entry = await signOnce(text.peek(), genesis);
          await send(homeUrl(), 'POST /blocks', { body: entry.body });
          id.value = entry.id;
          followEntry(id.value, text.peek());
        },
        hasHappened: () => isMinedEverywhere(id.value),
        waiting: () => t('learn.proof.waiting'),
      },
      {
        text: () => t('learn.proof.inBlock'),
        button: t('learn.proof.take'),
        async act() {
          const taken = await request(homeUrl(), 'GET /transactions/:id/proof', { params: { id: id.peek() } });
          checked.value = await checkWithText(taken, text.peek(), text.peek());
          forged.value = withLastChanged(text.peek());
        },
        hasHappened: () => checked.value !== undefined,
      },
      {
        text: () => t('learn.proof.cheat'),
        guess: {
          question: t('learn.proof.question'),
          answers: [t('learn.proof.answer1'), t('learn.proof.answer2'), t('learn.proof.answer3')],
          right: 1,
        },
        view: () => <EntryField label={t('learn.proof.forgedField')} text={forged} />,
        button: t('learn.proof.check'),
        isRepeated: true,
        async act() {
          const tried = forged.peek();
          checked.value = await checkWithText(checked.peek()!.original, text.peek(), tried);
          const { conclusion } = checked.value;
          if (!conclusion.holds) refused = { why: whyOf(conclusion.check), text: tried };
        },
        hasHappened: () => refused !== undefined,
      },
    ],
    facts: () => [mined(id.value, { height: checked.value!.original.block_height })],
    explain: () => {
      const { block_height: height, headers, merkle } = checked.value!.original;
      return [
        t('learn.proof.stored', { text: text.value, height }),
        t('learn.proof.contents', { headers: headers.length, hashes: merkle.length }),
        t('learn.proof.refused', refused),
      ];
    },
    subject: () => checked.value && <ProofPicture {...checked.value} />,
    more: () => (
      <p>
        <DownloadLink
          class="button"
          href={`${homeUrl()}/transactions/${id.value}/proof`}
          download={`proof-${id.value.slice(0, 12)}.json`}
        >
          {t('learn.proof.keep')}
        </DownloadLink>
      </p>
    ),
  };
}
