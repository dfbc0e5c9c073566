import { useEffect, useRef } from 'preact/hooks';
import type { FunctionComponent, JSX } from 'preact';
import { locale } from '../../common/text/texts.js';
import { Action } from '../lab/page/action.jsx';
import { Instead } from '../lab/page/instead.jsx';
import { newChain } from '../lab/page/calls.js';
import { lab } from '../lab/page/lab.js';
import { LossQuestion } from '../lab/page/loss-question.jsx';
import { chainAhead, finalBlock } from '../../page/model/network.js';
import {
  FIRST_MONEY_CHAPTER,
  FIRST_NETWORK_CHAPTER,
  FIRST_RULES_CHAPTER,
  FIRST_WALLETS_CHAPTER,
  hrefOf,
  learn,
  route,
  sheetHref,
} from '../../page/model/route.js';
import { rich, t } from '../../page/model/format.js';
import { chooseForm, ownForm } from '../../page/tree/camera.js';
import { lazy } from '../../page/ui/lazy.jsx';
import { ChapterLink } from './chapter-link.jsx';
import type { Course, Guess, Story } from './chapter.js';
import { FIRST_COURSE } from './content.jsx';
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
import { markFinished } from './progress.js';
import { troubleOf } from './trouble.js';
import { WithBadges } from './with-badges.jsx';
import './learn.css';

function lazyChapters(load: () => Promise<Course>): FunctionComponent<{ readonly address: number }> {
  return lazy('money', async () => {
    const course = await load();
    return function Loaded({ address }: { readonly address: number }) {
      return <Chapters course={course} address={address} />;
    };
  });
}

const MoneyChapters = lazyChapters(async () => (await import('./money/content.jsx')).MONEY_COURSE);
const RulesChapters = lazyChapters(async () => (await import('./rules/content.jsx')).RULES_COURSE);
const NetworkChapters = lazyChapters(async () => (await import('./network/content.jsx')).NETWORK_COURSE);
const WalletsChapters = lazyChapters(async () => (await import('./wallets/content.jsx')).WALLETS_COURSE);

export function LearnPanel({ number }: { readonly number: number }): JSX.Element {
  if (finalBlock.value !== undefined) {
    return (
      <aside class="learn" aria-label={t('learn.name')}>
        <p>{rich('learn.hasMembers', { cluster: <code>minichain cluster</code> })}</p>
        <ChapterLink to={undefined}>{t('learn.close')}</ChapterLink>
      </aside>
    );
  }
  if (number >= FIRST_WALLETS_CHAPTER) return <WalletsChapters address={number} />;
  if (number >= FIRST_NETWORK_CHAPTER) return <NetworkChapters address={number} />;
  if (number >= FIRST_RULES_CHAPTER) return <RulesChapters address={number} />;
  if (number >= FIRST_MONEY_CHAPTER) return <MoneyChapters address={number} />;
  return <Chapters course={FIRST_COURSE} address={number} />;
}

/** @param address the chapter's number in the page's address. */
function Chapters({ course, address }: { readonly course: Course; readonly address: number }): JSX.Element {
  const number = Math.min(address - course.firstNumber + 1, course.chapters.length);
  // A play keeps the texts that it began with, so a change of language restarts the chapter.
  useEffect(() => begin(course, number), [course, number, locale()]);
  useEffect(() => () => end(course), [course]);
  const now = chapterState.value;
  const subject = now?.play.subject?.() ?? (now?.phase === 'other-network' ? undefined : course.subject?.());
  const isOver = now?.phase === 'over';
  const explainsTree = isOver && subject === undefined;
  useEffect(() => (explainsTree ? showCards() : undefined), [explainsTree]);
  const panel = useRef<HTMLElement>(null);
  // On a phone the panel scrolls, and each step is read from its beginning.
  useEffect(() => panel.current?.scrollTo(0, 0), [number, now?.at, isOver]);
  return (
    <>
      <aside ref={panel} class="learn" aria-label={t('learn.name')}>
        <Contents course={course} number={number} />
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

function Contents({ course, number }: Pick<ChapterState, 'course' | 'number'>): JSX.Element {
  return (
    <nav aria-label={t('learn.chapters')}>
      {course.title !== undefined && <b>{course.title()}</b>}
      <ol>
        {course.chapters.map((chapter, i) => (
          <li key={i}>
            <ChapterLink
              to={course.firstNumber + i}
              aria-current={i + 1 === number ? 'step' : undefined}
              aria-label={t('learn.chapter', { number: i + 1, title: chapter.title() })}
              title={chapter.title()}
            >
              {i + 1}
            </ChapterLink>
          </li>
        ))}
      </ol>
      <span class="leave">
        {course.others.map((other) => (
          <ChapterLink key={other.number} to={other.number}>
            {other.label()}
          </ChapterLink>
        ))}
        <ChapterLink to={undefined}>{t('learn.close')}</ChapterLink>
      </span>
    </nav>
  );
}

function Played({ now }: { readonly now: ChapterState }): JSX.Element {
  const { course, chapter, number, phase, at, setUp, play, guesses } = now;
  const mark = markAt(play.steps, guesses, phase === 'over' ? play.steps.length : at);
  const isElsewhere = play.steps.length > 0 && hrefOf(route.value) !== hrefOf(placeOf(play));
  const heading = useRef<HTMLHeadingElement>(null);
  // Focus the heading, so that keyboard users continue from here.
  useEffect(() => heading.current!.focus({ preventScroll: true }), []);
  useEffect(() => {
    if (phase === 'over') markFinished(course.firstNumber + number - 1);
  }, [course, number, phase]);
  return (
    <>
      <h2 ref={heading} tabIndex={-1}>
        <span class="faint">{number}</span> {chapter.title()}
      </h2>
      {isElsewhere && (
        <button type="button" class="way-back" onClick={showPicture}>
          {t('learn.back')}
        </button>
      )}
      {mark !== undefined && <Marked key={mark.guess.question} {...mark} />}
      {at === 0 && !['over', 'other-network', 'asking', 'stopped'].includes(phase) && <p>{chapter.intro()}</p>}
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
          <button type="button" onClick={() => begin(course, number)}>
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
      {phase === 'over' && <TrueStory story={chapter.story} />}
      {phase === 'over' && number === course.chapters.length && <Further course={course} />}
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

function Task({ now: { course, number, play, at, phase, guesses } }: { readonly now: ChapterState }): JSX.Element {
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
          order={answerOrder(course.firstNumber + number - 1, play.steps, at)}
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

function TrueStory({ story }: { readonly story: Story }): JSX.Element {
  return (
    <details>
      <summary>{t('learn.story')}</summary>
      <p>{story.text()}</p>
      <p>
        <a href={story.source} rel="noreferrer" target="_blank">
          {t('learn.source', { site: new URL(story.source).hostname })}
        </a>
      </p>
    </details>
  );
}

function Further({ course }: { readonly course: Course }): JSX.Element {
  return (
    <details class="further">
      <summary>{t('learn.further')}</summary>
      <ul>{course.further()}</ul>
    </details>
  );
}

function Next({ now: { course, number } }: { readonly now: ChapterState }): JSX.Element {
  const nextAddress = course.firstNumber + number;
  const nextLesson =
    course.ending === undefined ? course.others.find((other) => other.number === nextAddress) : undefined;
  const next = course.chapters[number]?.title() ?? nextLesson?.label();
  return (
    <p class="row onward">
      {next !== undefined && (
        <button type="button" class="primary" onClick={() => learn(nextAddress)}>
          {t('learn.next', { title: next })}
        </button>
      )}
      {next === undefined && course.ending !== undefined && (
        <button type="button" class="primary" onClick={course.ending.act}>
          {course.ending.label()}
        </button>
      )}
      <button type="button" onClick={() => begin(course, number)}>
        {t('learn.again')}
      </button>
    </p>
  );
}

/** Offers to restart the chapter after an error, or if the network is not in the state that the chapter needs. */
function Restart({
  now: { course, number, chapter, phase, error },
}: {
  readonly now: ChapterState;
}): JSX.Element | null {
  if (phase === 'chain-ahead' && chainAhead.value !== undefined) return null;
  const trouble = phase === 'stopped' ? undefined : troubleOf(chapter);
  if (trouble === undefined && error === '') return null;
  return (
    <div class="late" role="status">
      {trouble !== undefined && !error.startsWith(trouble) && (
        <p>
          <WithBadges text={trouble} />{' '}
          {lab.value?.cluster != null && chainAhead.value === undefined && t('learn.restartHint')}
        </p>
      )}
      <button type="button" onClick={() => begin(course, number)}>
        {t('learn.restart')}
      </button>
    </div>
  );
}
