import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { guesser } from '#grader/diagnosis/fault-localization/guesser';
import { EditRefused, applyEdits } from '#grader/mutants/edits';
import type { Files } from '#grader/mutants/files';
import type { KnownKills } from '#grader/mutants/known-kills';
import type { Mutant } from '#grader/mutants/mutants';
import { reportData } from '#grader/output/report-data';
import type { GradePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { runTests } from '#grader/run/run-tests';
import type { TestRun } from '#grader/run/test-run';
import type { PartFolders } from '#grader/worker/task';
import { type FailureView, failureView } from '#harness/report/failure-view';
import type { FailureReport } from '#harness/report/report-data';
import type { Clue, Place, ShownClause } from '#harness/report/story/clue';
import { COURSE_PARTS, PARTS } from '#kit/parts';
import { writeFiles } from '#server/system/files';

import { PatchRefused, applyPatch } from '../git-patch';
import { type Half, type PatchMutant, halfWith, patchedPart } from './choose-mutants';
import { findFirstFailure } from './first-failure';
import { isReachedFrom, mutatedFunctions } from './mutated-functions';

/** What a student sees of the first failure of one mutant, in the format of `--json`. */
export interface Explanation {
  /** The mutant's id. */
  readonly id: string;
  /** The half to which it belongs. */
  readonly half: Half;
  /** The functions that it changes, such as `lab1/raw-api.ts rawPut`. */
  readonly mutatedFunctions: readonly string[];
  /** The test whose failure is printed first. `null` if no test fails. */
  readonly test: string | null;
  /** The seed of this failure. */
  readonly seed: number | null;
  /** The property that it violates. */
  readonly property: string | null;
  /** The number of steps of the story; `null` without a story. */
  readonly steps: number | null;
  /** The first place on the screen: a broken clause, or else the fact, or else the guess. `null` if there is none. */
  readonly first: JudgedClue | null;
  /** The hint that the failure shows; `null` if there is none. */
  readonly hint: string | null;
  /** The marked line of the story; `null` if there is none. */
  readonly fact: JudgedClue | null;
  /** The guessed line; `null` if there is none. */
  readonly guess: JudgedClue | null;
  /** CPU time of confirming and shrinking the failure. */
  readonly explainSeconds: number;
  /** CPU time of the guess, which runs at the same time in another process. */
  readonly guessSeconds: number;
  /** Why the mutant could not be measured. */
  readonly broken?: string;
}

export interface JudgedClue {
  /** What the failure says about the line. */
  readonly claim: string;
  /** The function that has the line, in the format of `mutatedFunctions`. */
  readonly function: string;
  /** The line's number. */
  readonly line: number;
  /** Whether the mutant has changed this function. */
  readonly isMutated: boolean;
  /** Also true for a broken clause if the mutant has changed a private helper of the function, in the same file. */
  readonly isRight: boolean;
  /** What the mark rests on: a broken `clause`, a `fact` of the run, or a `guess`. */
  readonly kind: 'clause' | 'fact' | 'guess';
}

export interface ExplainOptions {
  readonly pool: GradePool;
  /** The folder of the correct solution. */
  readonly solution: string;
  /** Its files, with paths such as `lab1/raw-api.ts`. */
  readonly files: Files;
  /** Where the mutated copies are written. The caller removes it. */
  readonly folder: string;
  readonly known: KnownKills;
}

/** Grades a mutant from its part to the end of lab4, or in its optional part, and judges the first failure. */
export async function explainMutant(mutant: Mutant | PatchMutant, options: ExplainOptions): Promise<Explanation> {
  const { pool, files, known } = options;
  const nothing = unexplained(mutant);
  const mutated = mutate(mutant, files);
  if (typeof mutated === 'string') return { ...nothing, broken: mutated };
  const functions = changedFunctions(files, mutated);
  const home = join(options.folder, 'mutants', mutant.id);
  const folders = writeSolution(home, mutated, options);
  const start = COURSE_PARTS.findIndex(({ folder }) => folder === mutant.part);
  const parts = start >= 0 ? COURSE_PARTS.slice(start) : PARTS.filter(({ folder }) => folder === mutant.part);
  const { tests } = select({ parts: parts.map(({ name }) => name) }, EDITION);
  const first = await findFirstFailure(pool, folders, tests, known[mutant.id]?.test);
  if (first === undefined) return { ...nothing, mutatedFunctions: functions };
  // The earlier parts pass, because they are unchanged or have no failure that comes first.
  const [run] = await runTests(pool, folders, [first.plan], { course: EDITION, guess: guesser(pool, EDITION) });
  const { seed, failure } = run!.smallestFailure ?? {};
  const report = reportOf(run!, home);
  const { clause, line, suspect } = report === undefined ? ({} as Partial<FailureView>) : failureView(report);
  return {
    ...nothing,
    mutatedFunctions: functions,
    test: first.testId,
    seed: seed ?? null,
    property: failure?.property ?? null,
    steps: report?.story.steps.length ?? null,
    first: judge(clause ?? line ?? (suspect && run!.guess), functions, mutated),
    hint: report?.hint?.text ?? null,
    fact: judge(line?.kind === 'fact' ? line : undefined, functions, mutated),
    guess: judge(run!.guess, functions, mutated),
    explainSeconds: run!.explainSeconds,
    guessSeconds: run!.guessSeconds,
    ...(failure?.verdict === 'unknown' && { broken: failure.message }),
  };
}

/** The functions that differ, such as `lab1/raw-api.ts rawPut`. */
export function changedFunctions(correct: Files, mutated: Files): string[] {
  return [...mutated].flatMap(([path, text]) => {
    const before = correct.get(path) ?? '';
    return text === before ? [] : mutatedFunctions(before, text).map((name) => `${path} ${name}`);
  });
}

/** Writes a solution into `home`. Unchanged parts keep their paths, so that a worker reuses their compiled code. */
export function writeSolution(home: string, mutated: Files, { files, solution }: ExplainOptions): PartFolders {
  const partOf = (path: string): string => path.split('/')[0]!;
  const changed = new Set([...mutated].flatMap(([path, text]) => (text === files.get(path) ? [] : partOf(path))));
  writeFiles(home, mutated);
  return Object.fromEntries(PARTS.map(({ folder }) => [folder, join(changed.has(folder) ? home : solution, folder)]));
}

/** @param folder has the graded solution */
export function reportOf(run: TestRun, folder: string): FailureReport | undefined {
  const code = { course: EDITION, solution: { name: 'labs', folder }, assumed: new Set<string>() };
  return run.explanation && reportData(run, run.explanation, undefined, code);
}

function unexplained(mutant: Mutant | PatchMutant): Explanation {
  return {
    id: mutant.id,
    half: halfWith(mutant),
    mutatedFunctions: [],
    test: null,
    seed: null,
    property: null,
    steps: null,
    first: null,
    hint: null,
    fact: null,
    guess: null,
    explainSeconds: 0,
    guessSeconds: 0,
  };
}

/** @returns all files of the mutated solution, or why the mutant does not apply */
export function mutate(mutant: Pick<Mutant, 'edits'> | PatchMutant, files: Files): Files | string {
  const prefix = 'patch' in mutant ? patchedPart(mutant.patch)!.prefix : 'reference/';
  const existing = new Map([...files].map(([path, text]) => [prefix + path, text]));
  try {
    const after = 'patch' in mutant ? applyPatch(mutant.patch, existing) : applyEdits(mutant.edits, existing);
    return new Map([...after].map(([path, text]) => [path.slice(prefix.length), text]));
  } catch (error) {
    if (error instanceof PatchRefused) return `The patch does not apply: ${error.message}`;
    if (error instanceof EditRefused) return error.message;
    throw error;
  }
}

/** Whether the function of a place, or one of its private helpers, is among these functions. */
export function reachesAny(place: Place, functions: readonly string[], files: Files): boolean {
  return functions.some((each) => {
    const [path, name] = each.split(' ') as [string, string];
    return `/${place.file}`.endsWith(`/${path}`) && isReachedFrom(files.get(path)!, place.function, name);
  });
}

function judge(clue: Clue | ShownClause | undefined, functions: readonly string[], files: Files): JudgedClue | null {
  if (clue === undefined) return null;
  const { file, line, function: name } = clue.place;
  const mutated = functions.find((each) => `/${file} ${name}`.endsWith(`/${each}`));
  const shown = mutated ?? `${file.split('/').slice(-2).join('/')} ${name}`;
  const isInHelper = reachesAny(clue.place, functions, files);
  const { kind, claim } = clue;
  const isMutated = mutated !== undefined;
  return { kind, claim, function: shown, line, isMutated, isRight: isMutated || (kind === 'clause' && isInHelper) };
}
