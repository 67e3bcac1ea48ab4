/** Applies the oracle of traces to the failures of mutants. */
import { join } from 'node:path';

import { injectMutant, mutatedPartsOf, referenceFiles } from '#grader/mutants/inject-mutant';
import type { Mutant } from '#grader/mutants/mutants';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { impossibleEventsIn, unknownNodesIn } from '#harness/trace/testing/check-trace';
import { discardFiles, makeTemporaryFolder, writeFiles } from '#server/system/files';

import { mutantFolders } from './kill-mutant';

export interface CheckedTraces {
  /** What could not have happened, each after the id of its mutant. */
  readonly impossible: readonly string[];
  /** The mutants whose failure leaves no trace, such as an endless loop or a test on real sockets. */
  readonly withoutTrace: readonly string[];
}

/** One mistake in the recording can make thousands of events impossible. */
const LISTED_PER_MUTANT = 3;

/**
 * Runs the test and the seed that are recorded as killing each mutant. The oracle checks the whole trace, and the part
 * of it that a report shows.
 */
export async function checkTraces(mutants: readonly Mutant[]): Promise<CheckedTraces> {
  const [pool, folder] = [makePool(1), makeTemporaryFolder('typekv-traces-')];
  const impossible: string[] = [];
  const withoutTrace: string[] = [];
  try {
    writeFiles(folder, referenceFiles());
    for (const mutant of mutants) {
      const faults = await checkTrace(mutant, pool, folder);
      if (faults === undefined) withoutTrace.push(mutant.id);
      else impossible.push(...faults.slice(0, LISTED_PER_MUTANT).map((fault) => `${mutant.id}, ${fault}`));
    }
  } finally {
    pool.close();
    discardFiles(folder);
  }
  return { impossible, withoutTrace };
}

async function checkTrace(mutant: Mutant, pool: GradePool, folder: string): Promise<string[] | undefined> {
  const { test: testId, seed } = mutant.kill!;
  // A test on real sockets has no seed.
  if (seed === null) return undefined;
  const home = join(folder, mutant.part, mutant.name);
  const problem = injectMutant(mutant, home, mutatedPartsOf(mutant));
  if (problem !== undefined) return [problem];
  const folders = mutantFolders(mutant, home, join(folder, 'reference'));
  const task = { kind: 'explain', testId, folders, seed, maxEvents: 0, effort: 'brief', compares: true } as const;
  const end = await pool.submit(task).end;
  if (end?.kind === 'died') return undefined;
  if (end?.kind !== 'done' || end.result.kind !== 'explain') return [`the run has failed: ${JSON.stringify(end)}`];
  const { original, explained } = end.result;
  if (explained === undefined) return [`${testId} passes with seed ${seed}`];
  const shown = explained.part.events;
  const inReport = [...impossibleEventsIn(shown), ...unknownNodesIn(shown, original)];
  return [...impossibleEventsIn(original), ...inReport.map((fault) => `in the report, ${fault}`)];
}
