import type { Course } from '#grader/catalogue/course';
import { printFrame } from '#harness/trace/stack-frame';
import type { Diagnosis } from '#harness/verdict/cause';

import type { FailureKind } from './basic-first';
import { inOrderOfWork } from './order-of-work';

export interface FailureOfTest extends FailureKind, Diagnosis {
  readonly message: string;
  /** See `FailedClause.text`. */
  readonly clause?: string | undefined;
}

/**
 * Groups failures by their reason. Two failures have the same reason if they break the same clause, or if they happened
 * at the same place in the solution, and their messages differ only in values such as a node, an entry or a key. Groups
 * and their members are sorted by `inOrderOfWork`, so the first failure of the first group is the one to fix first.
 */
export function groupByReason<Failed>(
  failed: readonly Failed[],
  failureOf: (failed: Failed) => FailureOfTest,
  course: Course,
): Failed[][] {
  const groups = new Map<string, Failed[]>();
  for (const each of inOrderOfWork(failed, failureOf, course)) {
    const key = reasonOf(failureOf(each));
    groups.set(key, [...(groups.get(key) ?? []), each]);
  }
  return [...groups.values()];
}

/** Returns the grouping key that failures with the same reason share. */
export function reasonOf(failure: Omit<FailureOfTest, 'testId' | 'verdict'>): string {
  const { property, message, clause, cause, stack = [] } = failure;
  if (clause !== undefined) return clause;
  const [frame] = stack;
  const place = frame === undefined ? '' : printFrame(frame);
  // One mistake of these kinds shows in many ways, so its reason does not depend on the message.
  switch (cause?.kind) {
    case 'early answer':
    case 'missing await':
      return `${cause.kind}\n${place}`;
    case 'open reader':
    case 'open iterator':
      return `${cause.kind}\n${property}`;
    case 'endless loop':
      // If the loop is not known, only the function counts, because the line is arbitrary.
      return `${cause.kind}\n${cause.name ?? `${frame?.name} ${frame?.file}`}`;
    case 'missing export':
    case 'misspelled name':
    case 'unexpected error':
    case 'malformed response':
      return `${cause.kind}\n${cause.name}`;
    default:
      return `${property}\n${withoutValues(message.split('\n', 1)[0]!)}\n${place}`;
  }
}

function withoutValues(text: string): string {
  return text.replace(/"[^"]*"/g, '"…"').replace(/\d+/g, '#');
}
