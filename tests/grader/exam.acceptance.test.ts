/** Goal: an exam's keys are true, and it asks only about tests that pass. See also `exam.nightly.test.ts`. */
import { join } from 'node:path';

import type { ExamWithQuestions, KeyPlace } from '#grader/exam/exam';
import { PROJECT_ROOT } from '#grader/root';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { breakReference } from '#grader/run/testing/broken-solution';

import { examOf, expectConfirmed } from './exam-checks';

let pool: GradePool;
beforeAll(() => void (pool = makePool(1)));
afterAll(() => pool.close());

test('a part with a failing test gets questions from its other tests, and a run confirms each key', async () => {
  const broken = breakReference({ '../lab4a/mvcc.ts': (text) => text.replaceAll('records.close();', '') });
  try {
    const tests = ['lab4a/open-iter', 'read-by-timestamp', 'deletes-are-versions', 'newest-record'];
    const exam = await examOf(pool, broken.folder, { parts: ['lab4a'], test: tests }, 1);
    expect(JSON.stringify(exam)).not.toContain('lab4a/open-iterators');
    await expectConfirmed(pool, broken.folder, exam);
  } finally {
    broken.discard();
  }
});

test('a second attempt asks about other lines, even with the same seed', async () => {
  const test = ['get-locked', 'prewrite-conflicts', 'prewrite-repeated', 'commit-repeated', 'commit-all-or-nothing'];
  const linesOf = async (asked: readonly KeyPlace[]): Promise<KeyPlace[]> => {
    const exam = await examOf(pool, join(PROJECT_ROOT, 'reference'), { parts: ['lab4b'], test }, 1, asked);
    return (exam as ExamWithQuestions).questions.map(({ key }) => key.place);
  };
  const first = await linesOf([]);
  const lines = [...first, ...(await linesOf(first))].map(({ file, line }) => `${file}:${line}`);
  expect(new Set(lines).size).toBe(6);
});

test('stubs get no questions, and neither does an assumed part', async () => {
  const exam = await examOf(pool, join(PROJECT_ROOT, 'labs'), { parts: ['lab4a', 'lab4b'], assume: 'lab4a' }, 1);
  expect(exam).toMatchObject({ kind: 'none', cause: 'no passing part' });
});
