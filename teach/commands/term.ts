import { join, resolve } from 'node:path';

import type { Command } from 'commander';

import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always } from '#cli/option-rules';
import { courseOption, repeatable } from '#cli/options';
import { print } from '#cli/print';
import { showProgress } from '#cli/progress/progress';
import { UsageError } from '#grader/usage-error';
import { exitCodeOf } from '#teach/class/problems';
import { problemLines, withRemarks } from '#teach/class/summary';
import type { Assignment } from '#teach/course/course';
import { readCourse } from '#teach/course/read-course';
import { suggest } from '#teach/course/setting';
import { type Roster, readRoster } from '#teach/gradebook/roster';
import { withFolderLock } from '#teach/stored/folder-lock';
import { matchPeople } from '#teach/term/match-people';
import { readFolders } from '#teach/term/read-folders';
import { TERM_USE, writeTerm } from '#teach/term/term-folder';
import { chosenColumns, gradebookCells, importRemarks, termGradebooks } from '#teach/term/term-gradebook';
import { confirmationLines, gradingRemarks, termProblems, termRemarks } from '#teach/term/term-problems';
import { termTable } from '#teach/term/term-table';
import { completeness } from '#teach/term/term-views';

export interface TermFlags {
  readonly course: string;
  readonly out: string;
  readonly roster?: string;
  readonly column?: readonly string[];
  readonly until?: string;
}

export function define(command: Command): Action {
  command
    .argument('<folders...>', 'the folders with the results of class, or a folder that contains them')
    .addOption(courseOption().makeOptionMandatory())
    .requiredOption('--out <dir>', "folder for the table, the students' pages and the files to import")
    .option('--roster <file>', 'the export of your gradebook, or a table of the students (CSV)')
    .addOption(
      repeatable<readonly string[]>(
        '--column <assignment=name>',
        "the gradebook's column for an assignment (default: its column in the course file, or a new one)",
        (value, earlier = []) => [...earlier, value],
      ),
    )
    .option('--until <assignment>', 'leave out the assignments that follow this one in the course file');
  return (paths: readonly string[], flags: TermFlags) => withFolderLock(flags.out, TERM_USE, () => term(paths, flags));
}

export const optionRules: OptionRules<TermFlags> = always('course', 'out', 'roster', 'column', 'until');

/** Applies the course file to the results of all assignments. It runs no test. */
export function term(paths: readonly string[], flags: TermFlags): ExitCode {
  const { course, out } = flags;
  const assignments = readCourse(course);
  const shown = until(assignments, flags);
  const roster = flags.roster === undefined ? undefined : termRoster(flags.roster);
  // The shell's grades/* also names the folder of an earlier run of this command.
  const given = paths.filter((path) => paths.length === 1 || resolve(path) !== resolve(out));
  showProgress('Reading the results');
  const folders = readFolders(given, course, assignments).sort(
    (one, other) => assignments.indexOf(one.assignment) - assignments.indexOf(other.assignment),
  );
  const matched = matchPeople(folders, roster);
  const columns = chosenColumns(shown, flags.column ?? []);
  const table = termTable(assignments, { folders, matched, cellOf: gradebookCells(roster, columns, matched) }, shown);
  const groups = termProblems(table, folders);
  showProgress('Writing the table and the pages');
  const imports = writeTerm(out, { table, groups, gradebooks: termGradebooks(table, roster, columns) });
  const isComplete = exitCodeOf(groups) === EXIT.pass && imports.every((each) => each.isComplete);
  const { lines, exitCode } = withRemarks(
    {
      lines: groups.flatMap((group) => [...problemLines(group).slice(1), '']),
      exitCode: isComplete ? EXIT.pass : EXIT.failed,
    },
    [
      ...(roster?.notes ?? []),
      ...matched.remarks,
      ...gradingRemarks(table),
      ...termRemarks(table),
      ...importRemarks(imports),
      `${completeness(table)} Open ${join(out, 'index.html')}, or ${join(out, 'term.csv')} in a spreadsheet.`,
    ],
  );
  print([...lines, ...confirmationLines(table)].join('\n'));
  return exitCode;
}

function until(assignments: readonly Assignment[], { course, until: last }: TermFlags): readonly Assignment[] {
  const names = assignments.map(({ name }) => name);
  if (last === undefined) return assignments;
  if (names.includes(last)) return assignments.slice(0, names.indexOf(last) + 1);
  throw new UsageError(`--until ${last}: ${course} has no such assignment. ${suggest(last, names)}`);
}

function termRoster(file: string): Roster {
  const roster = readRoster(file);
  if (roster.format !== 'moodle-worksheet') return roster;
  throw new UsageError(`--roster ${file}: a grading worksheet belongs to one assignment. Use Moodle's grade export.`);
}
