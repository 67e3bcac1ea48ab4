/**
 * Without a platform, `ada/my-kv/` and `submissions/ada/` have the same shape. Only the names tell Ada's project from a
 * class in which only Ada has handed in.
 */

/** Matches a word in the name of a folder that holds a class. */
const CLASS_WORD = /^(?:submissions|downloads?|class|hand-?ins|students|gradebook|export|section)$/;

/** Matches a word that says what a folder holds, and not whose it is. */
const WORK_WORD = new RegExp(
  '^(?:my|kv|mykv|typekv|labs?|lab\\d[a-z]*|hw\\d*|week\\d*|assignment\\d*|project|solution|code|src|main|master|' +
    'late|old|new|final|copy|backup|docs?|reports?|v\\d)$',
);

/**
 * Whether the folders and archives in a folder are the submissions of several students, or of the one who is in a
 * class. If not, the folder is one student's.
 *
 * @param inner their names, without the endings of archives
 */
export function isClass(name: string, inner: readonly string[]): boolean {
  const words = wordsOf(name);
  const isNobodys =
    words.some((word) => CLASS_WORD.test(word)) ||
    (words.some((word) => WORK_WORD.test(word)) && words.every((word) => WORK_WORD.test(word) || /^\d\d?$/.test(word)));
  const hasOwner = inner.some(mayNameStudent);
  return inner.length > 1 ? isNobodys || hasOwner : isNobodys && hasOwner;
}

export function isWorkWord(word: string): boolean {
  return WORK_WORD.test(word);
}

export function mayNameStudent(name: string): boolean {
  return !wordsOf(name).every((word) => WORK_WORD.test(word));
}

function wordsOf(name: string): readonly string[] {
  return name.toLowerCase().match(/hand-ins|[\p{L}\p{N}]+/gu) ?? [name];
}
