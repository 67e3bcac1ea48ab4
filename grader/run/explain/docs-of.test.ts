import { EDITION } from '#grader/catalogue/course';
import { gradedTest } from '#grader/catalogue/define-test';

import { docsOf } from './docs-of';

const DEFINITION = { title: '', points: 1, references: '', docsAnchor: 'own', run: () => Promise.resolve() };

test("a failure in a part with the student's own design never links to the page of another part", () => {
  expect(docsOf(gradedTest('lab2b', 'a', DEFINITION), 'replication', EDITION)).toMatch(/^docs\/lab2ab\.md#/);
  expect(docsOf(gradedTest('lab7b', 'a', DEFINITION), 'replication', EDITION)).toBe('docs/lab7b.md#own');
  expect(docsOf(gradedTest('lab7b', 'a', DEFINITION), 'answers', EDITION)).toBe('docs/lab7b.md#own');
});

test("a run that does too much work links to the section on such code, and not to the test's own", () => {
  const graded = gradedTest('lab4b', 'a', DEFINITION);
  const section = 'docs/debugging.md#code-that-does-not-end';
  expect(docsOf(graded, 'liveness', EDITION, { kind: 'endless loop' })).toBe(section);
  expect(['memory', 'cpu time'].map((limit) => docsOf(graded, limit, EDITION))).toEqual([section, section]);
  expect(docsOf(graded, 'liveness', EDITION)).toBe('docs/lab4b.md#own');
});

test('a test may name a heading of any page about its folder, and its own page comes first', () => {
  const docs = (docsAnchor: string): string =>
    docsOf(gradedTest('lab2ab', 'a', { ...DEFINITION, docsAnchor }), '', EDITION);
  expect(['votes', 'simulation'].map(docs)).toEqual(['docs/lab2aa.md#votes', 'docs/lab2ab.md#simulation']);
});
