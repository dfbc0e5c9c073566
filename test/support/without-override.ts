const isRoot = process.getuid?.() === 0;

/** A command prefix that drops root's ability to bypass file permissions. It is empty for other users. */
export const WITHOUT_OVERRIDE: readonly string[] = isRoot
  ? ['setpriv', '--bounding-set=-dac_override,-dac_read_search', '--inh-caps=-all', '--']
  : [];
