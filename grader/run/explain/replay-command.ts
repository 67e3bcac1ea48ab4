import { platform } from 'node:os';

import { PARTS, partsNamed } from '#kit/parts';

import type { Solution } from '#grader/run/plan/solution';

/** The sources of the code that was graded. Every command that repeats a run contains them. */
export interface GradedCode {
  readonly solution: Solution;
  /** Names of the parts that were taken from the reference. */
  readonly assumed: ReadonlySet<string>;
}

/** The run that a command repeats. */
export type ReplayedRun =
  | { readonly kind: 'seed'; readonly testId: string; readonly seed: number }
  /** A test on real sockets. */
  | { readonly kind: 'test'; readonly testId: string }
  /** The path of a file that was written with a report. */
  | { readonly kind: 'file'; readonly testId: string; readonly file: string };

/** A command that repeats a run. One line, for a shell in the same folder. */
export function replayCommand(
  run: ReplayedRun,
  { solution, assumed }: GradedCode,
  system: NodeJS.Platform = platform(),
): string {
  const words = ['npx', 'typekv', 'grade', ...wordsFor(run)];
  if (solution.name !== 'labs') words.push('--solution', solution.name);
  if (assumed.size > 0) words.push('--assume', shortNames(assumed).join(','));
  return words.map(system === 'win32' ? quoteForWindows : quote).join(' ');
}

/** A lab or a folder stands for its parts, if all of them are there. */
function shortNames(parts: ReadonlySet<string>): string[] {
  const isComplete = (group: string): boolean => partsNamed(group)!.every(({ name }) => parts.has(name));
  const names = PARTS.filter(({ name }) => parts.has(name)).map(
    ({ lab, folder, name }) => [lab, folder].find(isComplete) ?? name,
  );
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

/** Quotes a word for the shells of Windows. A name of a file contains no double quotes there. */
function quoteForWindows(word: string): string {
  return /^[\w./,=-]+$/.test(word) ? word : `"${word}"`;
}

/** Quotes a word for a shell. */
function quote(word: string): string {
  return /^[\w./,=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
