import type { GradePool } from '#grader/run/make-pool';
import type { TestRun } from '#grader/run/test-run';
import type { PartFolders } from '#grader/worker/task';
import { passedStory } from '#harness/report/story/from-trace/passed-story';
import { visibleTexts } from '#kit/visible-text';

import type { PassedRun } from './interface';

/** A run with more events would keep the student waiting for the points. */
const EVENTS_MAX = 30_000;

/**
 * If all tests have passed, runs one of them again with its trace, to show the student what the code did. A simulation
 * with faults has more to show than a scripted test.
 */
export async function samplePassedRun(
  pool: GradePool,
  folders: PartFolders,
  runs: readonly TestRun[],
): Promise<PassedRun | undefined> {
  if (runs.some((run) => run.verdict() !== 'pass')) return undefined;
  const [best] = runs
    .filter((run) => (run.runOf(1)?.events ?? Infinity) <= EVENTS_MAX)
    .flatMap(({ test }) => (test.kind === 'simulated' && test.method !== 'exploration' ? [test] : []))
    .sort(
      (left, right) =>
        Number(right.method === 'simulation') - Number(left.method === 'simulation') || right.points - left.points,
    );
  if (best === undefined) return undefined;
  const end = await pool.submit({ kind: 'explain', testId: best.id, folders, seed: 1, maxEvents: 0, compares: true })
    .end;
  const story = end?.kind === 'done' && end.result.kind === 'explain' ? passedStory(end.result.original) : undefined;
  return story && { title: best.title, story: visibleTexts(story) };
}
