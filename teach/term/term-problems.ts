/** What the instructor must look at. The terminal, the page and the exit code all follow this one list. */
import { EXIT } from '#cli/exit-codes';
import { gradeOptionWords } from '#grader/run/plan/grade-options';
import { quantity } from '#kit/quantity';
import { nameWithId } from '#teach/class/describe';
import { groupsOf } from '#teach/class/downloads/findings';
import { gradeOf } from '#teach/class/personal-grades';
import { type Problem, type ProblemGroup, TO_CHECK } from '#teach/class/problems';

import {
  type CellRecord,
  type Reading,
  describeOptions,
  isGap,
  testedWork,
  trialFlags,
  trialWarning,
} from './cell-record';
import type { GradedFolder } from './read-folders';
import type { TermRow, TermTable } from './term-table';

const OTHER_VERSION = 'Their tests may differ from those of the others. Grade the whole assignment with one version.';

export function termProblems(table: TermTable, folders: readonly GradedFolder[]): ProblemGroup[] {
  const { rows, columns, courseProblems } = table;
  const unmatched = rows.flatMap((row) =>
    row.person.problem === undefined || row.isWithdrawn
      ? []
      : [{ subject: nameWithId(row), reason: row.person.problem }],
  );
  const unclaimed = folders
    .filter((folder) => columns.some(({ assignment }) => assignment === folder.assignment))
    .flatMap(({ path, results }) =>
      results.account
        .filter(({ use }) => use === 'ambiguous')
        .map((file) => ({ subject: `${path}: ${file.path}`, reason: file.reason })),
    );
  const unsettled = [
    { title: 'Not matched: give a --roster that says who they are', problems: unmatched },
    { title: 'Files without a student: find out whose they are', problems: unclaimed },
    { title: 'The course file: correct or complete it', problems: courseProblems },
    { title: 'No score: settle these', problems: reasonsIn(table, (cell) => (isGap(cell) ? cell.toDo : undefined)) },
    { title: 'Graded with different tests or seeds', problems: mixedGrades(table, testsAndSeeds, difference) },
  ].map((group) => ({ ...group, exitCode: EXIT.failed }));
  const early = reasonsIn(table, (cell) => (isGap(cell) ? undefined : cell.toDo));
  const mixed = mixedGrades(
    table,
    ({ grading }) => grading.typekv,
    () => OTHER_VERSION,
  );
  const doubtful = [
    { title: 'Provisional: the work was read before its last day', problems: early },
    { title: 'Graded with other options than the students have', problems: reasonsIn(table, otherOptions) },
    { title: 'Graded by different versions of TypeKV', problems: mixed },
    { title: 'Graded with own tests that may have changed', problems: reasonsIn(table, unknownTests) },
    { title: TO_CHECK, problems: [...reasonsIn(table, ({ toCheck }) => toCheck), ...sharedPoints(table)] },
  ].map((group) => ({ ...group, exitCode: EXIT.pass }));
  return [...unsettled, ...doubtful].filter(({ problems }) => problems.length > 0);
}

/** The students with the same reason in one assignment share an entry. */
function reasonsIn({ rows, columns }: TermTable, reasonOf: (cell: CellRecord) => string | undefined): Problem[] {
  return columns.flatMap(({ assignment }, i) => {
    const reasons = rows.map(({ cells }) => reasonOf(cells[i]!));
    return [...new Set(reasons)]
      .filter((reason) => reason !== undefined)
      .map((reason) => {
        const some = rows.filter((_, j) => reasons[j] === reason);
        const isAll = some.length > 1 && some.length === rows.filter(({ isWithdrawn }) => !isWithdrawn).length;
        return { subject: `${assignment.name}: ${isAll ? 'all students' : namesOf(some)}`, reason };
      });
  });
}

export function namesOf(rows: readonly TermRow[]): string {
  return rows.map(nameWithId).join('; ');
}

function otherOptions(cell: CellRecord): string | undefined {
  const warning = trialWarning(cell);
  if (warning === undefined) return undefined;
  return `${warning} If this was a trial, run class again without ${trialFlags(cell.reading!).join(' and ')}.`;
}

function unknownTests(cell: CellRecord): string | undefined {
  const folder = testedWork(cell)?.folder;
  if (folder?.hasUnknownTests !== true) return undefined;
  return `${folder.path} does not show whether your own tests or labs have changed. If they have, grade it again.`;
}

function testsAndSeeds({ grading }: Reading): string {
  return JSON.stringify([gradeOptionWords(grading.options), grading.tests]);
}

/** Lists the students of each assignment who were graded in another way than most of the class. */
function mixedGrades(
  { rows, columns }: TermTable,
  wayOf: (reading: Reading) => string,
  describe: (own: Reading, other: Reading) => string,
): Problem[] {
  return columns.flatMap(({ assignment }, i) => {
    const graded = rows.flatMap((row) => {
      const reading = testedWork(row.cells[i]!);
      return reading === undefined ? [] : [{ row, reading }];
    });
    const [most, ...others] = groupsOf(graded, ({ reading }) => wayOf(reading)).toSorted(
      (one, other) => other.length - one.length,
    );
    return others.map((some) => ({
      subject: `${assignment.name}: ${namesOf(some.map(({ row }) => row))}`,
      reason: describe(some[0].reading, most![0].reading),
    }));
  });
}

function difference(own: Reading, other: Reading): string {
  const wordsOn = ({ folder, grading }: Reading): string =>
    `${folder.path} was graded with ${quantity(folder.results.tests.length, 'test')} and ` +
    `${describeOptions(grading)}.`;
  const tests = own.grading.tests === other.grading.tests ? '' : ' Their tests or points differ.';
  return `${wordsOn(own)} ${wordsOn(other)}${tests} Grade one of them again, in the same way as the other.`;
}

/** Version 0.3.0 gave the points by hand for one member to the whole group. Its folders still show these scores. */
function sharedPoints(table: TermTable): Problem[] {
  return reasonsIn(table, ({ state, reading, byHand }) => {
    if (reading?.row.byHand === undefined || reading.owners.length === 1 || state === 'withdrawn') return undefined;
    if (byHand.length > 0) return undefined;
    return (
      `${reading.folder.path} shows points by hand for the group, but the course file gives none to this member. ` +
      'If they are meant for all members, add the same entry for each. Then run class again.'
    );
  });
}

/** Says who has left the roster, and which folders show scores that the course file no longer gives. */
export function termRemarks({ rows }: TermTable): string[] {
  const left = rows.filter(({ person }) => person.hasLeft === true);
  const paths = rows.flatMap((row) =>
    row.cells.flatMap((cell) => (isOutdated(cell, row) ? cell.reading!.folder.path : [])),
  );
  const folders = [...new Set(paths)].join(', ');
  return [
    ...(left.length === 0 ? [] : [`Withdrawn, because they are no longer on the roster: ${namesOf(left)}.`]),
    ...(paths.length === 0
      ? []
      : [`Older scores are still in ${folders}. To update the files there, run class again.`]),
  ];
}

function isOutdated({ reading, score, byHand }: CellRecord, person: TermRow): boolean {
  const row = reading?.row;
  if (row?.score === undefined || person.isWithdrawn) return false;
  const hasOtherReason = row.byHand !== undefined && row.byHand.reason !== byHand[0]?.reason;
  return hasOtherReason || gradeOf(person, row, row.score) !== score;
}
