/** Goal: an exam's keys are true, and it asks only about code that passes. See also `exam.nightly.test.ts`. */
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { breakReference } from '#grader/run/testing/broken-solution';

import { examOf, expectConfirmed } from './exam-checks';

let pool: GradePool;
beforeAll(() => void (pool = makePool(1)));
afterAll(() => pool.close());

test('the questions are about the part that passes, and a run confirms each key', async () => {
  const broken = breakReference({ 'raw-api.ts': (text) => text.replace('< request.limit', '<= request.limit') });
  try {
    const tests = ['lab1/scan-bounds', 'read-by-timestamp', 'deletes-are-versions', 'newest-record', 'lab4a/open-iter'];
    const exam = await examOf(pool, broken.folder, { parts: ['lab1', 'lab4a'], test: tests }, 1);
    expect(exam).toMatchObject({ questions: [{ part: 'lab4a' }, { part: 'lab4a' }, { part: 'lab4a' }] });
    await expectConfirmed(pool, broken.folder, exam);
  } finally {
    broken.discard();
  }
}, 120_000);

test('stubs get no questions, and neither does an assumed part', async () => {
  const exam = await examOf(pool, join(PROJECT_ROOT, 'labs'), { parts: ['lab4a', 'lab4b'], assume: 'lab4a' }, 1);
  expect(exam).toMatchObject({ kind: 'none', cause: 'no passing part' });
});
