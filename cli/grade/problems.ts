/** What an editor needs from a grade: the parts of its open file, and the lines to underline. */
import { existsSync } from 'node:fs';
import { basename, relative, resolve, sep } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import type { Slip } from '#grader/diagnosis/javascript-slips/slip';
import { findStub } from '#grader/next/find-stub';
import { type Explanation, resultFacts } from '#grader/output/failure-facts';
import type { Solution } from '#grader/run/plan/solution';
import type { TestResult } from '#grader/run/results';
import { UsageError } from '#grader/usage-error';
import type { PartFolders } from '#grader/worker/task';
import { failureView } from '#harness/report/failure-view';
import type { HelpLevel } from '#harness/report/report-data';
import { showPath } from '#harness/workers/loader/show-path';
import { visibleText } from '#kit/visible-text';
import { realPath } from '#server/system/files';

/**
 * Returns the names of the parts in which students work on a file, such as lab2aa and lab2ab for `log.ts`.
 * A file that the student has added belongs to all parts of its folder.
 * @throws UsageError if the file is not in the folder of a part
 */
export function partsOfFile(file: string, solution: Solution, course: Course): readonly string[] {
  if (!existsSync(file)) throw new UsageError(`--part-of ${file}: there is no such file.`);
  const [folder] = relative(realPath(solution.folder), realPath(file)).split(sep);
  const inFolder = course.parts.filter((part) => part.folder === folder);
  const example = course.hasOnlyOwnLabs ? `one in labs/${course.usedFolders[0]}/` : 'labs/lab1/raw-api.ts';
  if (inFolder.length === 0)
    throw new UsageError(
      `--part-of: ${showPath(resolve(file))} is not in the folder of a part.\n` +
        `Open a file of the part that you want to grade, such as ${example}.`,
    );
  const owners = inFolder.filter(({ files = [], continues = [] }) => [...files, ...continues].includes(basename(file)));
  return (owners.length > 0 ? owners : inFolder).map(({ name }) => name);
}

export interface ProblemSources {
  readonly typeErrors: readonly string[];
  readonly slips?: readonly Slip[];
  readonly explanations: ReadonlyMap<string, Explanation>;
}

interface Problem {
  readonly file: string;
  readonly line: number;
  readonly severity: 'error' | 'warning';
  readonly message: string;
}

/**
 * Prints one line per problem, for the problem matchers of `.vscode/tasks.json`. Type errors keep the compiler's
 * format. Slips and the failure have the format `FILE:LINE: error: MESSAGE`.
 *
 * @param first the failure that is shown first
 */
export function printProblems(
  first: TestResult | undefined,
  folders: PartFolders,
  sources: ProblemSources,
  course: Course,
): string {
  // With the symptom first, a mark must not lead the student to the function.
  const slips = course.help === 'full' ? (sources.slips ?? []) : [];
  const problems: readonly Problem[] = [
    ...slips.map((slip) => ({ ...slip, severity: 'warning' as const })),
    ...(first === undefined ? [] : problemOf(first, sources.explanations.get(first.id), folders, course.help)),
  ];
  const lines = problems.map(
    ({ file, line, severity, message }) => `${showPath(resolve(file))}:${line}: ${severity}: ${message}`,
  );
  return [...sources.typeErrors, ...lines].map((line) => `${visibleText(line.replace(/\s*\n\s*/g, ' '))}\n`).join('');
}

/** Returns the place that a failure underlines, or nothing if no place is known. */
function problemOf(
  test: TestResult,
  explanation: Explanation | undefined,
  folders: PartFolders,
  help: HelpLevel,
): Problem[] {
  const { id, failure } = test;
  const stub = findStub(failure!.cause, Object.values(folders));
  if (stub !== undefined) return [{ ...stub, severity: 'error', message: `Write ${stub.name}: ${id} calls it.` }];
  const { symptom, clause, line, underlined } = failureView(resultFacts(test, help, explanation));
  if (underlined === undefined) return [];
  const { isGuess, ...place } = underlined;
  const sentences = [
    isGuess ? `A guess, which can be wrong: ${line!.claim}` : clause ? undefined : line?.claim,
    clause && `${clause.claim}.`,
  ].flatMap((sentence) => sentence?.replaceAll('`', '') ?? []);
  const fails = `${id} fails: ${symptom.message}`;
  return [{ ...place, severity: isGuess ? 'warning' : 'error', message: [...sentences, fails].join(' ') }];
}
