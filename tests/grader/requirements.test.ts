/**
 * Goal: every sentence of a lab page that requires or forbids something is graded, and a mutant shows that the tests
 * notice a violation. It stands in or before the first task whose tests check it.
 *
 * Method: a part's `requirements/<page>.jsonl` names the tests and a mutant of each such sentence, in the order of the
 * page. The tests here compare that file with the page, the catalogue of graded tests, and the zoo of mutants. One of a
 * row's tests must kill its mutant: `zoo --quick` replays the kills that the zoo records, and
 * `requirements.acceptance.test.ts` those that a row names.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { CATALOGUE } from '#grader/catalogue/catalogue';
import { EDITION } from '#grader/catalogue/course';
import { testsOf } from '#grader/catalogue/suites';
import { readKnownKills } from '#grader/mutants/known-kills';
import { taskOf, tasksOn } from '#grader/next/task-order';
import { PROJECT_ROOT } from '#grader/root';
import { PARTS } from '#kit/parts';

import { type PageSentence, pageSentences } from './page-sentences';
import { PAGES } from './page-tables';
import {
  type Known,
  NOT_GRADED_MARK,
  type Requirement,
  isRequirement,
  problemsOf,
  readRequirements,
} from './requirements';

const KILLS = Object.entries(readKnownKills());

/** The tests and mutants of the lab to which a page belongs. */
function knownTo(page: string, text: string): Known {
  const { lab } = PARTS.find((part) => [part.page, part.folder].includes(page))!;
  const parts = PARTS.filter((part) => part.lab === lab);
  const ofPage = parts.filter((part) => part.page === page).flatMap((part) => testsOf(part, EDITION));
  const tasks = tasksOn(text);
  return {
    tasks: new Map(ofPage.map(({ id }) => [id, tasks[taskOf(text, id, ofPage)]!])),
    tests: new Set(CATALOGUE.filter(({ part }) => parts.some(({ name }) => name === part)).map(({ id }) => id)),
    kills: Object.fromEntries(KILLS.filter(([id]) => parts.some(({ folder }) => id.startsWith(`${folder}/`)))),
  };
}

test.each(PAGES)(
  'each requirement on the page %s precedes its tests and has a mutant, or the page says that it is not graded',
  (page) => {
    const text = readFileSync(join(PROJECT_ROOT, 'docs', `${page}.md`), 'utf8');
    expect(problemsOf(page, pageSentences(text), readRequirements(page), knownTo(page, text))).toEqual([]);
  },
);

const KNOWN: Known = {
  tests: new Set(['lab1/a-test', 'lab1/other-test']),
  kills: { 'lab1/a-mutant': { test: 'lab1/a-test', seed: 1 } },
  tasks: new Map([['lab1/a-test', { text: 'Task 1', end: 6 }]]),
};
const OTHER_KILL = { test: 'lab1/other-test', seed: 1 };
const graded = (sentence: string): Requirement => ({ sentence, tests: ['lab1/a-test'], mutant: 'lab1/a-mutant' });
const page = (...texts: string[]): PageSentence[] => texts.map((text, index) => ({ line: index + 1, text }));

describe('problems are reported with page, line and sentence', () => {
  test.each([
    ['a sentence that is missing in the table', page('It must.'), [], /lab1\.md:1: "It must\." is not in .*lab1\.json/],
    [
      'a sentence that is not on the page',
      page('It may.'),
      [graded('It must.')],
      /lab1\.jsonl: .*"It must\." is not on the page/,
    ],
    [
      'another order',
      page('A must.', 'B must.'),
      [graded('B must.'), graded('A must.')],
      /lab1\.md:1: .*order of the page/,
    ],
    [
      'an unknown test',
      page('It must.'),
      [{ ...graded('It must.'), tests: ['lab1/b'] }],
      /lab1\.md:1: .*no graded test lab1\/b/,
    ],
    [
      'an unknown mutant',
      page('It must.'),
      [{ ...graded('It must.'), mutant: 'lab1/b' }],
      /lab1\.md:1: .*lab1\/b is not recorded/,
    ],
    [
      'a test that is not known to kill the mutant',
      page('It must.'),
      [{ ...graded('It must.'), tests: ['lab1/other-test'] }],
      /lab1\.md:1: .*none of its tests is recorded as killing/,
    ],
    [
      'a kill by a test that the entry does not list',
      page('It must.'),
      [{ ...graded('It must.'), kill: OTHER_KILL }],
      /lab1\.md:1: .*"kill" names lab1\/other-test/,
    ],
    [
      'a rule after the task whose test checks it',
      [{ line: 7, text: 'It must.' }],
      [graded('It must.')],
      /lab1\.md:7: .*lab1\/a-test checks it in "Task 1"/,
    ],
    ['no mutant', page('It must.'), [{ ...graded('It must.'), mutant: undefined }], /lab1\.md:1: .*names no mutant/],
    [
      'no mark',
      page('It must.'),
      [{ sentence: 'It must.', notGraded: 'Why.' }],
      /lab1\.md:1: .*the page does not say so/,
    ],
  ])('%s', (_, sentences, requirements, message) => {
    const problems = problemsOf('lab1', sentences, requirements as Requirement[], KNOWN);
    expect(problems).toHaveLength(1);
    expect(problems[0]).toMatch(message);
  });

  test('a table can quote a requirement that has no keyword', () => {
    expect(problemsOf('lab1', page('It holds.'), [graded('It holds.')], KNOWN)).toEqual([]);
  });

  test('an entry can name a kill that the zoo does not record', () => {
    const requirement = { ...graded('It must.'), tests: ['lab1/other-test'], kill: OTHER_KILL };
    expect(problemsOf('lab1', page('It must.'), [requirement], KNOWN)).toEqual([]);
  });

  test('a table without problems reports none', () => {
    const sentences = page('A must.', 'It is.', 'A must.', 'B must.', NOT_GRADED_MARK, 'C never is.');
    const requirements = [
      graded('A must.'),
      graded('A must.'),
      { sentence: 'B must.', notGraded: 'Why.' },
      { sentence: 'C never is.', notARequirement: 'Why.' },
    ];
    expect(problemsOf('lab1', sentences, requirements, KNOWN)).toEqual([]);
  });
});

test('code, blocks, examples, headers of tables, questions and hints are no requirements', () => {
  const text = [
    '# It must not count',
    '',
    '1. **One.** `a` must [link](to) it,',
    '   and *so* must b. See Ongaro et al. It must count.',
    '',
    '```ts',
    'must();',
    '```',
    '',
    '> It must not count.',
    '',
    '<!-- generated: parts -->',
    'It must not count.',
    '<!-- end generated -->',
    '',
    '*Example.* It must not count.',
    '',
    '| code | it must not count |',
    '| --- | --- |',
    '| `a` | it must count |',
    '',
    'Must it count?',
    '',
    '## The graded tests',
    '',
    'It must not count.',
  ].join('\n');
  expect(pageSentences(text).filter(isRequirement)).toEqual([
    { line: 3, text: 'a must link it, and so must b.' },
    { line: 4, text: 'See Ongaro et al. It must count.' },
    { line: 20, text: 'it must count' },
  ]);
});
