/**
 * Runs the rounds of `next --watch` for the task of one test, on the solution in `reference/` of the current folder.
 * Each message of the parent counts as a save. The answer is the failure that the round shows, or `null`.
 */
import { CourseWalk } from '#cli/next/course-walk';
import { tasksOfCourse } from '#cli/next/tasks';
import { type Failing, WatchRound } from '#cli/next/watch-round';
import { EDITION } from '#grader/catalogue/course';
import { partOf } from '#grader/run/gates';
import { select } from '#grader/run/plan/plan';
import { findSolution } from '#grader/run/plan/solution';
import { WarmPool } from '#grader/run/warm-pool';

const testId = process.argv[2]!;
const pool = new WarmPool(Number(process.argv[3]));
const { parts, tests, assumed } = select({ parts: [partOf(testId)] }, EDITION);
const task = tasksOfCourse(parts, tests, EDITION).find((each) => each.tests.some(({ test }) => test.id === testId))!;
const solution = findSolution('./reference', EDITION);
const watched = { course: EDITION, solution, assumed, parts, tests: task.tests, courseFile: undefined };
const walk = new CourseWalk([task]);
const ignore = (): void => undefined;
let round = new AbortController();

process.on('message', (save: number) => {
  round.abort();
  round = new AbortController();
  const show = (failing: Failing | undefined): void => {
    const shown = failing && { ...failing.test, cpuSeconds: 0, explanation: failing.explanation };
    process.send!({ save, shown: shown ?? null });
  };
  const listener = {
    running: ignore,
    finished: ignore,
    preview: ignore,
    add: ignore,
    checked: ignore,
    spinning: ignore,
    show,
  };
  const { signal } = round;
  new WatchRound(watched, pool.nextRound(), listener, signal).run(walk).catch((error: unknown) => {
    if (!signal.aborted) throw error;
  });
});
process.on('disconnect', () => {
  round.abort();
  pool.close();
});
