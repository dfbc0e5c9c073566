export function shellQuote(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}

/** Formats one shell word as a user would type it: quoted only if necessary, and with Windows quoting on Windows. */
export function shellWord(text: string): string {
  if ((globalThis as { process?: { platform?: string } }).process?.platform === 'win32') {
    return /^[\w:/\\.-]+$/.test(text) ? text : `"${text}"`;
  }
  return /^[\w:/.-]+$/.test(text) ? text : shellQuote(text);
}
