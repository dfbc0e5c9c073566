import { computed } from '@preact/signals';
import type { JSX } from 'preact';
import { t } from '../../page/model/format.js';
import { finalBlock, home } from '../../page/model/network.js';
import { hasClass } from '../../page/model/plug.js';
import { replay } from '../../page/model/replay.js';
import { chapterAddress, isPresenting, route } from '../../page/model/route.js';
import { isFollowing, zoom } from '../../page/tree/camera.js';
import { tree } from '../../page/tree/scene.js';
import { ENTRY_FIELD, focusEntry } from '../../page/ui/composer.jsx';
import { withinPage } from '../../page/ui/top-bar.jsx';
import { ChapterLink } from './chapter-link.jsx';
import { chapterAt } from './lessons.js';
import { resumeAddress } from './progress.js';

const isFirstScreen = computed(
  () =>
    route.value.name === 'overview' &&
    chapterAddress.value === undefined &&
    replay.value === undefined &&
    !isPresenting.value &&
    !hasClass.value &&
    finalBlock.value === undefined,
);

/** The tree is empty beside the genesis block until it draws another box, or the reader moves or enlarges it. */
const hasRoom = computed(
  () => home.value?.tip?.height === 0 && tree.value.boxes.length === 1 && isFollowing.value && zoom.value <= 1,
);

/** Says what minichain is and where to begin, in the space that an empty chain leaves. */
export function Invitation(): JSX.Element | null {
  if (!isFirstScreen.value || !hasRoom.value) return null;
  const { lesson } = chapterAt('blocks');
  const address = resumeAddress(lesson);
  return (
    <div class="invitation">
      <p>
        <b>{t('invitation.what')}</b> {t('invitation.how')}
      </p>
      <div class="row">
        <ChapterLink to={address} class="button start">
          {t(address === lesson.name ? 'invitation.start' : 'invitation.resume')}
        </ChapterLink>
        <a class="button" href={`#${ENTRY_FIELD}`} onClick={withinPage(focusEntry)}>
          {t('post.title')}
        </a>
      </div>
    </div>
  );
}
