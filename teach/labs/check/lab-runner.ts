/** Runs the tests of one lab, and words their failures. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

import { showCount } from '#cli/progress/progress';
import type { Course } from '#grader/catalogue/course';
import { withEarlierParts } from '#grader/catalogue/course-part';
import type { GradedTest, SimulatedTest } from '#grader/catalogue/graded-test';
import type { OwnLabSource } from '#grader/catalogue/own-labs';
import { testsOf } from '#grader/catalogue/suites';
import { Trials } from '#grader/exam/trials';
import { type ReplayedRun, replayCommand } from '#grader/run/explain/replay-command';
import type { GradePool } from '#grader/run/make-pool';
import { runTests } from '#grader/run/run-tests';
import type { TestRun } from '#grader/run/test-run';
import type { PartFolders } from '#grader/worker/task';
import type { Failure } from '#harness/verdict/verdict';
import { shown } from '#teach/labs/lab-folder';

import type { Detail } from './report';

/** The limit of a trial of the unchanged solution, which only the limits of the simulation should end. */
export const NO_COST_LIMIT = Number.MAX_SAFE_INTEGER;

const MESSAGE_LINES_MAX = 4;

/** The folder with the files that the commands of the report need. Each check of the lab replaces it. */
export function outputFolder({ name }: OwnLabSource): string {
  return resolve('reports', 'lab-check', name);
}

/** Writes a file into the output folder, and returns its absolute path. */
export function writeOutput(lab: OwnLabSource, path: string, text: string): string {
  const file = join(outputFolder(lab), path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
  return file;
}

export class LabRunner {
  /** The public and the hidden tests. */
  readonly tests: readonly GradedTest[];
  readonly simulated: readonly SimulatedTest[];
  readonly folders: PartFolders;
  readonly trials: Trials;

  constructor(
    readonly lab: OwnLabSource,
    readonly course: Course,
    readonly pool: GradePool,
    private readonly workers: number,
  ) {
    const part = course.part(lab.name)!;
    this.tests = testsOf(part, course);
    this.simulated = this.tests.filter((test) => test.kind === 'simulated');
    this.folders = Object.fromEntries(withEarlierParts([part]).map(({ folder, reference }) => [folder, reference]));
    this.trials = new Trials(pool, this.folders, part, course);
  }

  /** Runs all tests on the code in `folder` as a grade does, but explains no failure. */
  grade(
    activity: string,
    folder: string,
    seedsOf = (test: SimulatedTest): number => test.seeds,
  ): Promise<readonly TestRun[]> {
    const planned = this.tests.map((test) => ({ test, firstSeed: 1, seeds: test.kind === 'real' ? 1 : seedsOf(test) }));
    const total = planned.reduce((sum, { seeds }) => sum + seeds, 0);
    const started = new Set<TestRun>();
    const progressed = (run: TestRun): void => {
      const done = [...started.add(run)].reduce((sum, { seedsDone }) => sum + seedsDone, 0);
      showCount(activity, done, 'runs', total);
    };
    return runTests(this.pool, { ...this.folders, [this.lab.name]: folder }, planned, {
      course: this.course,
      confirm: false,
      progressed,
    });
  }

  /** Works on one item per worker at a time, so that a worker seldom has to compile other code. */
  async map<Item, Result>(
    [activity, unit]: readonly [string, string],
    items: readonly Item[],
    work: (item: Item) => Promise<Result>,
  ): Promise<Result[]> {
    const results: Result[] = [];
    const waiting = items.entries();
    let done = 0;
    const lane = async (): Promise<void> => {
      for (const [i, item] of waiting) {
        showCount(activity, done, unit, items.length);
        results[i] = await work(item);
        done++;
      }
    };
    await Promise.all(Array.from({ length: this.workers }, lane));
    return results;
  }
}

/** @param solution the value of `--solution`. The folder of a mutant or of the stubs has only this lab */
export function commandToRepeat({ course, lab }: LabRunner, run: ReplayedRun, solution = 'reference'): string {
  const earlier = solution === 'reference' ? [] : course.part(lab.name)!.buildsOn();
  const assumed = new Set(earlier.map(({ name }) => name));
  return replayCommand(run, { course, solution: { name: solution, folder: solution }, assumed });
}

/** The command that shows the failure of a test. @param folder the part's folder, unless it is the lab's solution */
export function commandToShow(runner: LabRunner, { test, smallestFailure }: TestRun, folder?: string): string {
  const run: ReplayedRun =
    test.kind === 'real'
      ? { kind: 'test', testId: test.id }
      : { kind: 'seed', testId: test.id, seed: smallestFailure!.seed };
  return commandToRepeat(runner, run, folder && shown(dirname(folder)));
}

/** The beginning of a failure's message. */
export function quote({ message }: Failure): string[] {
  return message.split('\n').slice(0, MESSAGE_LINES_MAX);
}

/** @param folder see `commandToShow` */
export function describeFailure(runner: LabRunner, run: TestRun, folder?: string): Detail {
  const { seed, failure } = run.smallestFailure!;
  const text = `${run.test.id} fails on seed ${seed} (${failure.property}):`;
  return { text, quoted: quote(failure), command: commandToShow(runner, run, folder) };
}
