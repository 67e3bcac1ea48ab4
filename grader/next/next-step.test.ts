import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import type { TestResult } from '#grader/run/results';

import { nextStep } from './next-step';

function hintsFor(name: string): readonly string[] {
  const failure = {
    docs: 'docs/lab1.md#readers',
    rule: 'not implemented',
    message: `not implemented yet: lab1: ${name}`,
  };
  return nextStep({ verdict: 'crash', failure } as TestResult, [join(PROJECT_ROOT, 'labs', 'lab1')]).hints;
}

test('hints for an unwritten function begin with its comment and task, and end with the property of the test', () => {
  expect(hintsFor('StandaloneStorage.constructor')).toEqual([
    expect.stringMatching(/^The comment above StandaloneStorage\.constructor says:\n@param engine not open yet\./),
    expect.stringMatching(
      /^Read "Task 1: the storage", docs\/lab1\.md:\d+\. It says:\nThe constructor takes an engine/,
    ),
    expect.stringMatching(
      /^For later, when StandaloneStorage\.constructor is written:\nIn how many ways can a request/,
    ),
    expect.stringMatching(/^For later, /),
    expect.stringMatching(/^For later, /),
  ]);
});

test('they contain the section of the page that explains the function', () => {
  expect(hintsFor('StandaloneStorage.write').slice(0, 3)).toEqual([
    expect.stringContaining(
      'Completes when they survive a crash.\n@throws TypeKVError, as a rejection and with nothing changed: ',
    ),
    expect.stringContaining('Task 1'),
    expect.stringMatching(/^Read "Requests", docs\/lab1\.md:\d+\. It says:\n/),
  ]);
});
