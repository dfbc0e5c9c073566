import { signal } from '@preact/signals';

export interface TokenQuestion {
  readonly origin: string;
  /** Whether the node has just rejected a token. */
  readonly isWrong: boolean;
  /** Called with the token, or with undefined if the user cancels. */
  readonly answer: (token: string | undefined) => void;
}

export const tokenQuestion = signal<TokenQuestion | undefined>(undefined);

/** The last token sent to each node, by origin. Tokens are kept in memory only. */
const tokens = signal<ReadonlyMap<string, string>>(new Map());
/** The most recently used token. Nodes of one operator often share a token, so the user needs to type it only once. */
let latest: string | undefined;
let asking: Promise<unknown> = Promise.resolve();

/** Returns the token to send with writes to this node. A node that has never required a token is sent none. */
export function tokenOf(origin: string): string | undefined {
  return tokens.value.get(origin);
}

/**
 * Returns the token to retry with after a node has rejected a write with 401. Another node's token is tried first, and
 * then the user is prompted. Only one prompt is open at a time.
 * @param refused the token that was sent, or undefined if there was none.
 */
export function tokenAfterRefusal(origin: string, refused: string | undefined): Promise<string | undefined> {
  const result = asking.then(async () => {
    const known = tokens.peek().get(origin) ?? latest;
    // The user may have entered a token for another request in the meantime.
    const token = known !== undefined && known !== refused ? known : await ask(origin, refused !== undefined);
    const rest = [...tokens.peek()].filter(([other]) => other !== origin);
    tokens.value = new Map(token === undefined ? rest : [...rest, [origin, token]]);
    latest = token;
    return token;
  });
  asking = result;
  return result;
}

function ask(origin: string, isWrong: boolean): Promise<string | undefined> {
  return new Promise((resolve) => {
    const answer = (token: string | undefined): void => {
      tokenQuestion.value = undefined;
      resolve(token);
    };
    tokenQuestion.value = { origin, isWrong, answer };
  });
}
