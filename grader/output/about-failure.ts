import { whatToRead } from '#harness/report/what-to-read';
import type { TestFailure, TestResult } from '#grader/run/results';

/** What the failure of a test is about. */
export interface AboutFailure {
  readonly title: string;
  /** The page that explains it; `undefined` if the message says everything. */
  readonly read: string | undefined;
}

/** The title of a run that did not end, by what its message says. */
const ENDLESS: readonly (readonly [RegExp, string])[] = [
  [/^No end after \d+ events\. The loop /, 'The code runs in an endless loop'],
  [/^No end after \d+ events\. Messages cause /, 'Messages cause new messages without end'],
  [/^No end after \d+ events\./, 'The run does not end'],
];

const NOT_EXPORTED = /(\w+) is not a function: the file from which it is imported does not export it/;

/**
 * Usually the property of the test. But code that does not end, or does not exist, says nothing about this property.
 */
export function aboutFailure({ name, failure }: TestResult): AboutFailure {
  const { message, docs } = failure!;
  const endless = endlessTitle(failure!);
  if (endless !== undefined) return { title: endless, read: docs };
  const missing = missingExport(message);
  if (missing !== undefined) return { title: `The solution does not export ${missing}`, read: undefined };
  return { title: name, read: whatToRead(failure!) };
}

export function isEndless(failure: Pick<TestFailure, 'rule' | 'message'>): boolean {
  return endlessTitle(failure) !== undefined;
}

function endlessTitle({ rule, message }: Pick<TestFailure, 'rule' | 'message'>): string | undefined {
  return rule === 'spinning'
    ? 'The code runs in an endless loop'
    : ENDLESS.find(([pattern]) => pattern.test(message))?.[1];
}

/** The name of a function that given code or another file imports, and that no file exports. */
export function missingExport(message: string): string | undefined {
  return NOT_EXPORTED.exec(message)?.[1];
}
