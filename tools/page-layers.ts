import { pageFor } from '#cli/docs/edition-page';
import { PART_FOLDERS } from '#kit/parts';

/** Matches what a reader does not have to read: closed blocks, generated tables, pictures and `About:` lines. */
const NOT_READ =
  /^<details>$[^]*?^<\/details>$|^::: (?:graded-tests|fields|parts)\b[^]*?^:::$|^!\[.*$|^About: .*$|^:::.*$/gm;

/** Counts the words of a page in a student's edition, outside of closed blocks and generated tables. */
export function openWords(page: string): number {
  const text = pageFor({ isCheckout: false, reference: new Set(PART_FOLDERS) }, page).replace(NOT_READ, '');
  const words = text.replace(/\]\([^)]*\)/g, ']').split(/\s+/);
  return words.filter((word) => /[\p{Letter}\p{Number}]/u.test(word)).length;
}
