/** Runs correct solutions with the contracts, which must neither fire, nor throw, nor change a run. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { testsOf } from '#grader/catalogue/suites';
import { CheckedSolution } from '#grader/diagnosis/contracts/checked-solution';
import { foldersUpTo } from '#grader/run/plan/folders-up-to';
import { newLoader } from '#grader/worker/run-task';
import type { PartFolders } from '#grader/worker/task';
import { runScenario } from '#harness/scenario/run-scenario';
import { PART_FOLDERS, type Part } from '#kit/parts';

export function foldersIn(solution: string): PartFolders {
  const folders = PART_FOLDERS.map((folder) => [folder, join(solution, folder)] as const);
  return Object.fromEntries(folders.filter(([, path]) => existsSync(path)));
}

export interface AlarmOptions {
  readonly methods: readonly SimulatedTest['method'][];
  /** Whether to run only the start of each test, with its first seed. Default: false. */
  readonly isQuick?: boolean;
  /** Whether to repeat each run without contracts, and compare the hashes. Default: false. */
  readonly comparesHashes?: boolean;
}

/**
 * One line for each run in which something has gone wrong. Give each part a test of its own: all parts together need
 * so much CPU time that the test would count as hanging. Throws if no run has reached the code of the part.
 */
export async function alarmsOf(part: Part, all: PartFolders, options: AlarmOptions): Promise<readonly string[]> {
  const { methods, comparesHashes = false, isQuick = false } = options;
  const maxEvents = isQuick ? 200 : Infinity;
  const alarms: string[] = [];
  let hasReachedPart = false;
  const folders = foldersUpTo(part.name, all, EDITION);
  const [checked, code] = [
    new CheckedSolution(folders, (compile) => newLoader(folders, EDITION, compile)),
    newLoader(folders, EDITION),
  ];
  for (const test of testsOf(part, EDITION)) {
    if (test.kind !== 'simulated' || !methods.includes(test.method)) continue;
    // The first seed has the default settings.
    const hasOneSeed = isQuick || (test.settings === undefined && test.method !== 'simulation');
    for (const seed of hasOneSeed ? [1] : [1, 2]) {
      const { clues, errors, traceHash, used } = await checked.run(test, { seed, maxEvents });
      hasReachedPart ||= used.includes(part.folder);
      const plain = comparesHashes ? await runScenario(test, { seed, code, keepEvents: false }) : { traceHash };
      const problem = clues[0]?.claim ?? errors[0] ?? (plain.traceHash === traceHash ? undefined : 'another hash');
      if (problem !== undefined) alarms.push(`${test.id}, seed ${seed}: ${String(problem as Error | string)}`);
    }
  }
  if (!hasReachedPart) throw new Error(`No run with ${JSON.stringify(options)} has reached the code of ${part.name}.`);
  return alarms;
}
