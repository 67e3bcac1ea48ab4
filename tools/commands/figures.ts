import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import type { Command } from 'commander';

import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError } from '#cli/print';
import { showCount } from '#cli/progress/progress';
import { CATALOGUE } from '#grader/catalogue/catalogue';
import { EDITION } from '#grader/catalogue/course';
import { REFERENCE_FIGURES } from '#grader/catalogue/reference-figures';
import { planWorkloads } from '#grader/costs/measure-costs';
import { asJson } from '#grader/output/write-results';
import { PROJECT_ROOT } from '#grader/root';
import { makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';
import { quantity } from '#kit/quantity';

const FILE = 'grader/catalogue/reference-figures.json';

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
  const workloads = planWorkloads(
    EDITION.parts.map(({ name }) => name),
    EDITION,
  ).map(({ test }) => test);
  const all = [...CATALOGUE, ...workloads].map(({ id }) => [
    id,
    measured.has(id) ? measured.get(id) : REFERENCE_FIGURES[id],
  ]);
  writeFileSync(join(PROJECT_ROOT, FILE), asJson(Object.fromEntries(all)));
  print(`Recorded the measurements of ${quantity([...measured.values()].filter(Boolean).length, 'test')} in ${FILE}.`);
  return EXIT.pass;
}
