import { DEFAULT_LIMITS } from '#teach/class/jobs/grade-process';
import { LocalQueue } from '#teach/class/jobs/local-queue';
import { findSandbox } from '#teach/class/jobs/sandbox';

// `tests/cli/exam.nightly.test.ts` has jobs that find questions.
test('the sandbox has the files of TypeKV that the job of an exam loads', async () => {
  const queue = new LocalQueue(1, DEFAULT_LIMITS, findSandbox().sandbox);
  const options = { parts: ['lab1'], assumed: [], seeds: 1, seedBase: 1 };
  const end = await queue.run({ options, files: {}, exam: { seed: 1 } });
  expect(end).toMatchObject({ kind: 'examined', exam: { cause: 'no passing part' } });
});
