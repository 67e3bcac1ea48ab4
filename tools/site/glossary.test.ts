/** Goal: a reader finds each term of the glossary in one place, with a link to its explanation. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

const ENTRIES = readFileSync(join(PROJECT_ROOT, 'docs', 'glossary.md'), 'utf8')
  .split('\n\n')
  .filter((paragraph) => paragraph.startsWith('**'));

test('the glossary has each term once, in alphabetical order', () => {
  const terms = ENTRIES.map((entry) => entry.slice(3, entry.indexOf('](')).toLowerCase());
  expect(terms).toContain('seed');
  expect(terms).toEqual([...new Set(terms)].sort());
});

test('each term of the glossary is a link', () => {
  expect(ENTRIES.filter((entry) => !entry.startsWith('**['))).toEqual([]);
});
