import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { suiteOfTest } from '#grader/catalogue/suite-list';
import { PROJECT_ROOT } from '#grader/root';
import { decodeText } from '#kit/decode-text';

import { taskOf } from './page-tasks';

const pages = new Map<string, string>();

/** The position of the test's task on the page of its part: see `taskOf`. */
export function taskOfTest(id: string): number {
  const { page } = suiteOfTest(id)!;
  if (!pages.has(page)) pages.set(page, readPage(page));
  return taskOf(pages.get(page)!, id);
}

/** Reads a page. In a browser the pages may be unavailable; then the whole part counts as one task. */
function readPage(page: string): string {
  const file = join(PROJECT_ROOT, 'docs', `${page}.md`);
  return existsSync(file) ? decodeText(readFileSync(file)) : '';
}
