/**
 * Gives the files in a folder of `class` today's shape, whichever version has written them. The conversion happens in
 * memory, and changes no points. A folder can have rows of several versions, because a run keeps earlier rows.
 */
import { Course } from '#grader/catalogue/course';
import { findTest } from '#grader/catalogue/suites';
import { IN_ANY_TEST } from '#grader/run/safety-names';
import { isCourseRule } from '#grader/run/unsafe';
import type { Student } from '#teach/class/downloads/student';
import type { ClassRecord, SavedClass } from '#teach/class/regrade/saved-class';
import type { ClassResults, SubmissionResult, SubmissionTest } from '#teach/class/results';

import type { StoredResults } from './class-shapes';

/** Version 0.1.0 recorded neither its version nor the files that belong to no submission. */
export function convertResults(stored: StoredResults): ClassResults {
  const { version = '0.1.0', account = [] } = stored;
  const submissions = stored.submissions.map((row) => ({ ...row, tests: row.tests.map(withUnsafe) }));
  return { ...stored, version, account, submissions };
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
  const hasName = IN_ANY_TEST.has(failure.rule) || (UNSAFE_IN_SIMULATIONS.has(failure.rule) && isOurSimulation(id));
  return { ...test, failure: { ...failure, unsafe: hasName && !isCourseRule(failure.cause) } };
}

function isOurSimulation(testId: string): boolean {
  const test = findTest(testId, new Course());
  return test?.kind === 'simulated' && test.method !== 'scripted';
}

/**
 * Joins the results with their record. Versions up to 0.2.0 wrote no record. Versions 0.3.0 to 0.5.0 recorded no
 * version of a row, and only a hash of its rules. So their rules are known only if they had no course file.
 */
export function convertRecord(results: ClassResults, record: ClassRecord | undefined): SavedClass {
  const records = new Map(Object.entries(record?.rows ?? {}));
  const handedIn = results.submissions.filter(({ state }) => state !== 'missing');
  // `class.json` has the version of the last run. It is that of each row only if one TypeKV has graded all of them.
  const isOfOneTypekv = new Set([...records.values()].map(({ typekv }) => typekv)).size <= 1;
  const version = isOfOneTypekv ? results.version : undefined;
  const rules = results.possibleScore === undefined ? {} : undefined;
  return {
    results,
    removed: record?.removed ?? [],
    options: record?.options ?? (handedIn.length < results.submissions.length ? ['--roster'] : []),
    ownTests: {
      ownTestsHash: results.assignment?.ownTestsHash,
      ownSourcesHash: record?.ownSourcesHash,
      // Version 0.4.0 made other stubs of an own lab, and did not record the hash of their sources.
      mayHaveOtherStubs: results.version === '0.4.0',
    },
    rows: handedIn.map((result) => {
      const row = records.get(result.key) ?? { student: studentOf(result) };
      return row.rules === undefined ? { ...row, rules, version, result } : { ...row, result };
    }),
  };
}

function studentOf(row: SubmissionResult): Student {
  const { name, id, email, login, platform, members, source, repository } = withPlatformId(row);
  const items =
    repository === undefined
      ? []
      : [{ kind: 'repository' as const, address: repository.address, isFromStudent: false, source }];
  return { name, id, email, login, platform, members, notes: [], attempts: [{ items, source }] };
}

/** Matches the student's id in a file name of Canvas or Moodle. */
const ID_IN_SOURCE = /_(\d+)_(?:\d+_|assignsubmission_)/;

/**
 * The rows of version 0.1.0 have no account and no id, but their source often contains the id. It is only a guess, so
 * use it to find the same student in another run, but not to decide who gets a grade.
 */
export function withPlatformId(row: SubmissionResult): SubmissionResult {
  return row.account === undefined ? { ...row, id: row.id ?? ID_IN_SOURCE.exec(row.source)?.[1] } : row;
}
