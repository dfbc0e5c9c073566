// Finds names that a reader could mistake for other names.

/** Cyrillic and Greek letters, digits and the letter i, each followed by the Latin letter that it resembles. */
const PAIRS = 'аaвbсcԁdеeһhнhіlјjкkмmоoрpԛqѕsтtԝwхxуyαaβbεeζzηhιlκkμmνnοoρpτtυyχx0o1lil';
const RESEMBLES = new Map(PAIRS.match(/../g)!.map((pair) => [pair[0]!, pair[1]!]));
const FOREIGN = String.raw`[\p{Script=Cyrillic}\p{Script=Greek}]`;
const MIXED_SCRIPTS = new RegExp(String.raw`\p{Script=Latin}${FOREIGN}|${FOREIGN}\p{Script=Latin}`, 'u');
/** Invisible characters, except for the joiners that Persian and emoji need. */
const INVISIBLE = /(?![\u200c\u200d])[\p{Cc}\p{Cf}]/u;

/** Whether a name has invisible characters, or mixes Latin with Cyrillic or Greek letters within a word. */
export function isDisguised(name: string): boolean {
  return INVISIBLE.test(name) || MIXED_SCRIPTS.test(name);
}

/** The groups of different names that look the same. */
export function lookAlikes(names: readonly string[]): string[][] {
  const groups = new Map<string, string[]>();
  for (const name of new Set(names)) groups.set(shapeOf(name), [...(groups.get(shapeOf(name)) ?? []), name]);
  return [...groups.values()].filter((group) => group.length > 1);
}

function shapeOf(name: string): string {
  const letters =
    name
      .normalize('NFKD')
      .toLowerCase()
      .match(/(?!\p{Default_Ignorable_Code_Point})[\p{L}\p{N}]/gu) ?? [];
  return letters
    .map((letter) => RESEMBLES.get(letter) ?? letter)
    .join('')
    .replaceAll('rn', 'm')
    .replaceAll('vv', 'w');
}
