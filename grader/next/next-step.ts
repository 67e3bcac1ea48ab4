import type { Course } from '#grader/catalogue/course';
import type { FailedClause, TestFailure, TestResult } from '#grader/run/results';
import type { Diagnosis } from '#harness/verdict/cause';

import { commentHints, printCommentHint } from './comment-hints';
import { topicsOf } from './failure-topics';
import { type StubPlace, findStub } from './find-stub';
import { functionHints, ownFunctionHints } from './function-hints';
import type { CommentHint } from './hint-tag';
import { withoutAlgorithms } from './outline';
import { type PageSection, findSection } from './page-section';
import { findOwnTask, findTask } from './task-section';

/** The fields of a test's result by which its hints are selected. */
export interface FailedResult extends Pick<TestResult, 'id' | 'verdict'> {
  readonly failure?: (Pick<TestFailure, 'docs' | 'rule' | 'clause' | 'earlierTest'> & Diagnosis) | undefined;
}

/** The help that `typekv next` shows for a failing test. */
export interface NextStep {
  /** Page and heading: `docs/lab1.md#requests` */
  readonly docs: string;
  /** `undefined` if the page has no such heading. */
  readonly section: PageSection | undefined;
  /** The stub that the test called. */
  readonly stub: StubPlace | undefined;
  /**
   * The hints, from a guiding question to the algorithm in words, and then those of the doc comments. An unwritten
   * function has not failed yet, so its hints only lead to its comment and its task. In an own lab, they are those
   * that the author wrote for it.
   */
  readonly hints: readonly string[];
}

/**
 * @param folders the solution's folders for the test's part
 * @param allOfComments the hints in the doc comments of the test's part
 */
export function nextStep(
  { id, verdict, failure }: FailedResult,
  folders: readonly string[],
  course: Course,
  allOfComments: readonly CommentHint[] = [],
): NextStep {
  const { docs, cause, stack } = failure!;
  const [page = '', anchor = ''] = docs.split('#');
  const text = course.hasAlgorithmHints ? course.readPage(page) : withoutAlgorithms(course.readPage(page));
  const ofComments = course.hasAlgorithmHints ? allOfComments : [];
  const stub = findStub(cause, folders);
  const isOwnLab = course.partOfPage(page)?.isOwnLab === true;
  const isUnwritten = cause?.kind === 'missing export' || (isOwnLab && cause?.kind === 'stub');
  const missing = stub?.name ?? (isUnwritten ? cause.name : undefined);
  if (missing === undefined) {
    const section = findSection(text, anchor, { topics: topicsOf(failure!), isCrash: verdict === 'crash', isOwnLab });
    const { clause, earlierTest } = failure!;
    if (clause !== undefined)
      return { docs, stub, ...aboutClause(clause, course.suiteOfTest(id)?.folder, section, ofComments) };
    if (earlierTest !== undefined) return { docs, section: withoutHints(section), stub, hints: [] };
    const hints = [...(section?.hints ?? []), ...commentHints(ofComments, text, { id, anchor, stack }, course)];
    return { docs, section, stub, hints };
  }
  const task = (isOwnLab ? findOwnTask : findTask)(text, missing);
  const section = task ?? withoutHints(findSection(text, anchor));
  const hints = isOwnLab
    ? ownFunctionHints({ name: missing, stub }, task, ofComments)
    : functionHints({ name: missing, stub }, task, page);
  return { docs: `${page}#${section?.anchor ?? anchor}`, section, stub, hints };
}

/** The question of a broken clause takes the place of the page's. The hints about its function follow. */
function aboutClause(
  clause: FailedClause,
  folder: string | undefined,
  section: PageSection | undefined,
  ofComments: readonly CommentHint[],
): Pick<NextStep, 'section' | 'hints'> {
  const ofFile = ofComments.filter(({ file }) => clause.file.endsWith(`/${file}`));
  const own = ofFile.filter(({ name }) => name.split('.').at(-1) === clause.function);
  // The function may belong to an earlier part, about which this page says nothing.
  const isOfPart = clause.file.split('/').at(-2) === folder;
  const ofPage = isOfPart ? (section?.hints ?? []).filter((hint) => hint !== section!.hint) : [];
  return {
    section: section && { ...section, hint: clause.hint },
    hints: [clause.hint, ...ofPage, ...own.map(printCommentHint)],
  };
}

/** Removes the hints from a section: they are for a student whose own attempt has failed. */
function withoutHints(section: PageSection | undefined): PageSection | undefined {
  return section && { ...section, hint: undefined, hints: [] };
}
