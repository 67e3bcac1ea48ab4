/**
 * A file that came by mail has no id of the platform, so only its name says whose it is. People name files freely, and
 * a doubt costs less than a wrong grade, so the comparison is generous.
 */
import { posix } from 'node:path';

import { wordsOf } from '#teach/gradebook/headers';
import type { FileAccount } from '#teach/hand-in/hand-in';

import { isWorkWord } from './downloads/folder-names';
import type { Identity } from './downloads/student';
import type { SubmissionOrigin } from './results';

/** Before the grade, a row has no hash. */
export type NamedRow = SubmissionOrigin & { readonly filesHash?: string | null };

/** Whether `mailed` may be other work of an author of `uploaded`, and neither a roster nor the files tell. */
export function mayReplace(mailed: NamedRow, uploaded: NamedRow, rows: readonly NamedRow[]): boolean {
  if (hasKnownAuthor(mailed) || !hasKnownAuthor(uploaded)) return false;
  // If the roster has found the author or candidates, or a regrade has found the name, their own checks apply.
  if (mailed.people !== undefined || uploaded.contestedBy === mailed.source) return false;
  if (mailed.namesake === uploaded.key || uploaded.namesake === mailed.key) return false;
  if (typeof mailed.filesHash === 'string' && mailed.filesHash === uploaded.filesHash) return false;
  const known = namedRows.get(rows) ?? new Map<string, readonly NamedRow[]>();
  const named = known.get(mailed.name) ?? rowsNamedIn(mailed.name, rows);
  namedRows.set(rows, known.set(mailed.name, named));
  return named.includes(uploaded);
}

/** Each row of a class asks about the same names. A list of rows never changes, so the answers stay valid. */
const namedRows = new WeakMap<readonly NamedRow[], Map<string, readonly NamedRow[]>>();

/** The source files that lie in a download beside the hand-ins, by the rows after which they are named. */
export function strayFiles(
  account: readonly FileAccount[],
  rows: readonly SubmissionOrigin[],
): ReadonlyMap<string, string> {
  const strays = account.filter(({ use, path }) => use === 'ambiguous' && path.endsWith('.ts'));
  return new Map(
    strays.flatMap(({ path }) => rowsNamedIn(posix.basename(path, '.ts'), rows).map(({ key }) => [key, path] as const)),
  );
}

/** Whether a row has a hand-in whose score can be imported for somebody. */
function hasKnownAuthor({ platform, people, attempt }: SubmissionOrigin): boolean {
  return attempt !== undefined && (people === undefined ? platform !== undefined : people.length > 0);
}

/** Whether the name of a file or a folder may refer to an author of a row. */
function isNamedAfter(name: string, row: SubmissionOrigin): boolean {
  return authorsOf(row).some((author) => hasAccountOf(name, author) || sharedWords(name, author.name).length > 0);
}

/** The rows that a name fits best. `Wei Wang` fits no other Wang if the class has a Wei Wang. */
export function rowsNamedIn<Row extends SubmissionOrigin>(name: string, rows: readonly Row[]): Row[] {
  const candidates = rows.filter((row) => (row.platform ?? row.people) !== undefined && isNamedAfter(name, row));
  const wordsFor = (row: Row): string[][] =>
    authorsOf(row).map((author) => withSharedNumbers(sharedWords(name, author.name), name, author.name));
  const fits = candidates.flatMap(wordsFor);
  const isBest = (words: readonly string[]): boolean =>
    words.length > 0 &&
    !fits.some((other) => other.length > words.length && words.every((word) => other.includes(word)));
  return candidates.filter(
    (row) => wordsFor(row).some(isBest) || authorsOf(row).some((author) => hasAccountOf(name, author)),
  );
}

function authorsOf(row: SubmissionOrigin): readonly Identity[] {
  return [row, ...(row.members ?? []), ...(row.people ?? [])];
}

function hasAccountOf(name: string, { id, email, login }: Identity): boolean {
  const spaced = (text: string): string => ` ${wordsOf(text).join(' ')} `;
  const accounts = [id, email?.split('@')[0], login].filter((text) => text !== undefined);
  // A short number is more often a version or a date.
  return accounts.some((text) => text === name || (text.length > 2 && spaced(name).includes(spaced(text))));
}

/** The words of a file's name that are in a person's name. A first name counts only if it stands alone. */
function sharedWords(name: string, person: string): string[] {
  const words = lettersOf(name);
  const parts = lettersOf(person);
  const whole = parts.join('');
  if (whole === '') return [];
  if (isRotation(words.join(''), whole)) return words;

  // Canvas writes the last name and then the first name, without a space.
  const isJoined = parts.length === 1;
  const isLastName = (word: string): boolean => (isJoined ? whole.startsWith(word) : parts.at(-1) === word);
  const isPart = (word: string): boolean => {
    if (!isJoined) return parts.includes(word);
    return word.length > 2 ? whole.includes(word) : whole.endsWith(word);
  };
  const hasWhole = (word: string): boolean =>
    whole.length >= INNER_LENGTH_MIN && [...word].some((_, i) => isRotation(word.slice(i, i + whole.length), whole));
  // The last name may be joined to an initial, as in `alovelace`.
  const hasLastName = (word: string): boolean =>
    word.length > INNER_LENGTH_MIN && [word.slice(1), word.slice(0, -1)].some(isLastName);
  const isTelling = (word: string): boolean => isLastName(word) || hasLastName(word) || hasWhole(word);
  const long = words.filter((word) => word.length > 1);
  const shared = long.filter((word) => isTelling(word) || isPart(word));
  return shared.length > 1 || long.length === 1 || shared.some(isTelling) ? shared : [];
}

/** A number alone says nothing, but it tells `team 7` from `team 8`. */
function withSharedNumbers(words: readonly string[], name: string, person: string): string[] {
  const numbersOf = (text: string): string[] => text.match(/\d+/g) ?? [];
  return words.length === 0 ? [] : [...words, ...numbersOf(name).filter((each) => numbersOf(person).includes(each))];
}

/** A shorter name can be inside another word by chance. */
const INNER_LENGTH_MIN = 5;

/** `adalovelace` is a rotation of `lovelaceada`. */
function isRotation(one: string, other: string): boolean {
  return one.length === other.length && (other + other).includes(one);
}

/** Matches a word that says why a file was sent. */
const MAIL_WORD =
  /^(?:fix(?:ed)?|correct(?:ed|ion)|updated?|revised|(?:re)?submi(?:t|ssion)|version|e?mail(?:ed)?|from|by)$/;

/** The words of a name, without numbers, and with one spelling for `Müller`, `Mueller` and `Muller`. */
function lettersOf(name: string): string[] {
  const words = wordsOf(name.replace(/(?<=\p{Ll})(?=\p{Lu})/gu, ' ')).filter((word) => !isWorkWord(word));
  const plain = words.join(' ').replaceAll('ß', 'ss').replaceAll('ø', 'o').replaceAll('ł', 'l');
  const letters = plain.match(/[\p{L}\p{M}]+/gu) ?? [];
  return letters.filter((word) => !MAIL_WORD.test(word)).map((word) => word.replace(/(?<=[aou])e/g, ''));
}
