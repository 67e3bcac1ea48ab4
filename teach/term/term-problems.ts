/** What the instructor must look at. The terminal, the page and the exit code all follow this one list. */
import { EXIT } from '#cli/exit-codes';
import { nameWithId } from '#teach/class/describe';
import { type Problem, type ProblemGroup, TO_CHECK } from '#teach/class/problems';

import type { GradedFolder } from './read-folders';
import type { TermTable } from './term-table';

export function termProblems(table: TermTable, folders: readonly GradedFolder[]): ProblemGroup[] {
  const { rows, columns, courseProblems } = table;
  const unmatched = rows.flatMap((row) =>
    row.person.problem === undefined ? [] : [{ subject: nameWithId(row), reason: row.person.problem }],
  );
  const unclaimed = folders
    .filter((folder) => columns.some(({ assignment }) => assignment === folder.assignment))
    .flatMap(({ path, results }) =>
      (results.account ?? [])
        .filter(({ use }) => use === 'ambiguous')
        .map((file) => ({ subject: `${path}: ${file.path}`, reason: file.reason })),
    );
  const unsettled = [
    { title: 'Not matched: give a --roster that says who they are', problems: unmatched },
    { title: 'Files without a student: find out whose they are', problems: unclaimed },
    { title: 'The course file: correct or complete it', problems: courseProblems },
    { title: 'No score: settle these', problems: columns.flatMap((_, i) => reasonsIn(table, i, 'gap')) },
  ].map((group) => ({ ...group, exitCode: EXIT.failed }));
  const doubtful = columns.flatMap((_, i) => reasonsIn(table, i, 'toCheck'));
  const groups = [...unsettled, { title: TO_CHECK, problems: doubtful, exitCode: EXIT.pass }];
  return groups.filter(({ problems }) => problems.length > 0);
}

/** The students with the same reason share an entry. */
function reasonsIn({ rows, columns }: TermTable, column: number, field: 'gap' | 'toCheck'): Problem[] {
  const reasons = new Set(rows.flatMap(({ cells }) => cells[column]![field] ?? []));
  return Array.from(reasons, (reason) => {
    const some = rows.filter(({ cells }) => cells[column]![field] === reason);
    const who = some.length === rows.length && some.length > 1 ? 'all students' : some.map(nameWithId).join(', ');
    return { subject: `${columns[column]!.assignment.name}: ${who}`, reason };
  });
}

/** Names the folders whose own pages and files show scores that the course file no longer gives. */
export function outdatedPages({ rows }: TermTable): string[] {
  const paths = rows.flatMap(({ cells }) =>
    cells.flatMap(({ score, byHand, handIn }) => {
      if (handIn?.row.score === undefined) return [];
      const isSame = handIn.row.score === score && handIn.row.byHand?.reason === byHand?.reason;
      return isSame ? [] : [handIn.folder.path];
    }),
  );
  if (paths.length === 0) return [];
  return [`Older scores are still in ${[...new Set(paths)].join(', ')}. To update the files there, run class again.`];
}
