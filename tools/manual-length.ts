/** Keeps the manual short. The manual is every page directly in `docs/` that is not a lesson. */
import type { Finding } from '#cli/checkout';
import { DOCUMENTS } from '#cli/docs/navigation';
import { PARTS } from '#kit/parts';

import { withoutGeneratedBlocks } from './site/table-copies';

const WORDS_MAX = 30_000;

export const MANUAL_PAGES = DOCUMENTS.filter(
  (file) => /^docs\/[^/]+$/.test(file) && !PARTS.some(({ page }) => file === `docs/${page}.md`),
);

/** @param read returns the text of a page */
export function checkManualLength(read: (file: string) => string): Finding[] {
  const words = MANUAL_PAGES.reduce((sum, file) => sum + writtenWords(read(file)), 0);
  if (words <= WORDS_MAX) return [];
  const action = `shorten it to ${WORDS_MAX}: state each fact once, and move details to the code or a decision`;
  return [{ where: 'the manual', problem: `it has ${words} words outside of generated blocks`, action }];
}

/** Matches what no reader sees: the addresses of links, the markers for editions, and the delimiters of blocks. */
const MARKUP = /(?<=\])\([^)]*\)|<!-- (?:(?:only )?if [^>]*?|end) -->|<!-- else:|^ *(?::::|```).*/gm;

/** Counts the words of a page outside of generated blocks. Code blocks count, too. */
export function writtenWords(page: string): number {
  const words = withoutGeneratedBlocks(page).replace(MARKUP, '').split(/\s+/);
  return words.filter((word) => /[\p{Letter}\p{Number}]/u.test(word)).length;
}
