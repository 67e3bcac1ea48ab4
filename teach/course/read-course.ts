/** Reads and checks the course file. A mistake in any assignment is refused, with its line. */
import { existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

import { warnOnce } from '#cli/print';
import { Course, type HelpSettings } from '#grader/catalogue/course';
import type { OwnLabSource } from '#grader/catalogue/own-labs';
import { UsageError } from '#grader/usage-error';
import { HELP_LEVELS } from '#harness/report/report-data';
import { readUserText } from '#grader/user-text';
import { isBelow } from '#server/system/paths';

import type {
  Assignment,
  LateBudget,
  MissingConfirmation,
  NamedStudent,
  OwnTestFile,
  StudentSettings,
  WeightedParts,
} from './course';
import { withPlainLayout, withPlainPunctuation } from './pasted-text';
import { GRADING_KEYS, type GradingFields, readGrading } from './read-grading';
import { HAND_KEYS, examOf, handSettingsOf, scoreIn } from './read-hand-points';
import { NO_LATE_WORK, budgetOf, lateOf } from './read-late';
import { partsNamed, readLabList } from './read-lab-list';
import { Setting, type Warn } from './setting';
import { endOf, instantsOf, plusDays, timeText, whyNoTime, whyNoZone } from './times';

interface CourseFile {
  readonly zone: string;
  readonly helpSettings: HelpSettings;
  readonly lateBudget?: LateBudget;
  readonly withdrawn: readonly NamedStudent[];
  readonly labs: readonly OwnLabSource[];
  /** The top-level keys that are defaults for all assignments. */
  readonly shared: GradingFields;
  /** The folder of the course file, where its paths start. */
  readonly folder: string;
}

/** Prints the warnings about the file. @throws UsageError */
export function readCourse(file: string): readonly Assignment[] {
  if (!isFile(file)) throw new UsageError(`--course ${file}: there is no such file.`);
  return parseCourse(readUserText(file, `--course ${file}`), file, warnOnce);
}

export function parseCourse(text: string, file: string, warn?: Warn): readonly Assignment[] {
  const plain = withPlainLayout(text);
  const parse = (yaml: string): Setting => Setting.parse(yaml, file, 'the course file', warn);
  try {
    return assignmentsOf(parse(plain), file);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return assignmentsOf(parse(withPlainPunctuation(plain)), file);
  }
}

const CONFIRM_LIST = 'Remove it. class lists the missing students, who score 0 when you confirm that list.';
const RETIRED_KEYS = { missing: CONFIRM_LIST, fetched: CONFIRM_LIST };

function assignmentsOf(root: Setting, file: string): readonly Assignment[] {
  const fields = root.fields(
    [
      'timezone',
      'guesses',
      'help',
      'algorithm-hints',
      'agents-file',
      'late-budget',
      'students',
      'labs',
      ...GRADING_KEYS,
      'assignments',
    ],
    RETIRED_KEYS,
  );
  const { timezone, assignments } = fields;
  const zone = timezone?.text() ?? root.refuse("timezone is missing. Add a line such as 'timezone: Europe/Berlin'.");
  const mistake = whyNoZone(zone);
  if (mistake !== undefined) timezone!.refuse(mistake);
  const entries = assignments?.entries() ?? [];
  if (entries.length === 0) root.refuse('it has no assignments. Add one below the key assignments.');
  const helpSettings = {
    guesses: fields.guesses?.boolean(),
    help: fields.help?.oneOf(HELP_LEVELS),
    algorithmHints: fields['algorithm-hints']?.boolean(),
    agentsFile: fields['agents-file']?.boolean(),
  };
  const students = fields.students?.entries().map(termStudentOf) ?? [];
  const budgets = students.flatMap(({ id, place, budget }) => (budget === undefined ? [] : [{ id, place, budget }]));
  const lateBudget = budgetOf(fields['late-budget'], budgets);
  const withdrawn = students.filter(({ isWithdrawn }) => isWithdrawn).map(({ id, place }) => ({ id, place }));
  const folder = dirname(resolve(file));
  const labs = readLabList(fields.labs, folder);
  const course = { zone, helpSettings, lateBudget, withdrawn, labs, folder, shared: fields };
  const all = entries.map((entry) => assignmentOf(entry, course));
  if (all.every(({ late }) => late.budget === undefined))
    fields['late-budget']?.refuse("no assignment can use it. Add 'late: { penalty: 10%, last-day: 3 }' to one.");
  if (all.every(({ gradeOptions }) => gradeOptions?.assume === undefined) && fields.assume?.items().length)
    fields.assume.refuse('no assignment builds on these parts without grading them. Remove the key.');
  return all;
}

/** An entry of `students` at the top level. */
function termStudentOf(entry: Setting): NamedStudent & { budget?: Setting; isWithdrawn: boolean } {
  const { 'late-budget': budget, withdrawn } = entry.fields(['late-budget', 'withdrawn']);
  if ((budget ?? withdrawn) === undefined) entry.refuse('late-budget or withdrawn is missing.');
  return { id: entry.key, place: entry.place, budget, isWithdrawn: withdrawn?.boolean() === true };
}

const KEYS = [
  'parts',
  'deadline',
  'late',
  'undated',
  'attempt',
  'commit',
  'revision',
  'students',
  'confirm',
  'confirm-missing',
  'tests',
  'drop',
  'column',
  ...GRADING_KEYS,
  'out-of',
  'reason',
] as const;

function assignmentOf(setting: Setting, course: CourseFile): Assignment {
  const fields = setting.fields(KEYS, RETIRED_KEYS);
  const { zone, helpSettings, lateBudget, withdrawn, labs } = course;
  const column = fields.column?.freeText();
  const common = { name: setting.key, place: setting.place, column, zone, helpSettings, lateBudget, withdrawn, labs };
  if (fields.parts === undefined && fields['out-of'] !== undefined) return { ...common, ...examOf(setting) };
  const catalogue = new Course({ sources: labs });
  const parts = partsOf(fields.parts ?? setting.refuse(NEEDS_PARTS), catalogue);
  const graded = parts.flatMap((each) => each.parts);
  const grading = readGrading(fields, course.shared, graded, catalogue);
  (fields['out-of'] ?? fields.reason)?.refuse('this key is only for an assignment without parts, such as an exam.');
  const deadline = fields.deadline && deadlineOf(fields.deadline, course);
  const attempt = fields.attempt?.oneOf(['last', 'first', 'last-on-time', 'best']) ?? 'last';
  const commit = fields.commit?.oneOf(['last', 'last-on-time']) ?? (fields.attempt === undefined ? 'best' : 'last');
  if (fields.commit !== undefined) fields.revision?.refuse('commit also chooses the commit. Keep one of the two keys.');
  if (deadline === undefined) {
    const onTime = [fields.attempt, fields.commit].find((field) => field?.text() === 'last-on-time');
    (fields.late ?? fields.undated ?? fields['confirm-missing'] ?? onTime)?.refuse(NEEDS_DEADLINE);
  }
  const late = fields.late === undefined ? NO_LATE_WORK : lateOf(fields.late, lateBudget);
  const withGrace = (time?: number): number | undefined => time && time + (late.graceMinutes ?? 0) * 60_000;
  const students = fields.students?.entries().map((entry) => studentOf(entry, deadline, course)) ?? [];
  return {
    ...common,
    parts,
    ...grading,
    dropped: fields.drop?.items().map((item) => ({ id: item.text(), place: item.place })) ?? [],
    deadline: withGrace(deadline),
    late,
    isUndatedOnTime: fields.undated?.oneOf(['on-time']) !== undefined,
    attempt,
    commit: fields.revision === undefined ? commit : { revision: fields.revision.freeText() },
    students: students.map((student) => ({ ...student, extension: withGrace(student.extension) })),
    confirmations: fields.confirm
      ?.entries()
      .map((entry) => ({ id: entry.key, place: entry.place, scores: entry.items().map(scoreIn) })),
    confirmedMissing: fields['confirm-missing']?.entries().flatMap((entry) => missingListOf(entry, course)),
    tests: fields.tests === undefined ? [] : testsOf(fields.tests, course),
  };
}

const NEEDS_PARTS = "parts is missing. Add a line such as 'parts: [lab1]', or 'out-of: 30' for an exam.";
const NEEDS_DEADLINE = 'this has no effect without a deadline. Add the key deadline to the assignment.';

function partsOf(setting: Setting, course: Course): readonly WeightedParts[] {
  const entries = setting.isMap ? setting.entries() : setting.items();
  if (entries.length === 0) setting.refuse('name at least one lab or part.');
  const seen = new Set<string>();
  return entries.map((entry) => {
    const name = setting.isMap ? entry.key : entry.text();
    const parts = partsNamed(name, entry, course).map((part) => part.name);
    for (const part of parts) {
      if (seen.has(part)) entry.refuse(`${part} would count twice. Name each part once.`);
      seen.add(part);
    }
    if (!setting.isMap) return { name, parts };
    return { name, parts, weight: entry.number(/^(\d{1,6}(?:\.\d\d?)?)$/, 'a weight such as 40 or 12.5') };
  });
}

function studentOf(setting: Setting, deadline: number | undefined, course: CourseFile): StudentSettings {
  const fields = setting.fields(['extension', 'submitted', 'use', 'revision', ...HAND_KEYS]);
  const { extension, submitted, use, revision } = fields;
  if (deadline === undefined) (extension ?? submitted)?.refuse(NEEDS_DEADLINE);
  return {
    id: setting.key,
    place: setting.place,
    extension: extension && extensionOf(extension, deadline!, course),
    submitted: submitted && instantOf(submitted, course),
    use: use && useOf(use, course),
    revision: revision?.freeText(),
    ...handSettingsOf(fields),
  };
}

function extensionOf(setting: Setting, deadline: number, course: CourseFile): number {
  const extension = /\d{4}|\d[:/]\d/.test(setting.text())
    ? deadlineOf(setting, course)
    : plusDays(
        deadline,
        setting.number(/^(\d{1,3}) days?$/, "'2 days' or a time such as 2027-03-01 23:59"),
        course.zone,
      );
  if (extension <= deadline) setting.refuse(`this is not after the deadline, ${timeText(deadline, course.zone)}.`);
  return extension;
}

/** Only a path that begins with `./` or `../` is on disk. So no file of the instructor hides a student's. */
function useOf(setting: Setting, { folder }: CourseFile): string {
  const text = setting.freeText();
  if (!/^\.\.?[/\\]/.test(text)) return text;
  const path = resolve(folder, text);
  return existsSync(path) ? path : setting.refuse(`${path} does not exist.`);
}

function testsOf(setting: Setting, { folder, labs }: CourseFile): readonly OwnTestFile[] {
  const seen = new Set<string>();
  return setting.items().map((item) => {
    const fields = item.fields(['file', 'hidden']);
    const file = resolve(folder, fields.file?.freeText() ?? item.refuse('file is missing.'));
    const missing = `there is no file ${file}. Paths start at the folder of the course file.`;
    const mistake = isFile(file) ? undefined : fields.file!.describe(missing);
    if (mistake !== undefined && !labs.some((lab) => isBelow(lab.folder, file))) throw new UsageError(mistake);
    if (seen.has(file)) fields.file!.refuse(`${file} is in the list twice.`);
    seen.add(file);
    return { file, mistake, hidden: fields.hidden?.boolean() === true, place: item.place };
  });
}

/** An entry of `confirm-missing`: a time, and the students who had handed in nothing then. */
function missingListOf(entry: Setting, course: CourseFile): MissingConfirmation[] {
  const start = instantOf(entry, course, entry.key);
  if (start > Date.now()) entry.refuse('this time is in the future, so work can still come. Remove the entry.');
  const time = endOf(start, entry.key);
  return entry.items().map((item) => ({ id: item.text(), place: item.place, time }));
}

function deadlineOf(setting: Setting, course: CourseFile): number {
  return endOf(instantOf(setting, course), setting.text());
}

function instantOf(setting: Setting, { zone }: CourseFile, text = setting.text()): number {
  const instants =
    instantsOf(text, zone) ??
    setting.refuse(`'${text}' is not a valid date and time. ${whyNoTime(text)} Write it as 2027-03-01 23:59.`);
  if (instants.length === 0)
    setting.refuse(`${text} does not exist in ${zone}: the clocks skip it. Choose another time.`);
  if (instants.length > 1)
    setting.refuse(
      `${text} occurs twice in ${zone}. Write ${instants.map((each) => timeText(each, zone)).join(' or ')}.`,
    );
  return instants[0]!;
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}
