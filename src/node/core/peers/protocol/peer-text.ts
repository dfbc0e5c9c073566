/**
 * Returns the first `chars` characters of a peer's text as a copy. A slice would keep the whole text, possibly
 * megabytes, in memory for as long as the slice lives.
 */
export function cutText(text: string, chars: number): string {
  return Buffer.from(text.slice(0, chars), 'utf16le').toString('utf16le');
}
