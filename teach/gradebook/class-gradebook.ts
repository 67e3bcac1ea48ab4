/** Connects the roster and the gradebook to `class`: the rows before the grade, and the file after it. */
import { EXIT } from '#cli/exit-codes';
import type { Selection } from '#grader/run/plan/plan';
import { nameWithId } from '#teach/class/describe';
import type { Identity, PlatformDeadline, Student } from '#teach/class/downloads/student';
import { gradeOf } from '#teach/class/personal-grades';
import type { ClassResults, ExpectedWork } from '#teach/class/results';
import type { FoundClass, Submission } from '#teach/class/submission';
import { type Summary, withRemarks } from '#teach/class/summary';
import { gradeToImport } from '#teach/course/confirmations';
import type { Assignment } from '#teach/course/course';
import { rounded, weighted } from '#teach/course/score';

import { writeFeedback } from './feedback';
import type { Grade, Gradebook } from './gradebook';
import { type RosterMatch, isReplaced } from './match-roster';
import { hasDraft } from './platform-status';
import type { Person, Roster } from './roster';
import { WorksheetDeadlines, worksheetDelay, worksheetTime } from './worksheet-dates';

/** A student of the download, completed by the roster. */
export interface KnownStudent extends Student {
  /** Every name, id and address by which the course file can name the student or a member of the group. */
  readonly identities: readonly Identity[];
  readonly rosterProblem?: string;
  readonly isDraft?: true;
}

const NOT_ON_ROSTER = 'An author of this hand-in is not on the roster.';
const DRAFT = 'The worksheet shows this hand-in as a draft that was not submitted.';

/** Adds what the roster says to the students of a download, and lists the people without a hand-in. */
export function withRoster(
  students: readonly Student[],
  roster: Roster | undefined,
  match: RosterMatch | undefined,
  assignment?: Assignment,
): { known: KnownStudent[]; missing: (Person & PlatformDeadline)[] } {
  const deadlines = roster && new WorksheetDeadlines(roster, assignment);
  const known = students.map((student, i): KnownStudent => {
    const { people = [], testStudent, notes = [], problem } = match?.students[i] ?? {};
    // A student's settings are for the hand-in that counts.
    const authors = isReplaced(match?.students[i]) && !testStudent ? [] : [student, ...(student.members ?? [])];
    const identities = [...authors, ...(testStudent ?? people).flatMap(identitiesOf)];
    const uploaders = student.hasBorrowedAccount === true ? [] : people;
    const time = roster && worksheetTime(roster, uploaders);
    const lateSeconds = roster && worksheetDelay(roster, uploaders);
    const last = student.attempts.at(-1)!;
    const isDraft = people.some((person) => hasDraft(roster!, person)) || undefined;
    return {
      ...student,
      ...completed(student, testStudent ?? people),
      identities,
      isDraft,
      attempts: [
        ...student.attempts.slice(0, -1),
        { ...last, time: last.time ?? time, lateSeconds, ...deadlines?.find(people) },
      ],
      notes: [
        ...student.notes,
        ...notes,
        ...(problem?.state === 'unmatched' ? [NOT_ON_ROSTER] : []),
        ...(isDraft ? [DRAFT] : []),
      ],
      ambiguity: student.ambiguity ?? (problem?.state === 'ambiguous' ? problem.reason : undefined),
      rosterProblem: problem?.state === 'unmatched' ? problem.reason : undefined,
    };
  });
  // `--since` takes rows with different ids for different people. So a row gets no id that its hand-in would not have.
  const hasOtherIds = known.some(({ id }, i) => {
    const people = match?.students[i]!.people ?? [];
    return people.length === 1 && id !== people[0]!.id;
  });
  const missing = (match?.missing ?? []).map((person) => ({
    ...person,
    ...deadlines?.find([person]),
    ...(hasOtherIds && { id: undefined }),
  }));
  return { known, missing };
}

function completed(student: Student, people: readonly Person[]): Partial<Student> {
  const [person, other] = people;
  if (person === undefined || people.length <= (student.members?.length ?? 0)) return {};
  if (other !== undefined) return { members: people.map(({ name, id, email, login }) => ({ name, id, email, login })) };
  const { id = person.id, email = person.email, login = person.login } = student;
  return { name: person.name, id, email, login };
}

export function identitiesOf(person: Person): Identity[] {
  return [person, ...person.ids.map((id) => ({ name: person.name, id }))];
}

/** @param onPlatform the status and the grade that the roster has for the person */
export function missingRow(person: Person & PlatformDeadline, key: string, onPlatform: ExpectedWork): Submission {
  const { name, id, email, login, line, repository, extension, unclearDeadline } = person;
  const hasRepository = repository === undefined ? undefined : true;
  const expected: ExpectedWork = { extension, unclearDeadline, hasRepository, ...onPlatform };
  const extended = extension === undefined ? '' : ` Moodle shows an extension until ${extension.replace('T', ' ')}.`;
  const hint = repository === undefined ? '' : ' The roster names a repository: give it to the command as an argument.';
  return {
    key,
    name,
    id,
    email,
    login,
    source: `line ${line} of the roster`,
    expected: Object.values(expected).some((value) => value !== undefined) ? expected : undefined,
    notes: [],
    files: new Map(),
    problem: { state: 'missing', reason: `Nothing was handed in.${extended}${hint}` },
  };
}

/** Adds the column that would get the grades to the summary of a dry run. */
export function withGradebookPlan(
  summary: Summary,
  { gradebook }: FoundClass,
  selection: Selection,
  assignment: Assignment | undefined,
): Summary {
  const tests = selection.tests.map(({ test }) => test);
  const points = tests.reduce((sum, test) => sum + test.points, 0);
  const possible = assignment === undefined ? points : rounded(weighted(assignment, tests, tests));
  return withRemarks(summary, [...testRemarks(gradebook), ...(gradebook?.describe(possible) ?? [])]);
}

/** Writes the grades and the feedback for the platform into the folder `out`, and adds how to upload them. */
export function writeGradebook(summary: Summary, found: FoundClass, results: ClassResults, out: string): Summary {
  if (found.gradebook === undefined) return summary;
  const { submissions, possible, possibleScore } = results;
  const certain = submissions.filter(({ isWithheld }) => isWithheld !== true);
  const byKey = new Map(certain.map((row) => [row.key, gradeToImport(row, results)]));
  const grades = found.submissions.map((row): Grade => {
    const grade = byKey.get(row.key);
    return grade === undefined ? undefined : (member) => gradeOf(member, row, grade);
  });
  const { lines, isComplete } = found.gradebook.write(out, grades, possibleScore ?? possible);
  const exitCode = !isComplete && summary.exitCode === EXIT.pass ? EXIT.failed : summary.exitCode;
  const rows = found.gradebook.students.flatMap((student, i) => {
    const result = submissions.find(({ key }) => key === found.submissions[i]!.key);
    return result === undefined || isReplaced(found.gradebook!.match?.students[i]) ? [] : [{ student, result }];
  });
  const remarks = [...testRemarks(found.gradebook), ...personalRemarks(results), ...lines];
  return withRemarks({ ...summary, exitCode }, [...remarks, ...writeFeedback(out, rows)]);
}

function testRemarks(gradebook: Gradebook | undefined): string[] {
  const names = gradebook?.students.filter((_, i) => gradebook.isTest(i)).map(nameWithId) ?? [];
  return names.length === 0 ? [] : [`Left out, because it is the platform's test student: ${names.join('; ')}.`];
}

/** The pages and `class.csv` have one score per group, so the instructor must learn who gets another one. */
function personalRemarks({ submissions }: ClassResults): string[] {
  const names = submissions.flatMap(({ personal = [] }) =>
    personal.flatMap(({ name, points }) => (points ? name : [])),
  );
  if (names.length === 0) return [];
  return [
    `Points by hand for one member of a group: ${names.join('; ')}. They are in the file to import and in the pages ` +
      "of npx typekv term, but not in the group's score. To give them to all members, add the same entry for each.",
  ];
}
