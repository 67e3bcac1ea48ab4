/** Compares the names of people and groups. Every command that matches by name does so with these functions. */

/** Platforms remove these characters from file names, or replace them with each other. Other symbols count. */
const SEPARATORS = /[\s\p{Pd}\p{Pc}\p{Pi}\p{Pf}\p{Ps}\p{Pe},.;:'"`ʻʼ/\\|&·・、]+/u;

/** Combining accents, and the characters that are invisible. */
const IGNORED = /[\u0300-\u036f]|\p{Default_Ignorable_Code_Point}/gu;

/** Unicode does not decompose these letters into a letter and an accent. */
const PLAIN_LETTERS: Readonly<Record<string, string>> = { ø: 'o', ł: 'l', đ: 'd', ħ: 'h', ı: 'i', ß: 'ss', ς: 'σ' };

interface ParsedName {
  /** In lower case, and without accents. */
  readonly words: readonly string[];
  /** The numbers in their order, and the sorted characters. Names that match have the same signature. */
  readonly signature: string;
}

/** A class compares each name with all others, so each is parsed only once. */
const parsedNames = new Map<string, ParsedName>();

function parse(name: string): ParsedName {
  const known = parsedNames.get(name);
  if (known !== undefined) return known;
  const decomposed = name.normalize('NFKD').toLowerCase().replace(IGNORED, '');
  const plain = decomposed.replace(/\P{ASCII}/gu, (letter) => PLAIN_LETTERS[letter] ?? letter);
  const found = plain.split(SEPARATORS).filter((word) => word !== '');
  const words = found.length > 0 ? found : [name];
  const numbers = plain.match(/\p{N}+/gu) ?? [];
  const parsed = { words, signature: `${numbers.join()} ${words.join('').split('').sort().join('')}` };
  parsedNames.set(name, parsed);
  return parsed;
}

/**
 * Whether two names differ in nothing but case, accents, separators or the order of their words. `Dan Quist` matches
 * `Quist, Dan`, and `quistdan` in a file name of Canvas. A separator can be missing, but not be in another place, so
 * `Li Nan` is not `Lin An`. Numbers keep their order, so `Lab 1 Team 2` is not `Lab 2 Team 1`.
 */
export function isSameName(one: string, other: string): boolean {
  const [left, right] = [parse(one), parse(other)];
  if (left.signature !== right.signature) return false;
  if (left.words.toSorted().join(' ') === right.words.toSorted().join(' ')) return true;
  return canJoin(left.words, right.words) || canJoin(right.words, left.words);
}

/** Whether joining neighbours among `parts` gives `words`. The last name may move from the end to the start. */
function canJoin(parts: readonly string[], words: readonly string[]): boolean {
  return parts.some((_, first) => {
    const remaining = [...parts.slice(first), ...parts.slice(0, first)];
    return words.every((word) => {
      let joined = '';
      while (joined.length < word.length) joined += remaining.shift()!;
      return joined === word;
    });
  });
}

/** Equal for the spellings of one group: `Team 1`, `team-1` and `team1`. The order of the words counts. */
export function groupKey(name: string): string {
  const { words, signature } = parse(name);
  return `${words.join('')} ${signature}`;
}
