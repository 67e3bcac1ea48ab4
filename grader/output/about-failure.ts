import { whatToRead } from '#harness/report/what-to-read';
import type { CauseKind } from '#harness/verdict/cause';
import type { TestFailure, TestResult } from '#grader/run/results';

/** The headline of a test's failure, and where to read about it. */
export interface AboutFailure {
  readonly title: string;
  /** The page that explains the failure; `undefined` if the message is enough. */
  readonly read: string | undefined;
}

/** Titles for runs that did not terminate. */
const ENDLESS = new Map<CauseKind, string>([
  ['endless loop', 'The code runs in an endless loop'],
  ['endless messages', 'Messages cause new messages without end'],
  ['endless run', 'The run does not end'],
]);

/**
 * Chooses the headline of a failure. It is usually the test's property, unless the code is missing or does not
 * terminate.
 */
export function aboutFailure({ name, failure }: TestResult): AboutFailure {
  const { cause, docs } = failure!;
  const endless = cause && ENDLESS.get(cause.kind);
  if (endless !== undefined) return { title: endless, read: docs };
  if (cause?.kind === 'missing export') return { title: `The solution does not export ${cause.name}`, read: undefined };
  return { title: name, read: whatToRead(failure!) };
}

export function isEndless({ cause }: Pick<TestFailure, 'cause'>): boolean {
  return cause !== undefined && ENDLESS.has(cause.kind);
}
