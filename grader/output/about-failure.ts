import { whatToRead } from '#harness/report/what-to-read';
import type { TestFailure, TestResult } from '#grader/run/results';

/** The headline of a test's failure, and where to read about it. */
export interface AboutFailure {
  readonly title: string;
  /** The page that explains the failure; `undefined` if the message is enough. */
  readonly read: string | undefined;
}

/** Titles for runs that did not terminate, selected by a pattern in the failure message. */
const ENDLESS: readonly (readonly [RegExp, string])[] = [
  [/^No end after \d+ events\. The loop /, 'The code runs in an endless loop'],
  [/^No end after \d+ events\. Messages cause /, 'Messages cause new messages without end'],
  [/^No end after \d+ events\./, 'The run does not end'],
];

const NOT_EXPORTED = /(\w+) is not a function: the file from which it is imported does not export it/;

/**
 * Chooses the headline of a failure. It is usually the test's property, unless the code is missing or does not
 * terminate.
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

/** Extracts from a failure message the name of a function that is imported but not exported. */
export function missingExport(message: string): string | undefined {
  return NOT_EXPORTED.exec(message)?.[1];
}
