/** `lab check`: runs the steps for each lab, and prints each result as soon as it is known. */
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';

import { print } from '#cli/print';
import { showProgress } from '#cli/progress/progress';
import { Course } from '#grader/catalogue/course';
import { mistakeIn } from '#grader/catalogue/course-part';
import type { OwnLabSource } from '#grader/catalogue/own-labs';
import { defaultPoolSize, makePool } from '#grader/run/make-pool';
import { UsageError } from '#grader/usage-error';
import { removeFolder } from '#server/system/files';
import type { Assignment } from '#teach/course/course';
import { readCourse } from '#teach/course/read-course';
import { suggest } from '#teach/course/setting';
import { solutionsOf } from '#teach/labs/lab-projects';
import { courseToTry, partsOfFile } from '#teach/own-tests/own-tests';

import { SolutionCompiler } from './compiler';
import { checkFaultEffects } from './fault-effects';
import { checkFolder } from './folder';
import { LabRunner, outputFolder } from './lab-runner';
import { neededLabs } from './needs';
import { type Section, printSection } from './report';
import { checkSharing, checkShrinking, checkSolution } from './solution-runs';
import { checkChanges } from './unnoticed';
import { checkMutants, checkStubs, writeStubs } from './wrong-solutions';

export interface CheckFlags {
  readonly course: string;
  readonly seeds?: number;
  readonly workers?: number;
  /** Whether to try the mechanical changes. */
  readonly changes: boolean;
}

const START_ONE = 'To start a lab, run: npx typekv lab new NAME';

/**
 * @param names the labs; all of the course file if it is empty
 * @returns whether no step has failed
 * @throws UsageError if the course file is wrong, or after the checks if a lab cannot be loaded
 */
export async function checkLabs(names: readonly string[], flags: CheckFlags): Promise<boolean> {
  const { course } = flags;
  if (!existsSync(course)) throw new UsageError(`There is no file ${course}. Name yours with --course. ${START_ONE}`);
  const assignments = readCourse(course);
  const all = assignments[0]!.labs ?? [];
  const labs = chooseLabs(all, names, course);
  const declared = new Course({ sources: all });
  const loaded = loadTests(course);
  const failed: string[] = [];
  const unloaded = new Set<string>();
  for (const lab of labs) {
    print(`${lab.name}: ${lab.title}`);
    showProgress(`Checking the files of ${lab.name}`);
    removeFolder(outputFolder(lab));
    const listed = listedFor(lab, assignments);
    const mistake = loaded instanceof UsageError ? loaded.message : mistakeIn([loaded.part(lab.name)!]);
    if (loaded instanceof Course && mistake === undefined) {
      const part = loaded.part(lab.name)!;
      const stubs = writeStubs(lab, part);
      const sections = checkFolder(lab, { course, part, listed, stubs, tested: loaded });
      if (!(await report(sections, runLab(lab, loaded, stubs, flags, sections.some(isFailed))))) failed.push(lab.name);
    } else {
      const part = declared.part(lab.name)!;
      // The compiler can still find other mistakes, unless files are missing.
      if (mistakeIn([part]) === undefined)
        checkFolder(lab, { course, part, listed, stubs: undefined, tested: undefined })
          .filter(isFailed)
          .forEach(printSection);
      printSection({ status: 'FAILED', summary: 'The lab cannot be loaded. The reason is at the end.' });
      unloaded.add(mistake!);
      failed.push(lab.name);
    }
    print('');
  }
  print(failed.length === 0 ? 'All checks have passed.' : `Correct what has failed in ${failed.join(', ')}.`);
  if (unloaded.size > 0) throw new UsageError([...unloaded].join('\n'));
  return failed.length === 0;
}

/** The existing files that assignments list as tests of this lab. */
function listedFor({ name }: OwnLabSource, assignments: readonly Assignment[]): readonly string[] {
  const files = assignments.flatMap(({ tests }) => tests.map(({ file }) => file));
  return files.filter((file) => existsSync(file) && partsOfFile(assignments, file).includes(name));
}

function chooseLabs(all: readonly OwnLabSource[], names: readonly string[], course: string): readonly OwnLabSource[] {
  if (all.length === 0) throw new UsageError(`${course} names no labs. ${START_ONE}`);
  const known = all.map(({ name }) => name);
  // A shell completes the name of a folder with a slash.
  const wanted = names.map((name) => name.replace(/[/\\]$/, ''));
  const unknown = wanted.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new UsageError(`${course} has no lab '${unknown}' under the key labs. ${suggest(unknown, known)}`);
  return all.filter(({ name }) => names.length === 0 || wanted.includes(name));
}

/** Returns the error instead of throwing it, because the compiler can still find other mistakes. */
function loadTests(course: string): Course | UsageError {
  try {
    return courseToTry(course);
  } catch (error) {
    if (error instanceof UsageError) return error;
    throw error;
  }
}

async function report(ofFolder: readonly Section[], ofRuns: AsyncIterable<Section>): Promise<boolean> {
  ofFolder.forEach(printSection);
  let hasFailed = ofFolder.some(isFailed);
  for await (const section of ofRuns) {
    printSection(section);
    hasFailed ||= isFailed(section);
  }
  return !hasFailed;
}

/** @param hasMistakes whether the folder has any. Then the slow steps wait for the next check */
async function* runLab(
  lab: OwnLabSource,
  course: Course,
  stubs: string,
  flags: CheckFlags,
  hasMistakes: boolean,
): AsyncGenerator<Section> {
  const { workers = defaultPoolSize(availableParallelism(), process.constrainedMemory()) } = flags;
  const pool = makePool(workers);
  try {
    const runner = new LabRunner(lab, course, pool, workers);
    const ofSolution = await checkSolution(runner, flags.seeds);
    yield* ofSolution;
    yield await checkStubs(runner, stubs);
    if (hasMistakes || ofSolution.some(isFailed)) {
      yield { status: 'advice', summary: 'Shrunk runs, mutants and changes are tried once the steps above pass.' };
      return;
    }
    yield await checkSharing(runner, flags.seeds);
    yield await checkShrinking(runner, flags.seeds);
    yield* await checkFaultEffects(runner);
    const compiler = new SolutionCompiler(lab, solutionsOf(neededLabs(course.part(lab.name)!)));
    yield* await checkMutants(runner, compiler);
    if (flags.changes) yield* await checkChanges(runner, compiler);
  } finally {
    pool.close();
  }
}

function isFailed({ status }: Section): boolean {
  return status === 'FAILED';
}
