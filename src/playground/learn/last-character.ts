/** Returns the text with its last character changed. An emoji counts as one character. */
export function withLastChanged(text: string): string {
  const last = new Intl.Segmenter().segment(text).containing(text.length - 1);
  return text.slice(0, last?.index) + (last?.segment === 'x' ? 'y' : 'x');
}
