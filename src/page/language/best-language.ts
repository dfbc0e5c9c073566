/**
 * Returns the available language that matches the earliest possible entry of `preferences`. For example, `zh-CN`
 * matches `zh-Hans-SG`. Among several variants of a language, an exact match wins, then the same script, then the same
 * region.
 */
export function bestLanguage<T extends { readonly code: string }>(
  languages: readonly T[],
  preferences: readonly (string | null | undefined)[],
): T | undefined {
  return preferences.flatMap((preference) => {
    const wanted = (preference ?? '').toLowerCase().replace(/_/g, '-');
    const variants = languages.filter(({ code }) => code.split('-')[0] === wanted.split('-')[0]);
    return variants.sort((a, b) => matchScore(b.code, wanted) - matchScore(a.code, wanted));
  })[0];
}

function matchScore(code: string, wanted: string): number {
  if (code.toLowerCase() === wanted) return 8;
  const general = code.includes('-') ? 0 : 1;
  try {
    const [own, other] = [new Intl.Locale(code).maximize(), new Intl.Locale(wanted).maximize()];
    return (own.script === other.script ? 4 : 0) + (own.region === other.region ? 2 : 0) + general;
  } catch {
    // The language tag is malformed, or the browser has no Intl.Locale.
    return general;
  }
}
