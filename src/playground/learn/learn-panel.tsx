import { useEffect, useRef } from 'preact/hooks';
import type { JSX } from 'preact';
import { locale } from '../../common/text/texts.js';
import { Action } from '../lab/page/action.jsx';
import { Instead } from '../lab/page/instead.jsx';
import { newChain } from '../lab/page/calls.js';
import { lab } from '../lab/page/lab.js';
import { LossQuestion } from '../lab/page/loss-question.jsx';
import { chainAhead, finalBlock } from '../../page/model/network.js';
import { hrefOf, learn, route, sheetHref } from '../../page/model/route.js';
import { rich, t } from '../../page/model/format.js';
import { chooseForm, ownForm } from '../../page/tree/camera.js';
import { lazy } from '../../page/ui/lazy.jsx';
import { ChapterLink } from './chapter-link.jsx';
import type { Guess, LoadedChapter, LoadedLesson } from './chapter.js';
import { answerOrder, markAt, type Mark } from './guesses.js';
import {
  acceptLosses,
  begin,
  end,
  guess,
  chapterState,
  placeOf,
  press,
  showPicture,
  type ChapterState,
} from './chapter-runner.js';
import { addressOf, chapterAt, LESSONS, loadLesson, type Lesson } from './lessons.js';
import { isFinished, markFinished, resumeAddress } from './progress.js';
import { troubleOf } from './trouble.js';
import { WithBadges } from './with-badges.jsx';
import './learn.css';

/** Each lesson has its own component, so that opening another lesson ends this one. */
const PANELS = new Map(
  LESSONS.map((listed) => [
    listed,
    lazy(listed.texts === 'learn' ? 'later' : 'money', async () => {
      const lesson = await loadLesson(listed);
      return function Loaded({ number }: { readonly number: number }) {
        return <Chapters lesson={lesson} number={number} />;
      };
    }),
  ]),
);

const titleOf = ({ menu }: Lesson): string => t(`top.${menu}`);

export function LearnPanel({ address }: { readonly address: string }): JSX.Element {
  if (finalBlock.value !== undefined) {
    return (
      <aside class="learn" aria-label={t('learn.name')}>
        <p>{rich('learn.hasMembers', { cluster: <code>minichain cluster</code> })}</p>
        <ChapterLink to={undefined}>{t('learn.close')}</ChapterLink>
      </aside>
    );
  }
  const { lesson, number } = chapterAt(address);
  const Panel = PANELS.get(lesson)!;
  return <Panel number={number} />;
}

function Chapters({ lesson, number }: { readonly lesson: LoadedLesson; readonly number: number }): JSX.Element {
  // A play keeps the texts that it began with, so a change of language restarts the chapter.
  useEffect(() => begin(lesson, number), [lesson, number, locale()]);
  useEffect(() => () => end(lesson), [lesson]);
  const now = chapterState.value;
  const subject = now?.play.subject?.() ?? (now?.phase === 'other-network' ? undefined : lesson.subject?.());
  const isOver = now?.phase === 'over';
  const explainsTree = isOver && subject === undefined;
  useEffect(() => (explainsTree ? showCards() : undefined), [explainsTree]);
  const panel = useRef<HTMLElement>(null);
  // On a phone the panel scrolls, and each step is read from its beginning.
  useEffect(() => panel.current?.scrollTo(0, 0), [number, now?.at, isOver]);
  return (
    <>
      <aside ref={panel} class="learn" aria-label={t('learn.name')}>
        <Contents lesson={lesson} number={number} />
        {now !== undefined && <Played key={now.number} now={now} />}
        {number === 1 && (
          <a class="faint" href={sheetHref()} target="_blank">
            {t('sheet.link')}
          </a>
        )}
      </aside>
      {subject !== undefined && <div class="subject">{subject}</div>}
    </>
  );
}

/**
 * Keeps the tree on cards even after a long fork, because an explanation quotes the entries on them.
 * @returns a function that leaves the choice to the page again.
 */
function showCards(): () => void {
  const stop = ownForm.subscribe(() => chooseForm('cards'));
  return () => {
    stop();
    chooseForm(ownForm.peek());
  };
}

function Contents({ lesson, number }: Pick<ChapterState, 'lesson' | 'number'>): JSX.Element {
  return (
    <nav aria-label={t('learn.chapters')}>
      {lesson.title !== undefined && <b>{lesson.title()}</b>}
      <ol>
        {lesson.chapters.map((chapter, i) => {
          const isDone = isFinished(lesson, chapter);
          const title = chapter.text('title');
          return (
            <li key={i}>
              <ChapterLink
                to={addressOf(lesson, chapter)}
                class={isDone ? 'finished' : undefined}
                aria-current={i + 1 === number ? 'step' : undefined}
                aria-label={t(isDone ? 'learn.chapterFinished' : 'learn.chapter', { number: i + 1, title })}
                title={title}
              >
                {i + 1}
              </ChapterLink>
            </li>
          );
        })}
      </ol>
      <span class="leave">
        {lesson.others.map((name) => (
          <ChapterLink key={name} to={resumeAddress(chapterAt(name).lesson)}>
            {titleOf(chapterAt(name).lesson)}
          </ChapterLink>
        ))}
        <ChapterLink to={undefined}>{t('learn.close')}</ChapterLink>
      </span>
    </nav>
  );
}

function Played({ now }: { readonly now: ChapterState }): JSX.Element {
  const { lesson, chapter, number, phase, at, setUp, play, guesses } = now;
  const mark = markAt(play.steps, guesses, phase === 'over' ? play.steps.length : at);
  const isElsewhere = play.steps.length > 0 && hrefOf(route.value) !== hrefOf(placeOf(play));
  const heading = useRef<HTMLHeadingElement>(null);
  // Focus the heading, so that keyboard users continue from here.
  useEffect(() => heading.current!.focus({ preventScroll: true }), []);
  useEffect(() => {
    if (phase === 'over') markFinished(lesson, chapter);
  }, [lesson, chapter, phase]);
  return (
    <>
      <h2 ref={heading} tabIndex={-1}>
        <span class="faint">{number}</span> {chapter.text('title')}
      </h2>
      {isElsewhere && (
        <button type="button" class="way-back" onClick={showPicture}>
          {t('learn.back')}
        </button>
      )}
      {mark !== undefined && <Marked key={mark.guess.question} {...mark} />}
      {at === 0 && !['over', 'other-network', 'asking', 'stopped'].includes(phase) && <p>{chapter.text('intro')}</p>}
      {phase === 'setting-up' && now.error === '' && <p class="faint">{now.advice ?? t('learn.settingUp')}</p>}
      {phase === 'asking' && (
        <LossQuestion losses={now.losses} onAccept={acceptLosses} onDecline={() => learn(undefined)} />
      )}
      {phase === 'other-network' && now.advice}
      {phase === 'needs-command' && typeof now.advice === 'string' && (
        <>
          <p>{t('learn.needsCommand')}</p>
          <Instead command={now.advice} />
        </>
      )}
      {phase === 'no-lab' && (
        <p>{rich('learn.noLab', { start: <code>npm start</code>, cluster: <code>minichain cluster</code> })}</p>
      )}
      {phase === 'no-cluster' && (
        <>
          <p>{t('learn.needsChain')}</p>
          <Instead command={undefined} />
          <button type="button" onClick={() => begin(lesson, number)}>
            {t('learn.restart')}
          </button>
        </>
      )}
      {phase === 'chain-ahead' && <ChainAhead />}
      {at === 0 && setUp.length > 0 && phase !== 'over' && (
        <p class="faint">
          <WithBadges text={setUp.join(' ')} />
        </p>
      )}
      {phase === 'over' ? <Over now={now} /> : play.steps.length > 0 && <Task now={now} />}
      {now.error !== '' && (
        <p class="error" role="alert">
          {now.error}
        </p>
      )}
      {(now.isLate || now.error !== '') && phase !== 'over' && <Restart now={now} />}
      {phase === 'over' && play.more?.()}
      {phase === 'over' && <TrueStory chapter={chapter} />}
      {phase === 'over' && number === lesson.chapters.length && <Further lesson={lesson} />}
      {phase === 'over' && <Next now={now} />}
    </>
  );
}

function ChainAhead(): JSX.Element {
  if (chainAhead.value === undefined) return <p class="faint">{t('learn.settingUp')}</p>;
  return (
    <div class="late" role="status">
      <p>{t('learn.chainAhead')}</p>
      {lab.value?.cluster != null && (
        <Action calls={() => newChain()} name={t('lab.new.name')} done={t('lab.new.done')} isMain>
          {t('lab.new')}
        </Action>
      )}
    </div>
  );
}

function Task({ now: { chapter, number, play, at, phase, guesses } }: { readonly now: ChapterState }): JSX.Element {
  const step = play.steps[at]!;
  const isOpen = step.guess === undefined || guesses.has(at);
  return (
    <div class="task">
      <p>
        <WithBadges text={step.text()} />
      </p>
      {step.guess !== undefined && (
        <Question
          guess={step.guess}
          order={answerOrder(chapter.alias ?? number, play.steps, at)}
          chosen={guesses.get(at)}
          isOver={phase !== 'ready'}
        />
      )}
      {step.view?.()}
      {step.button !== undefined && (phase === 'ready' || phase === 'acting') && (
        <button type="button" class="primary" disabled={!isOpen || phase === 'acting'} onClick={() => void press()}>
          <WithBadges text={step.button} />
        </button>
      )}
      {phase === 'waiting' && step.waiting !== undefined && (
        <p class="waiting" role="status">
          <WithBadges text={step.waiting()} />
        </p>
      )}
    </div>
  );
}

interface QuestionProps {
  readonly guess: Guess;
  readonly order: readonly number[];
  readonly chosen: number | undefined;
  readonly isOver: boolean;
}

function Question({ guess: { question, answers }, order, chosen, isOver }: QuestionProps): JSX.Element {
  return (
    <fieldset disabled={isOver}>
      <legend>
        <WithBadges text={t('learn.guess', { question })} />
      </legend>
      {order.map((i) => (
        <label key={answers[i]}>
          <input type="radio" name="guess" value={i} checked={i === chosen} onChange={() => guess(i)} />{' '}
          <WithBadges text={answers[i]!} />
        </label>
      ))}
    </fieldset>
  );
}

function Marked({ guess: { question, answers, right }, chosen }: Mark): JSX.Element {
  const isRight = chosen === right;
  return (
    <p class={isRight ? 'marked right' : 'marked wrong'} role="status">
      <WithBadges text={question} />{' '}
      <b>
        <WithBadges
          text={t(isRight ? 'learn.right' : 'learn.wrong', { chosen: answers[chosen]!, answer: answers[right]! })}
        />
      </b>
    </p>
  );
}

function Over({ now: { play } }: { readonly now: ChapterState }): JSX.Element {
  return (
    <div class="over">
      <h3>{t('learn.happened')}</h3>
      {play.explain().map((sentence) => (
        <p key={sentence}>
          <WithBadges text={sentence} />
        </p>
      ))}
    </div>
  );
}

function TrueStory({ chapter }: { readonly chapter: LoadedChapter }): JSX.Element {
  return (
    <details>
      <summary>{t('learn.story')}</summary>
      <p>{chapter.text('story')}</p>
      <p>
        <a href={chapter.storySource} rel="noreferrer" target="_blank">
          {t('learn.source', { site: new URL(chapter.storySource).hostname })}
        </a>
      </p>
    </details>
  );
}

function Further({ lesson }: { readonly lesson: LoadedLesson }): JSX.Element {
  return (
    <details class="further">
      <summary>{t('learn.further')}</summary>
      <ul>{lesson.further()}</ul>
    </details>
  );
}

function Next({ now: { lesson, number } }: { readonly now: ChapterState }): JSX.Element {
  const next = nextOf(lesson, number);
  return (
    <p class="row onward">
      {next !== undefined && (
        <button type="button" class="primary" onClick={() => learn(next.address)}>
          {t('learn.next', { title: next.title })}
        </button>
      )}
      {next === undefined && lesson.ending !== undefined && (
        <button type="button" class="primary" onClick={lesson.ending.act}>
          {lesson.ending.label()}
        </button>
      )}
      <button type="button" onClick={() => begin(lesson, number)}>
        {t('learn.again')}
      </button>
    </p>
  );
}

/** After the last chapter comes the next lesson, unless this one has its own ending. */
function nextOf(lesson: LoadedLesson, number: number): { address: string; title: string } | undefined {
  const chapter = lesson.chapters[number];
  if (chapter !== undefined) return { address: addressOf(lesson, chapter), title: chapter.text('title') };
  const next = LESSONS[LESSONS.findIndex(({ name }) => name === lesson.name) + 1];
  return next === undefined || lesson.ending !== undefined
    ? undefined
    : { address: resumeAddress(next), title: titleOf(next) };
}

/** Offers to restart the chapter after an error, or if the network is not in the state that the chapter needs. */
function Restart({
  now: { lesson, number, chapter, phase, error },
}: {
  readonly now: ChapterState;
}): JSX.Element | null {
  if (phase === 'chain-ahead' && chainAhead.value !== undefined) return null;
  const trouble = troubleOf(chapter);
  if (trouble === undefined && error === '') return null;
  return (
    <div class="late" role="status">
      {trouble !== undefined && !error.startsWith(trouble) && (
        <p>
          <WithBadges text={trouble} />{' '}
          {lab.value?.cluster != null && chainAhead.value === undefined && t('learn.restartHint')}
        </p>
      )}
      <button type="button" onClick={() => begin(lesson, number)}>
        {t('learn.restart')}
      </button>
    </div>
  );
}
