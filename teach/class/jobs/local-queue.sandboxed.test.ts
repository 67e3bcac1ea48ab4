/** Goal: a queue survives the limits of its machine, or names them. Method: fake the process of a job. */
import { DEFAULT_LIMITS, GradeProcess } from './grade-process';
import type { FailedEnd, GradeJob, JobEnd } from './job';
import { LocalQueue } from './local-queue';

jest.mock('./grade-process');

const JOB: GradeJob = { options: { parts: ['lab1'], assumed: [], seeds: 1, seedBase: 1 }, files: {} };

function runJobs(start: () => Promise<FailedEnd>): Promise<JobEnd[]> {
  jest
    .mocked(GradeProcess)
    .mockReset()
    .mockImplementation(() => ({ end: start() }) as unknown as GradeProcess);
  const queue = new LocalQueue(3, DEFAULT_LIMITS, undefined);
  return Promise.all(Array.from({ length: 10 }, () => queue.run(JOB)));
}

test('all jobs run on a machine that has room for one at a time', async () => {
  let isBusy = false;
  const ends = await runJobs(async () => {
    if (isBusy) return { kind: 'failed', reason: 'no room', isOfMachine: true };
    isBusy = true;
    await new Promise(setImmediate);
    isBusy = false;
    return { kind: 'failed', reason: 'has run' };
  });
  for (const end of ends) expect(end).toMatchObject({ reason: 'has run' });
});

test.each([
  ['ENOSPC: no space left on device', 'write', 'free some space'],
  ['spawn ENOMEM', 'spawn', 'ulimit -v'],
])('after "%s", all jobs name the limit, and only a few are tried', async (message, syscall, advice) => {
  const ends = await runJobs(() => {
    throw Object.assign(new Error(message), { syscall });
  });
  for (const end of ends) expect(end).toMatchObject({ isOfMachine: true, reason: expect.stringContaining(advice) });
  expect(jest.mocked(GradeProcess).mock.calls.length).toBeLessThan(ends.length);
});
