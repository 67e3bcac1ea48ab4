/** Random terms: a roster with teams, and two assignments that are handed in as repositories or on a platform. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import * as fc from 'fast-check';

import { writeTree } from './random-class';
import { type Tree, below, filesOfPart } from './random-hand-in';

/** The deadlines are in hours since the start of the term. */
export const ASSIGNMENTS = [
  { name: 'store', part: 'lab1', folder: 'lab1', deadline: 100 },
  { name: 'election', part: 'lab2aa', folder: 'lab2a', deadline: 200 },
] as const;
export type AssignmentPlan = (typeof ASSIGNMENTS)[number];
export const LATE_DAYS = 3;

/** Some logins and teams are the ends of others. */
const LOGINS = ['ann', 'mary-ann', 'bo', 'jo-bo', 'store-bo', 'cy1'];
const TEAMS = ['Team 1', 'Team 11', 'Team 1-1', 'Red Team 1'];
const NAMES = ['Ada Lovelace', 'Zoë O’Neill', 'Bo Li', 'Cy Chen', 'Di Doe', 'Eva Ames', '王 小明'];
const SOURCES = ['clones', 'addresses', 'canvas', 'moodle', 'blackboard', 'brightspace', 'gradescope'] as const;

/** A commit or an upload, with new versions of the files in these folders. */
export interface Step {
  readonly hour: number;
  readonly folders: readonly string[];
}

export interface PersonPlan {
  readonly id: string;
  readonly name: string;
  readonly login: string;
  readonly team: string | undefined;
  readonly isOnRoster: boolean;
  /** The oldest first. A person without steps hands in nothing. */
  readonly steps: readonly Step[];
  /** Whether the hand-in has the name of the team. */
  readonly usesTeamName: boolean;
}

export interface TermPlan {
  readonly source: (typeof SOURCES)[number];
  /** Whether the roster is the platform's own, with the column `group` added. */
  readonly isExport: boolean;
  readonly people: readonly PersonPlan[];
}

const steps = fc.uniqueArray(
  fc.record({
    hour: fc.constantFrom(50, 99, 100, 101, 124, 125, 172, 173, 199, 200, 201, 272, 273),
    folders: fc.constantFrom(['lab1'], ['lab2a'], ['lab1', 'lab2a'], []),
  }),
  { maxLength: 4, selector: ({ hour }) => hour },
);

const people = fc.uniqueArray(
  fc.record({
    name: fc.constantFrom(...NAMES),
    login: fc.constantFrom(...LOGINS),
    team: fc.option(fc.constantFrom(...TEAMS), { nil: undefined, freq: 3 }),
    isOnRoster: fc.integer({ min: 0, max: 9 }).map((n) => n !== 5),
    steps: steps.map((all) => all.toSorted((left, right) => left.hour - right.hour)),
    usesTeamName: fc.boolean(),
  }),
  { minLength: 2, maxLength: 5, selector: ({ login }) => login },
);

export const termPlans: fc.Arbitrary<TermPlan> = fc
  .record({ source: fc.constantFrom(...SOURCES), isExport: fc.boolean(), people })
  .map((plan) => ({
    ...plan,
    people: plan.people.map((person, i, all) => ({
      ...person,
      id: `${101 + i}`,
      // No program can tell a stranger from their namesake on the roster.
      name: person.isOnRoster ? person.name : `Guest ${'ABCDE'[i]}`,
      usesTeamName:
        person.team !== undefined &&
        plan.source !== 'gradescope' &&
        all.find(({ team, usesTeamName }) => usesTeamName && team === person.team) === person,
    })),
  }))
  // Only a repository of a known person shows where the owner's name begins in `cs440-store-mary-ann`.
  .filter((plan) => plan.people.some((person) => person.isOnRoster && person.steps.length > 0));

/** The clocks of this zone do not change during the term. */
const OFFSET = '-05:00';

/** The local time: `2027-01-05T04:00:00`. */
function timeAt(hour: number): string {
  return new Date(Date.UTC(2027, 0, 1, hour)).toISOString().slice(0, 19);
}

export const COURSE = `timezone: America/New_York\nassignments:\n${ASSIGNMENTS.map(
  ({ name, part, deadline }) =>
    `  ${name}:\n    parts: { ${part}: 20 }\n    deadline: ${timeAt(deadline).slice(0, 16)}\n` +
    `    late: { penalty: 10%, last-day: ${LATE_DAYS} }\n`,
).join('')}`;

export function isRepository({ source }: TermPlan): boolean {
  return source === 'clones' || source === 'addresses';
}

/** The steps that are in the download of an assignment. Most platforms have only the last upload. */
export function stepsIn(plan: TermPlan, person: PersonPlan, { folder }: AssignmentPlan): readonly Step[] {
  if (isRepository(plan)) return person.steps;
  const uploads = person.steps.filter(({ folders }) => folders.includes(folder));
  return plan.source === 'blackboard' || plan.source === 'brightspace' ? uploads : uploads.slice(-1);
}

/** Each version of a file ends with this line. It is code, because a comment would be no change. */
export function markOf({ id }: PersonPlan, { hour }: Step): string {
  return `void 'by ${id} in hour ${hour}';\n`;
}

function workOf(person: PersonPlan, step: Step, folders = step.folders): Tree {
  const files = folders.flatMap((folder) =>
    Object.entries(filesOfPart('reference', folder)).map(([name, text]) => [
      `labs/${folder}/${name}`,
      text + markOf(person, step),
    ]),
  );
  return Object.fromEntries(files) as Tree;
}

function ownerOf({ usesTeamName, team }: PersonPlan, own: string): string {
  return usesTeamName ? team! : own;
}

function writeRepository(folder: string, person: PersonPlan, isBare: boolean): void {
  const stubs = ASSIGNMENTS.map((each) => below(`labs/${each.folder}/`, filesOfPart('labs', each.folder)));
  const commit = (hour: number, files: Tree): string =>
    `commit refs/heads/main\ncommitter s <s@example.com> ${Date.parse(timeAt(hour) + OFFSET) / 1000} +0000\ndata 0\n` +
    Object.entries(files as Record<string, string>)
      .map(([path, text]) => `M 644 inline ${path}\ndata ${Buffer.byteLength(text)}\n${text}\n`)
      .join('');
  const commits = [
    commit(0, Object.assign({ 'package.json': '{}' }, ...stubs) as Tree),
    ...person.steps.map((step) => commit(step.hour, { ...workOf(person, step), 'README.md': markOf(person, step) })),
  ];
  execFileSync('git', ['init', '-q', '--template=', '-b', 'main', ...(isBare ? ['--bare'] : []), folder]);
  execFileSync('git', ['fast-import', '--quiet'], { cwd: folder, input: commits.join('') });
  if (!isBare) execFileSync('git', ['reset', '-q', '--hard'], { cwd: folder });
}

function uploadOf({ source }: TermPlan, person: PersonPlan, step: Step, assignment: AssignmentPlan): Tree {
  const { id, login } = person;
  const name = ownerOf(person, person.name);
  const files = { 'kv.zip': workOf(person, step, [assignment.folder]) };
  const time = timeAt(step.hour);
  if (source === 'canvas') {
    const late = step.hour > assignment.deadline ? 'LATE_' : '';
    return below(`${name.toLowerCase().replace(/[ ’]/g, '')}_${late}${id}_9${id}_`, files);
  }
  // Moodle numbers its groups independently, so a group can have the number of any participant.
  if (source === 'moodle') return below(`${name}_${person.usesTeamName ? 101 : id}_assignsubmission_file/`, files);
  if (source === 'gradescope') return below(`submission_7${id}/`, files);
  if (source === 'brightspace') {
    const hour = Number(time.slice(11, 13));
    const when = `Jan ${Number(time.slice(8, 10))}, 2027 ${hour % 12 || 12}00 ${hour < 12 ? 'AM' : 'PM'}`;
    return below(`9${id}-55 - ${person.usesTeamName ? `${name} - ` : ''}${person.name} - ${when}/`, files);
  }
  const start = `Lab_${ownerOf(person, login)}_attempt_${time.replace(/[T:]/g, '-')}`;
  const receipt = `Name: ${ownerOf(person, `${name} (${login})`)}\nAssignment: Lab\n`;
  return { [`${start}.txt`]: receipt, ...below(`${start}_`, files) };
}

/** @returns the arguments of `class`; none if nobody has handed in */
export function writeHandIns(folder: string, plan: TermPlan, assignment: AssignmentPlan): string[] {
  const authors = plan.people.filter((person) => stepsIn(plan, person, assignment).length > 0);
  const download = join(folder, isRepository(plan) ? 'submissions' : `${assignment.name}-submissions`);
  if (authors.length === 0) return [];
  if (isRepository(plan)) {
    const names = authors.map((person) => ownerOf(person, person.login).toLowerCase().replaceAll(' ', '-'));
    const paths = names.map((name) => join(download, `cs440-store-${name}`));
    // Both assignments are in the same repositories.
    if (assignment === ASSIGNMENTS[0])
      authors.forEach((person, i) => writeRepository(paths[i]!, person, plan.source === 'addresses'));
    return plan.source === 'clones' ? [download] : paths.map((path) => pathToFileURL(path).href);
  }
  for (const person of authors)
    for (const step of stepsIn(plan, person, assignment)) writeTree(download, uploadOf(plan, person, step, assignment));
  const metadata = authors.map(
    (person) =>
      `submission_7${person.id}:\n  :submitters:\n  - :name: ${person.name}\n    :email: ${emailOf(person)}\n` +
      `  :created_at: ${timeAt(stepsIn(plan, person, assignment).at(-1)!.hour)} ${OFFSET}\n`,
  );
  if (plan.source === 'gradescope') writeTree(download, { 'submission_metadata.yml': metadata.join('') });
  return [download];
}

export function emailOf({ id }: PersonPlan): string {
  return `s${id}@uni.example`;
}

/** The cells of a person in the roster, by their headers. */
function cellsOf({ source, isExport }: TermPlan, person: PersonPlan): Record<string, string> {
  const { id, name, login, team: group = '' } = person;
  const [first = '', last = ''] = name.split(' ');
  const known = { 'First Name': first, 'Last Name': last, email: emailOf(person), group };
  const classroom = { username: login, ...known, github_id: id, role: 'student' };
  const exports = {
    clones: classroom,
    addresses: classroom,
    canvas: { Student: `${last}, ${first}`, ID: id, 'SIS Login ID': emailOf(person), Section: '1', group },
    moodle: {
      Identifier: `Participant ${id}`,
      ...known,
      Grade: '',
      'Maximum grade': '20',
      'Last modified (grade)': '-',
    },
    blackboard: { ...known, Username: login, 'Last Access': '' },
    brightspace: { OrgDefinedId: `#${id}`, Username: `#${login}`, ...known, 'End-of-Line Indicator': '#' },
    gradescope: { ...known, SID: id, Role: 'Student' },
  };
  return isExport ? exports[source] : { name, email: emailOf(person), login, group };
}

export function rosterOf(plan: TermPlan): string {
  const rows = plan.people.filter(({ isOnRoster }) => isOnRoster).map((person) => cellsOf(plan, person));
  return [Object.keys(rows[0]!), ...rows.map((row) => Object.values(row))].map((row) => row.join('\t')).join('\n');
}
