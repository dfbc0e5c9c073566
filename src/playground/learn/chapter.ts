import type { ComponentChildren } from 'preact';

/** A question to answer before it happens. */
export interface Guess {
  readonly question: string;
  readonly answers: readonly string[];
  /** Place of the right one. */
  readonly right: number;
}

/** One thing to do, and the real event that completes it. */
export interface Step {
  text(): string;
  readonly guess?: Guess;
  /** On the button. Without it the reader acts on the page, or watches. */
  readonly button?: string;
  /** What the button does. @throws MinichainError */
  act?(): Promise<void>;
  /** The button has to be pressed again until it has happened. */
  readonly isRepeated?: boolean;
  /** Has it happened? Asked again and again. */
  hasHappened(): boolean | Promise<boolean>;
  /** What the page says until then. */
  waiting?(): string;
  /** Stands above the button. */
  view?(): ComponentChildren;
}

/** A chapter as it is played: its steps share what they note. */
export interface Play {
  readonly steps: readonly Step[];
  /** What has just happened, with the real names, numbers and times. */
  explain(): readonly string[];
  /** Stands below the explanation. */
  more?(): ComponentChildren;
}

/** Something true from the history of Bitcoin. */
export interface Story {
  readonly text: string;
  readonly source: string;
}

/** How the nodes mine when a chapter begins, together: `off`, or a block in about so many seconds. */
export type Mining = 'off' | { readonly mode: 'entries' | 'always'; readonly seconds: number };

export interface Chapter {
  readonly title: string;
  readonly intro: string;
  /** Undefined: it needs no lab, and leaves the network as it is. */
  readonly mining?: Mining;
  readonly story: Story;
  play(): Play;
}
