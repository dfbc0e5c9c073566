export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Detects JSON Lines that have lost their line breaks. */
export function isSeveralObjects(text: string): boolean {
  const separated = text.replaceAll(/\}\s*\{/g, '},{');
  return separated !== text && !isJson(text) && text.trimStart().startsWith('{') && isJson(`[${separated}]`);
}
