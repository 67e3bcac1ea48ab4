import { EDITION } from '#grader/catalogue/course';
import type { Cause } from '#harness/verdict/cause';

import { type FirstHint, firstHint } from './first-hint';

function hintFor(rule: string, cause?: Cause, id = 'lab2b/log-on-disk'): FirstHint | undefined {
  return firstHint({ id, verdict: 'violation', failure: { docs: 'docs/lab2b.md#disk-layout', rule, cause } }, EDITION);
}

test('the first hint is the question of the page, and the count includes the hints of doc comments', () => {
  const hint = hintFor('not leader');
  expect(hint?.text).toMatch(/^When your function refuses or throws/);
  expect(hint?.count).toBeGreaterThan(3);
});

test('the hint is about a missing await, whichever property it violates', () => {
  expect(hintFor('log on disk', { kind: 'missing await' })?.text).toMatch(
    /which of your calls to the engine are still in progress/,
  );
});

test('there is no hint for an unwritten function, or for a test without points', () => {
  expect(hintFor('not implemented', { kind: 'stub', name: 'handleReadies' })).toBeUndefined();
  expect(hintFor('log on disk', undefined, 'production/everything')).toBeUndefined();
});

test('a broken clause has its own question, and the question of a section is not shown for another bug', () => {
  const clause = { text: 'x', function: 'persistReady', file: 'labs/lab2b/peer-storage.ts', line: 1, hint: 'Which?' };
  const failure = { docs: 'docs/lab2b.md#disk-layout', rule: 'log on disk' };
  const result = { id: 'lab2b/log-on-disk', verdict: 'violation' } as const;
  expect(firstHint({ ...result, failure: { ...failure, clause } }, EDITION)).toEqual({ text: 'Which?', count: 4 });
  expect(firstHint({ ...result, failure }, EDITION)).toBeUndefined();
});

test('a missing answer has a question, even if no clause is marked', () => {
  expect(hintFor('one answer each')?.text).toMatch(/^Does each command get exactly one answer\?/);
});
