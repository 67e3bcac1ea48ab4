import { gradedTest } from '#grader/catalogue/define-test';

import { docsOf } from './docs-of';

const DEFINITION = { title: '', points: 1, references: '', docsAnchor: 'own', run: () => Promise.resolve() };

test("a failure in a part with the student's own design never links to the page of another part", () => {
  expect(docsOf(gradedTest('lab2b', 'a', DEFINITION), 'replication')).toMatch(/^docs\/lab2a\.md#/);
  expect(docsOf(gradedTest('lab7b', 'a', DEFINITION), 'replication')).toBe('docs/lab7b.md#own');
  expect(docsOf(gradedTest('lab7b', 'a', DEFINITION), 'answers')).toBe('docs/lab7b.md#own');
});
