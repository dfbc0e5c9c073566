const [QUOTE, BACKSLASH] = [0x22, 0x5c];
const [OPENING_BRACE, CLOSING_BRACE] = [0x7b, 0x7d];

/**
 * Follows the braces of a JSON object that arrives in parts, to tell whether its end has arrived. The last bytes alone
 * do not show that, because an inner object or a string can end in the same way.
 */
export class JsonNesting {
  #depth = 0;
  #isInString = false;
  #isEscaped = false;

  get isClosed(): boolean {
    return this.#depth === 0;
  }

  add(part: Uint8Array): void {
    for (let at = 0; at < part.length; at++) {
      const byte = part[at];
      if (this.#isEscaped) this.#isEscaped = false;
      else if (byte === QUOTE) this.#isInString = !this.#isInString;
      else if (this.#isInString) this.#isEscaped = byte === BACKSLASH;
      else if (byte === OPENING_BRACE) this.#depth++;
      else if (byte === CLOSING_BRACE) this.#depth--;
    }
  }
}
