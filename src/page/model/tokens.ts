import { signal, type ReadonlySignal } from '@preact/signals';
import { isSameHost } from '../../client/http/node-url.js';
import { taskQueue } from '../../common/task-queue.js';

type Purpose = 'read' | 'write';

interface Refusal {
  /** The token that was sent, if any. */
  readonly token: string | undefined;
  /** The scope that the token lacks. Undefined if the node does not know the token. */
  readonly scope?: string | undefined;
}

export interface TokenQuestion {
  readonly origin: string;
  readonly purpose: Purpose;
  readonly refusal: Refusal;
  /** Called with the token, or with undefined if the user cancels. */
  readonly answer: (token: string | undefined) => void;
}

const ownTokenQuestion = signal<TokenQuestion | undefined>(undefined);
export const tokenQuestion: ReadonlySignal<TokenQuestion | undefined> = ownTokenQuestion;

/** Only one question is open at a time. */
const questions = taskQueue();

/** The tokens for one purpose, at most one for each node. They are kept in memory only. */
class Tokens {
  readonly #byOrigin = signal<ReadonlyMap<string, string>>(new Map());
  /** Nodes for which the user gave no read token. Reads repeat by themselves, and must not ask each time. */
  readonly #declined = new Set<string>();

  constructor(private readonly purpose: Purpose) {}

  /** A node that has never required a token is sent none. */
  of(url: string): string | undefined {
    return this.#byOrigin.value.get(new URL(url).origin);
  }

  isDeclined(url: string): boolean {
    return this.#declined.has(new URL(url).origin);
  }

  /** Returns the token to retry with, or undefined if the user cancels. */
  afterRefusal(url: string, refusal: Refusal): Promise<string | undefined> {
    return questions.run(() => this.#replace(new URL(url).origin, refusal));
  }

  async #replace(origin: string, refusal: Refusal): Promise<string | undefined> {
    if (this.#declined.has(origin)) return undefined;
    const others = [...this.#byOrigin.peek()].filter(([other]) => other !== origin);
    // The user may have answered another request's question in the meantime. Nodes on one host often share a token.
    const known = this.of(origin) ?? others.findLast(([other]) => isSameHost(other, origin))?.[1];
    const token = known !== undefined && known !== refusal.token ? known : await ask(origin, this.purpose, refusal);
    this.#byOrigin.value = new Map(token === undefined ? others : [...others, [origin, token]]);
    if (token === undefined && this.purpose === 'read') this.#declined.add(origin);
    return token;
  }
}

// The two are separate so that a mistyped or cancelled write token does not interrupt the live view.
export const readTokens = new Tokens('read');
export const writeTokens = new Tokens('write');

function ask(origin: string, purpose: Purpose, refusal: Refusal): Promise<string | undefined> {
  return new Promise((resolve) => {
    const answer = (token: string | undefined): void => {
      ownTokenQuestion.value = undefined;
      resolve(token);
    };
    ownTokenQuestion.value = { origin, purpose, refusal, answer };
  });
}
