import { readFileSync, readdirSync } from 'node:fs';
import { join, sep } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import type { Files } from '#grader/mutants/files';
import { readKnownKills } from '#grader/mutants/known-kills';
import { STRICT_VARIABLE } from '#grader/run/explain/omissions';
import type { GradePool } from '#grader/run/make-pool';
import { findSolution } from '#grader/run/plan/solution';
import { decodeText } from '#kit/decode-text';
import { writeFiles } from '#server/system/files';

import type { ExplainOptions } from './explain-mutant';

export interface MeasureOptions {
  readonly pool: GradePool;
  /** Where the copies of the solution are written. The caller removes it. */
  readonly folder: string;
  /** The correct solution, as `--solution` names it. */
  readonly solution: string;
  /** Whether the mutants are those of the zoo, for which the killing tests are recorded. */
  readonly isZoo: boolean;
}

/** The number of mutants that are measured concurrently. Each has at most two tasks in the pool. */
const MUTANTS_IN_FLIGHT_MAX = 4;

/** Measures the explanations of each mutant or draft. The results come in the same order. */
export async function* measureExplanations<Mutated, Result>(
  mutants: Iterable<Mutated>,
  explain: (mutant: Mutated, options: ExplainOptions) => Promise<Result>,
  { pool, folder, solution: name, isZoo }: MeasureOptions,
): AsyncGenerator<Result> {
  // An error in an explanation must end the measurement, and not count as a failure without a mark.
  process.env[STRICT_VARIABLE] = '1';
  const files = readSources(findSolution(name, EDITION).folder);
  // Work on a copy, so that an edit during the run does not mix two versions.
  const solution = join(folder, 'solution');
  writeFiles(solution, files);
  const options = { pool, folder, solution, files, known: isZoo ? readKnownKills() : {} };
  const inFlight: Promise<Result>[] = [];
  for (const mutant of mutants) {
    inFlight.push(explain(mutant, options));
    if (inFlight.length >= MUTANTS_IN_FLIGHT_MAX) yield await inFlight.shift()!;
  }
  for (const result of inFlight) yield await result;
}

export function readSources(folder: string): Files {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.ts'));
  return new Map(paths.map((path) => [path.replaceAll(sep, '/'), decodeText(readFileSync(join(folder, path)))]));
}
