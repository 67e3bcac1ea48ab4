import { join } from 'node:path';

import type { Command } from 'commander';

import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError } from '#cli/print';
import { showCount } from '#cli/progress/progress';
import { EDITION } from '#grader/catalogue/course';
import { PARTS_FOLDER } from '#grader/catalogue/public-files';
import { REFERENCE_FIGURES } from '#grader/catalogue/reference-figures';
import { suiteOf } from '#grader/catalogue/suites';
import { planWorkloads } from '#grader/costs/measure-costs';
import { asJson } from '#grader/output/write-results';
import { PROJECT_ROOT } from '#grader/root';
import { makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';
import type { FigureValues } from '#harness/scenario/run-scenario';
import { quantity } from '#kit/quantity';
import { removeIfExists, writeFiles } from '#server/system/files';

export function define(command: Command): Action {
  command.argument('<parts...>', 'the labs or parts whose measurements to record');
  return recordFigures;
}

async function recordFigures(names: readonly string[]): Promise<ExitCode> {
  const { parts, tests: graded } = select({ parts: names }, EDITION);
  // The graded tests of a part with workloads take no measurements, so they need not run.
  const tests = parts.flatMap(({ name }) => {
    const workloads = planWorkloads([name], EDITION);
    return workloads.length > 0 ? workloads : graded.filter(({ test }) => test.part === name);
  });
  const folders = foldersFor(findSolution('reference', EDITION), parts, new Set());
  const pool = makePool(undefined);
  let done = 0;
  const finished = (): void => showCount('Grading the reference', ++done, 'tests', tests.length);
  showCount('Grading the reference', done, 'tests', tests.length);
  const runs = await runTests(pool, folders, tests, { course: EDITION, confirm: false, finished }).finally(() =>
    pool.close(),
  );
  const failed = runs.filter((run) => run.verdict() !== 'pass').map(({ test }) => test.id);
  if (failed.length > 0) {
    printError(`Nothing was recorded, because the reference fails ${failed.join(', ')}. Correct that first.`);
    return EXIT.pointsLost;
  }
  const measured = new Map(runs.map((run) => [run.test.id, run.figures()]));
  const files = [...new Set(parts.map(({ folder }) => folder))].flatMap((folder) => writeFigures(folder, measured));
  const count = [...measured.values()].filter(Boolean).length;
  print([`Recorded the measurements of ${quantity(count, 'test')}.`, ...files].join('\n  '));
  return EXIT.pass;
}

/**
 * The tests of the folder that have not run keep their figures.
 * @returns the path of the file, unless the folder has no figures
 */
function writeFigures(folder: string, measured: ReadonlyMap<string, FigureValues | undefined>): readonly string[] {
  const file = `${PARTS_FOLDER}/${folder}/costs/figures.json`;
  const names = EDITION.suites.filter((part) => part.folder === folder).map(({ name }) => name);
  const tests = [...suiteOf(folder), ...planWorkloads(names, EDITION).map(({ test }) => test)];
  const figures = tests
    .map(({ id }) => [id, measured.has(id) ? measured.get(id) : REFERENCE_FIGURES[id]] as const)
    .filter(([, values]) => values !== undefined);
  if (figures.length === 0) {
    removeIfExists(join(PROJECT_ROOT, file));
    return [];
  }
  writeFiles(PROJECT_ROOT, new Map([[file, asJson(Object.fromEntries(figures))]]));
  return [file];
}
