/**
 * A run into a folder that already has results. A student of the run replaces their row, and all other rows are
 * **kept**. The students of kept rows take part in the run without their files, so that the roster, the course file and
 * the gradebook see the whole class.
 */
import { createHash } from 'node:crypto';

import { differentOptions } from '#grader/run/plan/grade-options';
import { UsageError } from '#grader/usage-error';
import { VERSION } from '#grader/version';
import { quantity } from '#kit/quantity';
import { visibleText } from '#kit/visible-text';
import { type ChangeCauses, type SubmissionChange, describeCauses } from '#teach/class/changes';
import { withDistinctNames } from '#teach/class/describe';
import { fromStored } from '#teach/class/jobs/class-options';
import type { Download, Student } from '#teach/class/downloads/student';
import { hasClassResults } from '#teach/class/read-results';
import type { ClassResults, SubmissionResult } from '#teach/class/results';
import type { FoundClass, Submission } from '#teach/class/submission';
import type { RowSettings } from '#teach/course/counting-work';
import type { KnownStudent } from '#teach/gradebook/class-gradebook';
import { hashOfFiles } from '#teach/hand-in/part-files';
import { isRepositoryAddress } from '#teach/hand-in/git-addresses';
import { hasSameOwnTests, ownSourcesHash } from '#teach/own-tests/same-tests';
import { predatesConfirmations } from '#teach/stored/convert-class';
import { readSavedClass } from '#teach/stored/read-saved-class';

import { type RowHistory, historyWithoutHandIn } from './change-log';
import { changedGrade } from './changed-grades';
import { type CurrentRow, type RunSettings, checkKept, checkNotTooLate, listed } from './check-kept';
import { differentRules, rowRules } from './row-rules';
import { type RowMatch, borrowsFrom, findRows } from './same-student';
import { type ClassRecord, type RowRecord, type SavedClass, type SavedRow, forRecord } from './saved-class';

const OTHER_TYPEKV = 'Another version of TypeKV has graded this hand-in.';
const GRADE_OLDER = 'To grade them with this version, name their hand-ins. Their points can then change.';

const REMOVED = 'Cause: --remove.';
const SETTLED = 'Cause: the download no longer has this row.';
const GRADED_AGAIN = 'The same files were graded again.';

export class Regrade {
  private readonly saved: SavedClass | undefined;
  /** The rows that `--remove` names. */
  private readonly named: readonly SavedRow[];
  private removed = new Set<SavedRow>();
  /** By the position of a student in the download: the key of a row with which they share only the name. */
  private readonly namesakes = new Map<number, string>();
  private readonly records = new Map<string, RowRecord>();
  private readonly current = new Map<string, CurrentRow>();
  /** The students of the run, and then those of the kept rows. */
  private students: readonly Student[] = [];
  private matches: readonly (RowMatch | undefined)[] = [];
  private kept: readonly SavedRow[] = [];
  /** The names of the arguments, with which the paths in messages begin. */
  private roots: ReadonlySet<string | undefined> = new Set();

  /** @throws UsageError */
  constructor(private readonly run: RunSettings) {
    this.saved = run.out !== undefined && hasClassResults(run.out) ? readSavedClass(run.out) : undefined;
    this.named = run.remove.flatMap((key) => {
      const row = this.saved?.rows.find(({ result }) => result.key === key);
      if (row !== undefined) return [row];
      if (this.saved?.removed.includes(key) === true) return [];
      throw new UsageError(`--remove ${key}: ${run.out} has no hand-in with this key. The keys are in class.csv.`);
    });
  }

  get storedRows(): readonly SubmissionResult[] {
    return this.saved?.results.submissions ?? [];
  }

  /** The students of a download, followed by those whose rows are kept. */
  withKept({ students, account }: Download): readonly Student[] {
    const rows = this.saved?.rows ?? [];
    this.removed = new Set(this.named);
    this.matches = findRows(students.map(forRecord), rows, this.removed).map((match, i) =>
      this.namesakes.has(i) ? undefined : match && this.withRemovals(match),
    );
    const replaced = new Set(this.matches.map((match) => match?.row));
    const sources = students.flatMap(({ attempts }) => attempts.map(({ source }) => source));
    this.roots = new Set([...sources, ...account.map(({ path }) => path)].flatMap((path) => rootOf(path) ?? []));
    const absent = rows.filter((row) => !replaced.has(row) && !this.removed.has(row));
    for (const row of absent) if (this.isSettled(row, absent)) this.removed.add(row);
    this.kept = absent.filter((row) => !this.removed.has(row));
    const handedIn = students.map((student, i) => {
      const earlier = this.matches[i]?.row.student;
      const namesake =
        this.namesakes.get(i) ?? absent.find(({ result }) => result.key === earlier?.namesake)?.result.key;
      return { ...withAccount(student, earlier), namesake };
    });
    this.students = [...handedIn, ...this.kept.map(({ student }) => student)];
    return this.students;
  }

  /**
   * If only the name connects a hand-in with a row, `--remove` says that they are one student. The hand-in then takes
   * over that row's key and account, and loses the row that an earlier run has given it.
   */
  private withRemovals({ row, isByName }: RowMatch): RowMatch {
    const { key, namesake } = row.result;
    const earlier = this.named.find(({ result }) => result.key === namesake) ?? row;
    if (!this.removed.delete(earlier)) return { row, isByName };
    if (earlier !== row) this.removed.add(row);
    else if (!isByName && !this.saved!.removed.includes(key))
      throw new UsageError(`--remove ${key}: this run has the student's hand-in. Leave out the hand-ins.`);
    return { row: earlier, isByName: false };
  }

  /** Lets no hand-in replace a row that has only its name, and other files. @returns whether there was one */
  separateNamesakes(submissions: readonly Submission[]): boolean {
    const count = this.namesakes.size;
    for (const [i, match] of this.matches.entries()) {
      const { files, rivals } = submissions[i]!;
      const hashes = (rivals?.attempts ?? [{ files }]).map((each) => each.files.size > 0 && hashOfFiles(each.files));
      if (match?.isByName !== true || hashes.includes(match.row.result.filesHash ?? false)) continue;
      if (borrowsFrom(this.students[i]!, match.row)) throw new UsageError(visibleText(aboutReturn(match.row.result)));
      this.namesakes.set(i, match.row.result.key);
    }
    return this.namesakes.size > count;
  }

  /** The roster or the course file may not allow for the rows of `separateNamesakes`. Then we say why these exist. */
  explaining(reading: Promise<FoundClass>): Promise<FoundClass> {
    const keys = [...this.namesakes.values()].join();
    const remedy = `Only the name connects a hand-in with ${keys}. If it is the same student, add --remove ${keys}.`;
    return reading.catch((error: unknown) => {
      throw error instanceof UsageError ? new UsageError(`${visibleText(remedy)} Otherwise: ${error.message}`) : error;
    });
  }

  /** A row without a grade is obsolete if its download is given again, and lacks only such rows. */
  private isSettled({ result }: SavedRow, absent: readonly SavedRow[]): boolean {
    const root = rootOf(result.source);
    const lacking = absent.filter((row) => rootOf(row.result.source) === root);
    return this.roots.has(root) && lacking.every((row) => ['ambiguous', 'unreadable'].includes(row.result.state));
  }

  /**
   * A row keeps its key, and so its folder.
   * @param proposed for the students of `withKept`, and then for those without a hand-in
   */
  keys(proposed: readonly string[]): readonly string[] {
    const earlier = [...this.matches.map((match) => match?.row), ...this.kept].map((row) => row?.result.key);
    const used = new Set(earlier);
    return proposed.map((base, i) => {
      let key = base;
      for (let n = 2; used.has(key); n++) key = `${base}-${n}`;
      used.add(earlier[i] ?? key);
      return earlier[i] ?? key;
    });
  }

  /**
   * Records what the roster and the course file say about each student.
   *
   * @returns for each student whose row is kept, a submission without files
   * @throws UsageError if a kept row does not fit this run
   */
  standIns(
    students: readonly KnownStudent[],
    keys: readonly string[],
    settings: readonly RowSettings[] = [],
  ): readonly (Submission | undefined)[] {
    const hasSameTests = this.saved === undefined || hasSameOwnTests(this.saved.ownTests, this.run.selection.course);
    students.forEach((student, i) => {
      const kept = this.kept[i - this.matches.length];
      const saved = kept ?? this.matches[i]?.row;
      const { typekv, version } = kept ?? { typekv: this.run.typekv, version: VERSION };
      const [rules, roster] = [rowRules(this.run.assignment, settings[i]), rosterHash(student)];
      this.records.set(keys[i]!, { student: forRecord(this.students[i]!), rules, roster, typekv, version });
      const changedRules =
        saved?.rules === undefined ? [] : [...differentRules(saved.rules, rules), ...(hasSameTests ? [] : ['tests'])];
      this.current.set(keys[i]!, { student, roster, changedRules });
    });
    if (this.kept.length > 0) checkKept(this.saved!, this.kept, this.current, this.run);
    const standIns = this.kept.map(({ result }) => ({ ...result, files: new Map() }));
    return [...this.matches.map(() => undefined), ...standIns];
  }

  /**
   * What this run has to grade.
   * @throws UsageError if work that is too late would replace work that was accepted
   */
  withoutKept(found: FoundClass): FoundClass {
    const kept = new Set(this.kept.map(({ result }) => result.key));
    found.submissions.forEach((submission, i) => checkNotTooLate(submission, this.matches[i]?.row, this.run));
    return { ...found, submissions: found.submissions.filter(({ key }) => !kept.has(key)) };
  }

  /** Adds the kept rows, and their problems, to the results of this run. */
  merged(results: ClassResults): ClassResults {
    if (this.kept.length === 0) return results;
    const rows = this.kept.map(({ result, typekv, version }): SubmissionResult => {
      const notes = result.notes.filter((note) => note !== OTHER_TYPEKV);
      const toCheck = predatesConfirmations(version) ? undefined : result.toCheck;
      return { ...result, toCheck, notes: typekv === this.run.typekv ? notes : [...notes, OTHER_TYPEKV] };
    });
    const { account, courseProblems = [] } = this.saved!.results;
    const problems = courseProblems.filter(({ subject }) => rows.some(({ key }) => key === subject));
    return {
      ...results,
      submissions: [...results.submissions, ...rows].sort((left, right) => (left.key < right.key ? -1 : 1)),
      account: [...account.filter(({ path }) => !this.roots.has(rootOf(path))), ...results.account],
      courseProblems: results.courseProblems && [...results.courseProblems, ...problems],
    };
  }

  record(): ClassRecord {
    const { options, selection, remove } = this.run;
    const removed = remove.length === 0 ? undefined : remove;
    const rows = Object.fromEntries(this.records);
    return { options, ownSourcesHash: ownSourcesHash(selection.course), removed, rows };
  }

  /** The grades of the folder that this run changes, in the order of their keys. */
  changes(results: ClassResults): readonly SubmissionChange[] {
    const replaced = this.replacedRows();
    return withDistinctNames(results.submissions).flatMap((after) => {
      const row = replaced.get(after.key);
      return (row && changedGrade(row.result, after, this.differences(row, after, results))) ?? [];
    });
  }

  /** What this run does to each row that it does not keep. The first run into a folder changes nothing. */
  history(results: ClassResults): readonly RowHistory[] {
    if (this.saved === undefined) return [];
    const replaced = this.replacedRows();
    const kept = new Set(this.kept.map(({ result }) => result.key));
    const gone = [...this.removed].map(({ result }) => {
      return { before: result, after: undefined, cause: this.run.remove.includes(result.key) ? REMOVED : SETTLED };
    });
    const graded = results.submissions.filter(({ key }) => !kept.has(key));
    const others = graded.flatMap((after): RowHistory | [] => {
      const row = replaced.get(after.key);
      if (row === undefined) return [];
      const causes = this.differences(row, after, results);
      const hasOtherFiles = row.result.filesHash !== after.filesHash;
      const cause = describeCauses(changedGrade(row.result, after, causes) ?? { hasOtherFiles, causes });
      return { before: row.result, after, cause: cause || GRADED_AGAIN };
    });
    const added = graded.filter(({ key }) => !replaced.has(key));
    return [...gone, ...others, ...historyWithoutHandIn(this.saved.results, added)];
  }

  /** The saved rows of the students of this run, by key. */
  private replacedRows(): ReadonlyMap<string | undefined, SavedRow | undefined> {
    return new Map(this.matches.map((match) => [match?.row.result.key, match?.row]));
  }

  private differences(row: SavedRow, after: SubmissionResult, { options }: ClassResults): ChangeCauses {
    const earlier = this.saved!.results.options;
    const { changedRules, roster } = this.current.get(after.key)!;
    return {
      hasOtherOptions:
        String(earlier.parts) !== String(options.parts) ||
        differentOptions(fromStored(earlier), fromStored(options)).length > 0,
      hasOtherCourse: changedRules.length > 0,
      // The hash includes the time of the hand-in and its notes, which other files change, too.
      hasOtherRoster: (row.roster ?? roster) !== roster && row.result.filesHash === after.filesHash,
      typekv: row.typekv === this.run.typekv ? undefined : { version: row.version },
    };
  }

  /** Says what becomes of the rows of the folder. */
  remarks({ submissions }: FoundClass): readonly string[] {
    const added = this.matches.flatMap((match, i) => (match === undefined ? submissions[i]!.key : []));
    const keysOf = (rows: Iterable<SavedRow>): string[] => Array.from(rows, ({ result }) => result.key);
    const keeps = `The folder keeps ${quantity(this.kept.length, 'submission')} from earlier runs`;
    // The problem of a namesake has its own advice about --remove.
    const hasNamesake = submissions.some(({ namesake }) => namesake !== undefined);
    const older = this.kept.filter(({ typekv }) => typekv !== this.run.typekv);
    return [
      ...remark(keeps, keysOf(this.kept), hasNamesake ? '' : 'To remove one, use --remove KEY.'),
      ...remark('Graded by another version of TypeKV', keysOf(older), GRADE_OLDER),
      ...remark('New in the folder', this.kept.length === 0 ? [] : added),
      ...remark('No longer in the folder', keysOf(this.removed)),
    ];
  }
}

function aboutReturn({ key, source }: SubmissionResult): string {
  return (
    `The row ${key} has the files of ${source}, but the download has other files. Nothing was changed. ` +
    `To keep them, name them with 'use' in the course file. To grade those of the download, add --remove ${key}.`
  );
}

function remark(text: string, keys: readonly string[], advice = ''): string[] {
  return keys.length === 0 ? [] : [visibleText(`${text}: ${listed(keys)}. ${advice}`)];
}

/** A hand-in that came by email keeps the account that the platform has given to its student. */
function withAccount(student: Student, earlier: Student | undefined): Student {
  if (student.platform !== undefined || earlier?.platform === undefined) return student;
  const { name, id, email, platform, members } = earlier;
  const feedbackPath = earlier.attempts.findLast((attempt) => attempt.feedbackPath !== undefined)?.feedbackPath;
  const attempts = student.attempts.map((attempt) => ({ ...attempt, feedbackPath }));
  return { ...student, name, id, email, platform, members, attempts, hasBorrowedAccount: true };
}

function rootOf(source: string): string | undefined {
  return isRepositoryAddress(source) ? undefined : source.split('/')[0];
}

/** Folders of results store this hash, so its fields and their order never change. */
function rosterHash(student: KnownStudent): string {
  const { name, id, email, login, members, notes, ambiguity, rosterProblem, attempts } = student;
  const { time, extension, unclearDeadline } = attempts.at(-1)!;
  const facts = [name, id, email, login, members, notes, ambiguity, rosterProblem, time];
  if ((extension ?? unclearDeadline) !== undefined) facts.push(extension, unclearDeadline);
  return createHash('sha256').update(JSON.stringify(facts)).digest('hex');
}
