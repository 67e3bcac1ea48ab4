/**
 * Goal: the graded tests accept every choice that a lab page leaves to a solution. A variation (a correct solution that
 * chooses differently from the reference) shows this for each choice. Method: a part's `allowed-choices/<page>.jsonl`
 * names the variations for each sentence with "may" or "either", and for other sentences that offer a choice. The tests
 * here compare that file with the page and the variations.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

import { type AllowedChoice, problemsOfChoices } from './allowed-choices';
import { pageSentences } from './page-sentences';
import { PAGES, readTable, tableFile } from './page-tables';
import { VARIATIONS } from './variations';

test.each(PAGES)('each choice on the page %s has a variation', (page) => {
  const sentences = pageSentences(readFileSync(join(PROJECT_ROOT, 'docs', `${page}.md`), 'utf8'));
  const choices = readTable<AllowedChoice>(tableFile(page, 'allowed-choices'));
  expect(problemsOfChoices(page, sentences, choices, new Set(VARIATIONS.map(({ id }) => id)))).toEqual([]);
});

test.each([
  ['a sentence that is missing in the table', 'It may.', [], /lab1\.md:1: "It may\." is not in/],
  ['a sentence that is not on the page', 'It is.', [{ sentence: 'It may.', notAChoice: 'Why.' }], /is not on the page/],
  ['an entry without a variation', 'A or B.', [{ sentence: 'A or B.', variations: [] }], /names no variation/],
  [
    'a choice without a keyword that is not on the page',
    'A.',
    [{ sentence: 'A or B.', variations: ['lab1/a'] }],
    /is not on the page/,
  ],
  ['a needless entry', 'A or B.', [{ sentence: 'A or B.', notAChoice: 'Why.' }], /needs no row/],
  ['an unknown variation', 'It may.', [{ sentence: 'It may.', variations: ['lab1/b'] }], /no variation lab1\/b/],
])('%s is reported', (_, text, choices, message) => {
  expect(problemsOfChoices('lab1', [{ line: 1, text }], choices, new Set(['lab1/a']))).toEqual([
    expect.stringMatching(message),
  ]);
});

test('a sentence with "or" needs no entry', () => {
  expect(problemsOfChoices('lab1', [{ line: 1, text: 'A or B.' }], [], new Set())).toEqual([]);
});
