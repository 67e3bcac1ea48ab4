import { join } from 'node:path';

import { Course, EDITION } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import type { TestResult } from '#grader/run/results';
import type { Cause } from '#harness/verdict/cause';

import { hintsIn } from './hint-tag';
import { type NextStep, nextStep } from './next-step';

const OF_COMMENTS = [{ name: 'StandaloneStorage.write', file: 'standalone-storage.ts', text: 'SECRET' }];

function stepFor(verdict: string, cause?: Cause): NextStep {
  const failure = { docs: 'docs/lab1.md#durability', rule: 'durability', message: 'any', cause };
  const result = { id: 'lab1/acknowledged-survives-crash', verdict, failure } as TestResult;
  return nextStep(result, [join(PROJECT_ROOT, 'labs', 'lab1')], EDITION, OF_COMMENTS);
}

test('an unwritten function gets its comment and its task, but not the way to write it', () => {
  const { section, hints } = stepFor('crash', { kind: 'stub', folder: 'lab1', name: 'StandaloneStorage.write' });
  expect(section?.hint).toBeUndefined();
  expect(hints[0]).toMatch(/^The comment above StandaloneStorage\.write says:\n/);
  expect(hints.slice(1)).toEqual([
    '"Task 1: the storage" explains the rules for StandaloneStorage.write.\nRead: docs/lab1.md#task-1-the-storage',
    expect.stringMatching(/^Write a first version of StandaloneStorage\.write/),
  ]);
});

test('a failure gets the hints of the page, and then those of the comments', () => {
  const { section, hints } = stepFor('fail');
  expect(section!.hints.length).toBeGreaterThan(0);
  expect(hints).toEqual([...section!.hints, 'One way to write StandaloneStorage.write:\nSECRET']);
});

test('a stored failure whose heading is gone still leads to its page', () => {
  const failure = { docs: 'docs/lab1.md#the-contract', rule: 'durability', message: 'any' };
  const result = { id: 'lab1/acknowledged-survives-crash', verdict: 'violation', failure } as TestResult;
  expect(nextStep(result, [], EDITION)).toMatchObject({ docs: failure.docs, section: undefined });
});

describe('an unwritten function of an own lab', () => {
  const hint = (text: string): string => `<details>\n<summary>Hint</summary>\n\n${text}\n\n</details>`;
  const page = [
    '# Sums\n\nAn introduction.',
    '## Idea\n\nBoth `add` and `Counter` count.',
    `## Tasks\n\nBegin here.\n\nWrite \`add(a, b)\`.\n\n${hint('Use plus.')}\n\n${hint('')}`,
  ].join('\n\n');
  const stub = '/**\n * Adds.\n * @hint\n * Carry the one.\n */\nexport function add() {}\n';
  const labs = [{ name: 'sums', title: 'Sums', folder: 'sums', page, stubs: {} }];
  const course = new Course({ files: { public: [], hidden: [], sources: {}, labs } });
  const stepOf = (name: string): NextStep => {
    const failure = { docs: 'docs/sums.md#sums', rule: 'not implemented', cause: { kind: 'stub', name } };
    return nextStep({ id: 'sums/adds', verdict: 'crash', failure } as TestResult, [], course, hintsIn('add.ts', stub));
  };

  test('gets the task that names it, the hints of that task that have a text, and its @hint', () => {
    expect(stepOf('add')).toMatchObject({
      docs: 'docs/sums.md#tasks',
      section: { quote: expect.stringMatching(/^Write .?add/) as string, hint: undefined },
      hints: ['Use plus.', 'One way to write add:\nCarry the one.'],
    });
  });

  test('gets another section if no task names it, and no hints if the author wrote none', () => {
    expect(stepOf('Counter.constructor')).toMatchObject({ docs: 'docs/sums.md#idea', hints: [] });
    expect(stepOf('subtract')).toMatchObject({ docs: 'docs/sums.md#sums', hints: [] });
  });
});
