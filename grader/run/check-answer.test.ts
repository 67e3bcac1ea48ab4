import type { GradeTask } from '#grader/worker/task';

import { isTaskResult } from './check-answer';

const TASK: GradeTask = { kind: 'seeds', testId: 'lab1/delete', folders: {}, firstSeed: 1, seeds: 1 };
const FRAME = { name: 'get', method: 'get', file: 'a.ts', line: 3 };

function isAccepted(fields: object): boolean {
  const failure = { verdict: 'crash', property: 'exception', message: 'any', ...fields };
  return isTaskResult({ kind: 'seeds', runs: [], failure, covered: [], output: { lines: [], omitted: 0 } }, TASK);
}

test('a failure may have a subject, a cause and a stack', () => {
  expect(
    [{}, { subject: { actors: ['store 1'] }, cause: { kind: 'stub', name: 'get' }, stack: [FRAME] }].map(isAccepted),
  ).toEqual([true, true]);
});

test.each([
  { subject: { actors: 1 } },
  { cause: 'stub' },
  { cause: { kind: 'stub', name: 1 } },
  { cause: { kind: 'stub', more: 'text' } },
  { stack: 'text' },
  { stack: [{ ...FRAME, line: '3' }] },
  { stack: Array.from({ length: 101 }, () => FRAME) },
])('a failure with a malformed subject, cause or stack is refused: %#', (fields) => {
  expect(isAccepted(fields)).toBe(false);
});
