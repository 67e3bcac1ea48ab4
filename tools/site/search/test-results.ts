import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { outputPath } from '#cli/docs/output-path';
import { taskOf, tasksOn } from '#grader/next/task-order';
import { PROJECT_ROOT } from '#grader/root';
import { PARTS, pageFile } from '#kit/parts';
import type { Library } from '#tools/site/read-documents';

import type { TestResults } from './search-index';

/** For each graded test, the result that a search for its name gives: its task, or else the table of the tests. */
export function testResults({ published, generators }: Pick<Library, 'published' | 'generators'>): TestResults {
  const results = PARTS.flatMap((part) => {
    const document = published.find(({ file }) => file === pageFile(part));
    if (document === undefined) return [];
    const page = readFileSync(join(PROJECT_ROOT, document.file), 'utf8');
    const tests = generators('catalogue-tables').listTests(part.name);
    return tests.map(({ id, title }) => {
      const { text, anchor } = tasksOn(page)[taskOf(page, id, tests)] ?? TABLE;
      const address = `${outputPath(document.file)}#${anchor}`;
      return [id, { address, page: document.title, section: text, excerpt: `${id}: ${title}` }] as const;
    });
  });
  return Object.fromEntries(results);
}

const TABLE = { text: 'The graded tests', anchor: 'the-graded-tests' };
