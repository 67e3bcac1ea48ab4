/** Short forms of the failures of a submission, for lists of students. */
import type { SubmissionFailure, SubmissionResult } from './results';

const CHARACTERS_MAX = 240;

export function firstLine(message: string): string {
  // A line that ends with a colon says nothing without the next one.
  const [line = ''] = message.replace(/:\n\s*/g, ': ').split('\n', 1);
  return line.length > CHARACTERS_MAX ? `${line.slice(0, CHARACTERS_MAX)}…` : line;
}

export function isLoadError({ rule }: SubmissionFailure): boolean {
  return rule === 'does not load';
}

/** Names the first error with which code does not load, such as a syntax error; `undefined` if there is none. */
export function aboutLoadError({ tests }: SubmissionResult): string | undefined {
  const error = tests.flatMap(({ failure }) => failure ?? []).find(isLoadError);
  if (error?.cause?.kind === 'syntax error') return `The code does not load: ${error.cause.name} has a syntax error.`;
  return error && `The code does not load: ${firstLine(error.message)}`;
}
