/** Goal: in a repository, later work never lowers a score. Method: real repositories, and a queue that runs no code. */
import { stringify } from 'yaml';

import type { ClassResults } from '#teach/class/results';
import { work } from '#teach/hand-in/testing/sample-hand-ins';

import { SampleTerm } from './testing/sample-term';

let sample: SampleTerm;
beforeEach(() => (sample = new SampleTerm()));
afterEach(() => sample.remove());

/** The day in March 2026, and the beginning of the ids of the tests that fail. */
type Commit = readonly [day: number, fails: string];

function writeRepository(folder: string, commits: readonly Commit[]): void {
  for (const [i, [day, fails]] of commits.entries()) {
    const text = work(`fails ${fails} in commit ${i}`);
    sample.write({ [`${folder}/labs/lab1/raw-api.ts`]: text, [`${folder}/labs/lab1/standalone-storage.ts`]: text });
    const time = new Date(Date.UTC(2026, 2, day, 10, i)).toISOString();
    for (const words of [...(i === 0 ? ['init -b main'] : []), 'add .', 'commit -m work'])
      sample.git(folder, words, time);
  }
}

interface Policy {
  readonly budget?: string;
  readonly late: object;
  /** One per assignment. They are due on March 10 and 13. */
  readonly weights: readonly number[];
}

function writeCourse({ budget, late, weights }: Policy, settings: object = {}): string[] {
  const assignments = weights.map((weight, i) => {
    const deadline = `2026-03-${10 + 3 * i} 23:59`;
    return ['ab'[i]!, { parts: { lab1: weight }, deadline, late, ...settings }] as const;
  });
  const course = { timezone: 'UTC', 'late-budget': budget, assignments: Object.fromEntries(assignments) };
  sample.write({ 'course.yml': stringify(course) });
  return assignments.map(([name]) => name);
}

async function total(policy: Policy, settings: object = {}): Promise<string | undefined> {
  for (const name of writeCourse(policy, settings)) await sample.grade(name, 'class');
  return sample.term().cells('total')[0];
}

const LATE = { penalty: '10%', 'last-day': 3 };

test('work on the next part does not make punctual work late, even if a commit in between is broken', async () => {
  writeRepository('class/ada', [
    [9, 'nothing'],
    [11, 'lab1'],
    [12, 'nothing'],
  ]);
  const policy = { late: LATE, weights: [20] };
  expect(await total(policy)).toBe('ada,20');
  expect(await total(policy, { commit: 'last' })).toBe('ada,16');
  expect(await total(policy, { attempt: 'last' })).toBe('ada,16');
});

test('a small gain spends no late days that a later assignment needs', async () => {
  // The first assignment has all points after one day, and the second after two. The last commits spend two days.
  writeRepository('class/ada', [
    [9, 'lab1/put-then-get'],
    [11, 'nothing'],
    [12, 'lab1/s'],
    [15, 'nothing'],
  ]);
  const policy = { budget: '2 days', late: { penalty: '50%', 'last-day': 2 }, weights: [10, 100] };
  await total(policy);
  expect(sample.term().cells('b')).toEqual(['ada,100']);
});

test('a row of version 0.11.0 keeps the score of its last commit until it is graded again', async () => {
  writeRepository('class/ada', [
    [9, 'nothing'],
    [12, 'nothing'],
  ]);
  const policy = { late: LATE, weights: [20] };
  await total(policy, { commit: 'last' });
  const stored = JSON.parse(sample.text('grades/a/class.json')) as ClassResults;
  const withoutMark = (key: string, value: unknown): unknown => (key === 'takesBestCommit' ? undefined : value);
  sample.write({ 'grades/a/class.json': JSON.stringify(stored, withoutMark) });
  writeCourse(policy);
  expect(sample.term().cells('total')).toEqual(['ada,16']);
  expect(await total(policy)).toBe('ada,20');
});

test('an extension takes effect in the term without a new grade', async () => {
  writeRepository('class/ada', [
    [9, 'lab1'],
    [12, 'nothing'],
  ]);
  const policy = { late: LATE, weights: [20] };
  expect(await total(policy)).toBe('ada,16');
  writeCourse(policy, { students: { ada: { extension: '2 days' } } });
  expect(sample.term().cells('total')).toEqual(['ada,20']);
});

test('a late commit that competes is doubtful if a rebase has made it lose', async () => {
  writeRepository('class/ada', [
    [8, 'lab1/put-then-get'],
    [9, 'nothing'],
  ]);
  sample.git('class/ada', 'commit --amend -m work', '2026-03-13T10:00:00Z');
  expect(await total({ late: LATE, weights: [20] })).toBe('ada,');
  expect(sample.term().output).toContain('Later work has more points');
});
