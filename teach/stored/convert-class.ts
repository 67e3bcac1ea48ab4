/**
 * Gives `class.json` today's shape, whichever version has written it. The conversion happens in
 * memory, and changes no points. A folder can have rows of several versions, because a run keeps earlier rows.
 */
import { Course } from '#grader/catalogue/course';
import { findTest } from '#grader/catalogue/suites';
import { SAFETY_PROPERTIES } from '#grader/run/safety-names';
import { isCourseRule } from '#grader/run/unsafe';
import { treeFiles } from '#server/system/list-files';
import type { ClassResults, SubmissionOrigin, SubmissionTest } from '#teach/class/results';
import type { Assignment } from '#teach/course/course';

import type { StoredResults } from './class-shapes';

/** Version 0.1.0 recorded neither its version nor the files that belong to no submission. */
export function convertResults(stored: StoredResults): ClassResults {
  const { version = '0.1.0', account = [] } = stored;
  const submissions = stored.submissions.map((row) => ({ ...withDraft(row), tests: row.tests.map(withUnsafe) }));
  return { ...stored, version, account, submissions };
}

/** Versions up to 0.12.0 recorded a draft only in this note. */
function withDraft<Row extends SubmissionOrigin>(row: Row): Row {
  const isDraft = row.notes.includes('The worksheet shows this hand-in as a draft that was not submitted.');
  return isDraft ? { ...row, isDraft } : row;
}

const UNSAFE_IN_SIMULATIONS: ReadonlySet<string> = new Set([
  'applied state',
  'campaigns of members',
  'commit',
  'latches',
  'log matching',
  'log on disk',
  'one change at a time',
  'reads of locked keys',
  'removed peer',
  'write conflicts',
]);

/** Versions up to 0.6.0 did not record whether a violation is unsafe. They decided that by the name of its property. */
function withUnsafe(test: SubmissionTest): SubmissionTest {
  const { id, verdict, failure } = test;
  if (verdict !== 'violation' || failure === undefined || failure.unsafe !== undefined) return test;
  const hasName =
    SAFETY_PROPERTIES.has(failure.rule) || (UNSAFE_IN_SIMULATIONS.has(failure.rule) && isOurSimulation(id));
  return { ...test, failure: { ...failure, unsafe: hasName && !isCourseRule(failure.cause) } };
}

function isOurSimulation(testId: string): boolean {
  const test = findTest(testId, new Course());
  return test?.kind === 'simulated' && test.method !== 'scripted';
}

const WRITTEN_WITHOUT_LIST = /^(?:results\.json|labs\/.*\.ts|reports\/lab\w+-[\w-]+-\d+\.(?:html|txt|replay\.json))$/;

/** The first versions kept no list of the files that they wrote into the folder of a submission. */
export function unlistedFiles(home: string): readonly string[] {
  return treeFiles(home, '.').filter((name) => WRITTEN_WITHOUT_LIST.test(name));
}

/** Up to version 0.11.0, the last commit counted by default. Such rows keep that rule until they are graded again. */
export function withDefaultsOf({ choice }: SubmissionOrigin, assignment: Assignment): Assignment {
  const hasOldDefault = assignment.commit === 'best' && choice?.takesBestCommit === undefined;
  return hasOldDefault ? { ...assignment, commit: 'last' } : assignment;
}

/** Versions up to 0.10.0 withheld no score, so the instructor may have imported those of their rows long ago. */
export function predatesConfirmations(version = '0.1.0'): boolean {
  return /^0\.(?:\d|10)\./.test(version);
}
