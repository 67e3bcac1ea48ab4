import type { Course } from '#grader/catalogue/course';
import { printFrame } from '#harness/trace/stack-frame';
import type { Diagnosis } from '#harness/verdict/cause';

import type { FailureKind } from './basic-first';
import { inOrderOfWork } from './order-of-work';

export interface FailureOfTest extends FailureKind, Diagnosis {
  /** See `FailedClause.text`. */
  readonly clause?: string | undefined;
}

/**
 * Groups failures by their reason. Two failures have the same reason if they break the same clause, or if they violate
 * the same property at the same place in the solution. Groups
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
  const { property, clause, cause, stack = [] } = failure;
  if (clause !== undefined) return clause;
  const [frame] = stack;
  const place = frame === undefined ? '' : printFrame(frame);
  // One mistake of these kinds shows in many ways, so its reason may not depend on the property.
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
    case 'endless wait':
    case 'stub':
    case 'missing file':
    case 'missing export':
    case 'misspelled name':
    case 'unexpected error':
    case 'malformed response':
      return `${cause.kind}\n${cause.name}`;
    default:
      return `${property}\n${place}`;
  }
}
