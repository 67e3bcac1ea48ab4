import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import type { TestResult } from '#grader/run/results';
import type { Cause } from '#harness/verdict/cause';

import { type NextStep, nextStep } from './next-step';

const OF_COMMENTS = [{ name: 'StandaloneStorage.write', file: 'standalone-storage.ts', text: 'SECRET' }];

function stepFor(verdict: string, cause?: Cause): NextStep {
  const failure = { docs: 'docs/lab1.md#durability', rule: 'durability', message: 'any', cause };
  const result = { id: 'lab1/acknowledged-survives-crash', verdict, failure } as TestResult;
  return nextStep(result, [join(PROJECT_ROOT, 'labs', 'lab1')], OF_COMMENTS);
}

test('an unwritten function gets its comment, its task and its contract, but not the way to write it', () => {
  const { section, hints } = stepFor('crash', { kind: 'stub', folder: 'lab1', name: 'StandaloneStorage.write' });
  expect(section?.hint).toBeUndefined();
  expect(hints[0]).toMatch(/^The comment above StandaloneStorage\.write says:\n/);
  expect(hints[1]).toMatch(/^Read "Task 1/);
  expect(hints.slice(2).filter((hint) => !hint.startsWith('Read "'))).toEqual([
    expect.stringMatching(/^Write a first version of StandaloneStorage\.write/),
  ]);
});

test('a failure gets the hints of the page, and then those of the comments', () => {
  const { section, hints } = stepFor('fail');
  expect(section!.hints.length).toBeGreaterThan(0);
  expect(hints).toEqual([...section!.hints, 'One way to write StandaloneStorage.write:\nSECRET']);
});
