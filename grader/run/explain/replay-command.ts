import { platform } from 'node:os';

import type { Course } from '#grader/catalogue/course';
import { optionsToFind } from '#grader/catalogue/extra-tests';
import type { Solution } from '#grader/run/plan/solution';
import { shellCommand } from '#grader/shell-command';

/** Identifies the code that was graded. Every replay command includes this information. */
export interface GradedCode {
  readonly course: Course;
  readonly solution: Solution;
  /** Names of the parts that were taken from the reference. */
  readonly assumed: ReadonlySet<string>;
  /** Where the reader of the output has TypeKV. Default: the folder of the TypeKV that is running. */
  readonly typekvFolder?: string;
}

/** The run that a command repeats. */
export type ReplayedRun =
  | { readonly kind: 'seed'; readonly testId: string; readonly seed: number }
  /** A test on real sockets. */
  | { readonly kind: 'test'; readonly testId: string }
  /** The path of a file that was written with a report. */
  | { readonly kind: 'file'; readonly testId: string; readonly file: string };

/**
 * A command that repeats a run. One line, for a shell in the same folder. Empty if the reader does not have the test.
 */
export function replayCommand(run: ReplayedRun, code: GradedCode, system: NodeJS.Platform = platform()): string {
  return commandForRun('grade', run, code, system);
}

/** A command that opens a run in the debugger. Empty if the reader does not have the test. */
export function debugCommand(run: ReplayedRun, code: GradedCode): string {
  return commandForRun('debug', run, code, platform());
}

function commandForRun(name: 'grade' | 'debug', run: ReplayedRun, code: GradedCode, system: NodeJS.Platform): string {
  const options = optionsToFind(run.testId, code.course);
  return options === undefined ? '' : commandFor([name, ...wordsFor(run), ...options], code, system);
}

/**
 * The command that shows the next hint for a test.
 * @param more `false` for the first hint of the page, which `--more` skips
 */
export function hintCommand(testId: string, code: GradedCode, { more = true } = {}): string {
  const options = [...(more ? ['--more'] : []), ...(optionsToFind(testId, code.course) ?? [])];
  return commandFor(['next', ...wordsFor({ kind: 'test', testId }), ...options], code);
}

/** A command for a whole part, with the same code and the same course file. */
export function commandForPart(command: 'grade' | 'next', part: string, code: GradedCode): string {
  return commandFor([command, part, ...code.course.commandOptions], code);
}

/** A command of TypeKV, with the options that select the same code. */
export function commandFor(
  command: readonly string[],
  { course, solution, assumed }: GradedCode,
  system: NodeJS.Platform = platform(),
): string {
  const words = ['npx', 'typekv', ...command];
  if (solution.name !== 'labs') words.push('--solution', solution.name);
  if (assumed.size > 0) words.push('--assume', shortNames(assumed, course).join(','));
  return shellCommand(words, system);
}

/** Shortens a list of parts: if it has all parts of a lab or folder, that name replaces them. */
function shortNames(parts: ReadonlySet<string>, course: Course): string[] {
  const isComplete = (group: string): boolean => course.partsNamed(group)!.every(({ name }) => parts.has(name));
  const names = course.parts
    .filter(({ name }) => parts.has(name))
    .map(({ lab, folder, name }) => [lab, folder].find(isComplete) ?? name);
  return [...new Set(names)];
}

function wordsFor(run: ReplayedRun): string[] {
  const [part, name] = run.testId.split('/') as [string, string];
  switch (run.kind) {
    case 'seed':
      return [part, '--test', name, '--seed', String(run.seed)];
    case 'test':
      return [part, '--test', name];
    case 'file':
      return [part, '--replay', run.file];
  }
}
