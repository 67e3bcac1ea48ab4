/** Random classes, laid out as the downloads of the learning platforms are. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import * as fc from 'fast-check';

import { type HandInPlan, type Tree, below, bytesOf, handInOf, handInPlans } from './random-hand-in';

/** There are few names, so that many classes have namesakes. Some resemble what a platform writes. */
const NAMES = ['Ada Lovelace', 'Zoë O’Neill', '王小明', 'Team_F', 'Group_2_3', 'late'];

export interface StudentPlan {
  readonly id: string;
  readonly name: string;
  readonly isLate: boolean;
  readonly handIn: HandInPlan;
  /** An attempt before `handIn`. Only Blackboard and Brightspace put it into the download. */
  readonly earlier: HandInPlan | undefined;
}

export interface ClassPlan {
  readonly layout: keyof typeof LAYOUTS;
  readonly isArchive: boolean;
  readonly hasTopFolder: boolean;
  readonly students: readonly StudentPlan[];
}

/** The files of one student in a download. */
const LAYOUTS = {
  folders: ({ id, name, handIn }) => below(`${name} ${id}/`, handInOf(handIn, id, true)),
  archives: ({ id, name, handIn }) => ({ [`${name} ${id}.zip`]: handInOf(handIn, id, true) }),
  canvas: ({ id, name, isLate, handIn }) => {
    const student = `${name.toLowerCase().replace(/[ ’]/g, '')}_${isLate ? 'LATE_' : ''}${id}`;
    const files = Object.entries(handInOf(handIn, id, false));
    return Object.fromEntries(files.map(([file, content], i) => [`${student}_9${id}${i}_${file}`, content]));
  },
  moodle: ({ id, name, handIn }) => below(`${name}_${id}_assignsubmission_file/`, handInOf(handIn, id, true)),
  'moodle without folders': ({ id, name, handIn }) =>
    below(`${name}_${id}_assignsubmission_file_`, handInOf(handIn, id, false)),
  blackboard: (student) => ({
    ...(student.earlier &&
      blackboardAttempt(student, '2026-09-30-23-00-00', handInOf(student.earlier, 'first', false))),
    ...blackboardAttempt(student, '2026-10-01-12-00-00', handInOf(student.handIn, student.id, false)),
  }),
  brightspace: ({ id, name, handIn, earlier }) => ({
    ...(earlier && below(`${id}-55 - ${name} - Oct 1, 2026 924 AM/`, handInOf(earlier, 'first', false))),
    ...below(`${id}-55 - ${name} - Oct 1, 2026 1024 AM/`, handInOf(handIn, id, false)),
  }),
  'brightspace without folders': ({ id, name, handIn }) =>
    below(`${id}-55 - ${name} - 1 oktober 2026 2124 - `, handInOf(handIn, id, false)),
  gradescope: ({ id, handIn }) => below(`submission_7${id}/`, handInOf(handIn, id, true)),
} satisfies Record<string, (student: StudentPlan) => Tree>;

function blackboardAttempt({ id, name }: StudentPlan, time: string, files: Tree): Tree {
  const attempt = `Lab 1_${id}_attempt_${time}`;
  const list = Object.keys(files).map((file) => `\tOriginal filename: ${file}\n\tFilename: ${attempt}_${file}\n`);
  const receipt = `Name: ${name} (${id})\nAssignment: Lab 1\n\nFiles:\n${list.join('\n')}`;
  return { [`${attempt}.txt`]: receipt, ...below(`${attempt}_`, files) };
}

function gradescopeMetadata(students: readonly StudentPlan[]): Tree {
  const entries = students.map(
    ({ id, name }) => `submission_7${id}:\n  :submitters:\n  - :name: ${name}\n    :sid: '${id}'\n`,
  );
  return { 'submission_metadata.yml': `---\n${entries.join('')}` };
}

const studentPlans = fc.record({
  name: fc.constantFrom(...NAMES),
  isLate: fc.boolean(),
  handIn: handInPlans,
  earlier: fc.option(handInPlans, { nil: undefined, freq: 2 }),
});

export const classPlans: fc.Arbitrary<ClassPlan> = fc.record({
  layout: fc.constantFrom(...(Object.keys(LAYOUTS) as ClassPlan['layout'][])),
  isArchive: fc.boolean(),
  hasTopFolder: fc.boolean(),
  students: fc
    .array(studentPlans, { minLength: 2, maxLength: 5 })
    .map((students) => students.map((student, i) => ({ ...student, id: `${101 + i}` }))),
});

/** The download of a class. All its paths begin with `name`, which is the argument of `class`. */
export function downloadOf({ layout, isArchive, hasTopFolder, students }: ClassPlan): { name: string; tree: Tree } {
  const trees = [...students.map(LAYOUTS[layout]), layout === 'gradescope' ? gradescopeMetadata(students) : {}];
  const files = below(hasTopFolder ? 'Lab 1 export/' : '', Object.fromEntries(trees.flatMap(Object.entries)));
  if (isArchive) return { name: 'download.zip', tree: { 'download.zip': files } };
  return { name: 'download', tree: below('download/', files) };
}

export function writeTree(folder: string, tree: Tree): void {
  for (const [path, content] of Object.entries(tree)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), bytesOf(path, content));
  }
}
