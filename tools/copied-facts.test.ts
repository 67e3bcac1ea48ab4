import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

import { checkCopiedFacts } from './copied-facts';

/** The findings if `file` is edited. The other pages are empty, except for the README. */
function checkEdited(file: string, edit: (page: string) => string): string[] {
  const read = (path: string): string => readFileSync(join(PROJECT_ROOT, path), 'utf8');
  const findings = checkCopiedFacts((path) => {
    if (path === file) return edit(read(path));
    return path === 'README.md' ? read(path) : '';
  });
  return findings.map(({ where, problem, action }) => `${where}: ${problem}: ${action}`);
}

test('a table that lacks a graded test is reported', () => {
  expect(checkEdited('docs/lab1.md', (page) => page.replace(/^\|.*<br>`put-then-get`.*\n/m, ''))).toEqual([
    'docs/lab1.md: a generated table is out of date: run npx typekv docs',
  ]);
});

test('a wrong number of mutants in the README is reported, with the right one', () => {
  expect(checkEdited('README.md', (page) => page.replace(/[\d,]+ mutants/, '1$&'))).toEqual([
    expect.stringMatching(/^README.md: the number of mutants is wrong: write "kill about [\d,]+00 mutants"$/),
  ]);
});
