import { distance as editDistance } from 'fastest-levenshtein';

/** Maximum edit distance at which a word is still considered a typo. */
const MAX_TYPO_DISTANCE = 3;

/** Returns the candidate that `word` is most likely a typo of, or undefined if none is close. */
export function closest(word: string, candidates: Iterable<string>): string | undefined {
  let best: string | undefined;
  let bestDistance = Math.min(MAX_TYPO_DISTANCE, Math.ceil(word.length / 3)) + 1;
  for (const candidate of candidates) {
    if (Math.abs(candidate.length - word.length) >= bestDistance) continue;
    const distance = editDistance(word.toLowerCase(), candidate.toLowerCase());
    if (distance < bestDistance) [best, bestDistance] = [candidate, distance];
  }
  return best;
}
