/** Reads the pages of the parts, and finds the one that has a heading. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { type OwnLab, ownLabs } from '#grader/catalogue/own-labs';
import { PROJECT_ROOT } from '#grader/root';
import { decodeText } from '#kit/decode-text';
import { PARTS, type Part, lessonFiles, pageFile } from '#kit/parts';

import { findSection } from './page-section';

const pages = new Map<string, string>();

/**
 * The text of a page. It is empty if the page is unavailable, as it may be in a browser.
 * @param file for example `docs/lab1.md`
 */
export function readPage(file: string): string {
  const own = ownLabOfPage(file);
  if (own !== undefined) return own.page;
  const path = join(PROJECT_ROOT, file);
  if (!pages.has(file)) pages.set(file, existsSync(path) ? decodeText(readFileSync(path)) : '');
  return pages.get(file)!;
}

/** @param file for example `docs/commit.md` */
export function ownLabOfPage(file: string): OwnLab | undefined {
  return ownLabs().find(({ name }) => pageFile({ page: name }) === file);
}

/**
 * The file of the page that has a heading: the part's own page, or else another page about its folder. So an
 * instructor's test of lab2ab can name `votes`, which lab2aa explains.
 */
export function findPageWith(anchor: string, part: Pick<Part, 'page' | 'folder'>): string | undefined {
  const files = [pageFile(part), ...lessonFiles(PARTS.filter(({ folder }) => folder === part.folder))];
  return files.find((file) => findSection(readPage(file), anchor) !== undefined);
}
