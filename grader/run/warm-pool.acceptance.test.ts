import { EDITION } from '#grader/catalogue/course';
import type { SeedsTask } from '#grader/worker/task';

import type { GradePool } from './make-pool';
import { select } from './plan/plan';
import { findSolution, foldersFor } from './plan/solution';
import { runTests } from './run-tests';
import { WarmPool } from './warm-pool';

const { parts, tests, assumed } = select({ parts: ['lab1'] }, EDITION);
const folders = foldersFor(findSolution('reference', EDITION), parts, assumed);
const TASK: SeedsTask = { kind: 'seeds', testId: 'lab1/delete', folders, firstSeed: 1, seeds: 1 };
const ABORTED = { name: 'AbortError' };

let warm: WarmPool;
beforeEach(() => (warm = new WarmPool(1)));
afterEach(() => warm.close());

test.each<[string, (round: GradePool) => unknown]>([
  ['its close', (round) => round.close()],
  ['the next round', () => warm.nextRound()],
  ['the close of the pool', () => warm.close()],
])('after %s, the unfinished and the later tasks of a round reject', async (_, endRound) => {
  const round = warm.nextRound();
  const startTasks = () => [round.submit(TASK).end, round.runApart(TASK), round.runFresh(TASK)];
  const unfinished = startTasks();
  endRound(round);
  const outcomes = await Promise.allSettled([...unfinished, ...startTasks()]);
  expect(outcomes).toMatchObject(Array(6).fill({ status: 'rejected', reason: ABORTED }));
});

test('the tests of an ended round get no result, and that round cannot end the next one', async () => {
  const finished = jest.fn();
  const ended = warm.nextRound();
  const running = runTests(ended, folders, tests, { course: EDITION, finished });
  // The first task starts in a microtask.
  await Promise.resolve();
  const next = warm.nextRound().submit(TASK);
  ended.close();
  await expect(running).rejects.toMatchObject(ABORTED);
  expect(await next.end).toMatchObject({ kind: 'done' });
  expect(finished).not.toHaveBeenCalled();
});
