/** What the instructor must look at. The terminal, the page and the exit code all follow this one list. */
import { EXIT } from '#cli/exit-codes';
import { nameWithId } from '#teach/class/describe';
import { gradeOf } from '#teach/class/personal-grades';
import { CONFLICTS, type Problem, type ProblemGroup, TO_CHECK, TO_CONFIRM } from '#teach/class/problems';
import { draftRemarks } from '#teach/class/summary';
import { howToConfirm, howToConfirmMissing } from '#teach/course/confirmations';

import { type CellRecord, isGap, testedWork, testsAndSeeds, trialWarning } from './cell-record';
import type { GradedFolder } from './read-folders';
import type { TermRow, TermTable } from './term-table';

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
  const conflicts = reasonsIn(table, ({ state, toDo }) => (state === 'excused' ? toDo : undefined));
  const gaps = reasonsIn(table, (cell) =>
    isGap(cell) && (cell.doubt ?? cell.wait ?? cell.listed ?? cell.isConflict) === undefined ? cell.toDo : undefined,
  );
  return [
    { title: 'Not matched: give a --roster that says who they are', problems: unmatched },
    { title: 'Files without a student: find out whose they are', problems: unclaimed },
    { title: 'The course file: correct or complete it', problems: [...courseProblems, ...conflicts] },
    { title: 'No score: settle these', problems: gaps },
    { title: TO_CHECK, problems: reasonsIn(table, ({ doubt, toDo }) => doubt && toDo) },
    { title: CONFLICTS, problems: reasonsIn(table, ({ isConflict, toDo }) => isConflict && toDo) },
    { title: TO_CONFIRM, problems: reasonsIn(table, ({ listed, toDo }) => listed && toDo) },
    { title: 'Not final: later work can count', problems: reasonsIn(table, ({ wait }) => wait) },
  ]
    .filter(({ problems }) => problems.length > 0)
    .map((group) => ({ ...group, exitCode: EXIT.failed }));
}

/** The settings that confirm the listed scores and the missing work, for each assignment that has some. */
export function confirmationLines({ rows, columns }: TermTable): string[] {
  return columns.flatMap(({ assignment }, i) => {
    const cells = rows.map((row) => row.cells[i]!);
    const listed = new Set(cells.filter(isGap).map(({ doubt }) => doubt?.key));
    const scores = cells.flatMap(({ doubt }) => (doubt !== undefined && listed.has(doubt.key) ? doubt : []));
    const missing = cells.flatMap((cell) => cell.listed ?? []);
    return [...howToConfirm(scores, assignment), ...howToConfirmMissing(missing, assignment)];
  });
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

function unknownTests(cell: CellRecord): string | undefined {
  const folder = testedWork(cell)?.folder;
  if (folder?.hasUnknownTests !== true) return undefined;
  return `Graded with own tests that may have changed: ${folder.path}. If they have, grade it again.`;
}

/** How the folders were graded. This concerns no single row, and the instructor may have chosen it on purpose. */
export function gradingRemarks({ rows, columns }: TermTable): string[] {
  return columns.flatMap(({ assignment }, i) => {
    const cells = rows.map((row) => row.cells[i]!);
    const readings = cells.flatMap((cell) => testedWork(cell) ?? []);
    const isMixed = new Set(readings.map((each) => testsAndSeeds(each) + each.grading.typekv)).size > 1;
    const mixed = `${assignment.name} was graded with different tests, seeds or versions of TypeKV.`;
    const remarks = [...cells.map(trialWarning), ...cells.map(unknownTests), isMixed ? mixed : undefined];
    return [...new Set(remarks)].filter((remark) => remark !== undefined);
  });
}

/**
 * Says who has left the roster, whose work is a draft, and which folders show scores that the course file no longer
 * gives.
 */
export function termRemarks({ rows, columns }: TermTable): string[] {
  const drafts = columns.flatMap(({ assignment }, i) => {
    const authors = rows.filter(({ cells }) => testedWork(cells[i]!)?.row.isDraft === true);
    return authors.map((author) => `${nameWithId(author)} in ${assignment.name}`);
  });
  const left = rows.filter(({ person }) => person.hasLeft === true);
  const paths = rows.flatMap((row) =>
    row.cells.flatMap((cell) => (isOutdated(cell, row) ? cell.reading!.folder.path : [])),
  );
  const folders = [...new Set(paths)].join(', ');
  return [
    ...draftRemarks(drafts),
    ...(left.length === 0 ? [] : [`Withdrawn, because they are no longer on the roster: ${namesOf(left)}.`]),
    ...(paths.length === 0
      ? []
      : [`Older scores are still in ${folders}. To update the files there, run class again.`]),
  ];
}

function isOutdated({ state, reading, score, byHand }: CellRecord, person: TermRow): boolean {
  const row = reading?.row;
  if (row?.score === undefined || person.isWithdrawn || state === 'open') return false;
  const hasOtherReason = row.byHand !== undefined && row.byHand.reason !== byHand[0]?.reason;
  return hasOtherReason || gradeOf(person, row, row.score) !== score;
}
