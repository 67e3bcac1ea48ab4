import { EDITION } from '#grader/catalogue/course';
import type { TestRun } from '#grader/run/test-run';
import { currentVariation } from '#grader/run/plan/stored-variation';

import { reportSource } from './report-source';

jest.mock('./report-data');

test('the replay file of a run with all its steps is not mistaken for a released one without steps', () => {
  const explanation = { seed: 1, variation: { operations: {} } };
  const run = { test: { id: 'lab2aa/election-rules' }, smallestFailure: { seed: 1 }, explanation } as TestRun;
  const { replay } = reportSource('reports', run, {
    course: EDITION,
    solution: { name: 'labs', folder: '/' },
    assumed: new Set(),
  })!;
  expect(currentVariation(replay.test, { ...replay.variation })).toEqual({ operations: {}, steps: {}, settings: {} });
});
