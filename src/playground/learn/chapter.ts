import type { ComponentChildren, JSX } from 'preact';
import type { Route } from '../../page/model/route.js';

/**
 * A multiple-choice question that asks the reader to predict a step's outcome. The panel reorders the answers, so none
 * may refer to another's position.
 */
export interface Guess {
  readonly question: string;
  readonly answers: readonly string[];
  readonly right: number;
}

/**
 * Something that a text takes for granted, such as a tie. facts.ts has the usual ones.
 * @throws MinichainError if a node does not respond.
 */
export type Fact = () => boolean | Promise<boolean>;

/** One step of a chapter. It consists of an action and of the event in the network that completes the step. */
export interface Step {
  text(): string;
  /** What must be true before the step begins, if its text or the mark of a guess explains an outcome. */
  facts?(): readonly Fact[];
  readonly guess?: Guess;
  /**
   * Whether an earlier guess is answered only during this step, and is therefore marked after it. That is the default
   * for a step without a button.
   */
  readonly answersGuess?: boolean;
  /** The button's label. In a step without a button, the reader acts elsewhere on the page or just watches. */
  readonly button?: string;
  /**
   * Runs when the button is pressed. In a step without a button, it runs while the step waits. If it fails after a write
   * may have arrived, the chapter stops, so it need not be safe to repeat.
   * @param ended aborts when the reader leaves the chapter. A wait must end with it.
   * @throws MinichainError
   */
  act?(ended: AbortSignal): Promise<unknown>;
  /** Whether the button must be pressed repeatedly until the step is complete. */
  readonly isRepeated?: boolean;
  /** Reports whether the step is complete. It is polled, and changes nothing. */
  hasHappened(): boolean | Promise<boolean>;
  /** Returns the text that is shown while waiting for the step to complete. */
  waiting?(): string;
  /** Returns content that is shown above the button. */
  view?(): ComponentChildren;
}

/** One run of a chapter. Its steps share state. */
export interface Play {
  readonly steps: readonly Step[];
  /** What must be true for `explain`. The chapter has no conclusion if the nodes do not confirm all of it. */
  facts(): readonly Fact[];
  /** Returns sentences that explain what just happened, with the actual names, numbers and times. */
  explain(): readonly string[];
  /** Returns content that is shown below the explanation. */
  more?(): ComponentChildren;
  /**
   * Returns what the chapter is about, for the stage. It appears below the tree, or on a phone in place of the tree.
   * While there is none, the tree is the subject.
   */
  subject?(): JSX.Element | undefined;
  /** Returns the view that has the current picture, if that is not the overview. Every step returns to it. */
  place?(): Route | undefined;
}

/** How the nodes mine when a chapter begins: `off`, or about one block every `seconds` across all nodes. */
export type Mining = 'off' | { readonly mode: 'entries' | 'always'; readonly seconds: number };

export interface Chapter {
  /** Returns the values for the placeholders in the chapter's introduction. */
  introValues?(): Readonly<Record<string, string | number>>;
  /**
   * How the nodes mine when the chapter begins. Undefined if the chapter does not need the lab and leaves the network
   * unchanged.
   */
  readonly mining?: Mining;
  /** Whether the chapter also works without the lab, however the nodes mine. */
  readonly isLabOptional?: true;
  /** Only a cluster can start a new chain. */
  readonly needsNewChain?: true;
  /** The address of a source for the chapter's true story. */
  readonly storySource: string;
  play(): Play;
}

/** The chain that a lesson needs for its chapters with `mining`. */
export interface LessonChain {
  /** Whether the lesson uses the reader's chain where the nodes cannot change theirs. */
  readonly isOptional?: true;
  /** Reports whether the cluster is on such a chain, and `enter` can keep it. */
  isInUse(): boolean | Promise<boolean>;
  /**
   * Moves the nodes to such a chain if necessary.
   * @param lab `missing` if the chapter needs the lab and the network has none, and `off` if it can do without.
   * @param say shows the reader why this takes a while.
   * @returns advice if only the reader can start a suitable network.
   * @throws MinichainError, or an Error that says what went wrong.
   */
  enter(lab: 'on' | 'off' | 'missing', say: (text: string) => void): Promise<JSX.Element | undefined>;
  /** Undoes `enter`. Never rejects. */
  leave(): Promise<void>;
}

/** The chapters of one lesson, and what surrounds them. */
export interface LessonContent {
  /** Shown before the chapter numbers. */
  title?(): string;
  /** By their names in lessons.ts, which gives their order. */
  readonly chapters: Readonly<Record<string, Chapter>>;
  readonly chain?: LessonChain;
  /** Returns what the stage shows while the chapter has no `subject` of its own. */
  subject?(): JSX.Element;
  /** Returns the list items that say where to go after the last chapter. */
  further(): JSX.Element;
  /** The button that leads on from the last chapter, if not to the next lesson. */
  readonly ending?: { readonly label: () => string; readonly act: () => void };
}

/** A chapter's row in lessons.ts. */
export interface ListedChapter {
  readonly name: string;
  /** A chapter without minutes is an extra, which the sheet leaves out. */
  readonly minutes?: number;
  /** The chapter's address in minichain 2.1. It never changes, and a newer chapter has none. */
  readonly alias?: number;
}

/** A lesson's row in lessons.ts, joined with its content. */
export interface LoadedLesson extends Omit<LessonContent, 'chapters'> {
  readonly name: string;
  readonly others: readonly string[];
  readonly chapters: readonly LoadedChapter[];
}

export interface LoadedChapter extends ListedChapter, Chapter {
  /** This is a function, because minichain.html changes its language without a reload. */
  text(part: 'title' | 'intro' | 'story'): string;
}
