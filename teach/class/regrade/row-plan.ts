/** Decides which stored rows a run replaces, keeps or removes, and which hand-ins only share the name of a row. */
import { UsageError } from '#grader/usage-error';
import { quantity } from '#kit/quantity';
import { visibleText } from '#kit/visible-text';
import type { Download, Student } from '#teach/class/downloads/student';
import type { SubmissionResult } from '#teach/class/results';
import type { FoundClass, Submission } from '#teach/class/submission';
import type { Roster } from '#teach/gradebook/roster';
import { isRepositoryAddress } from '#teach/hand-in/git-addresses';
import { hashOfFiles } from '#teach/hand-in/part-files';

import { type RunSettings, listed } from './check-kept';
import { type RowMatch, borrowsFrom, findRows, isMailedFor } from './same-student';
import { type SavedClass, type SavedRow, forRecord } from './saved-class';

const GRADE_OLDER = 'To grade them with this version, name their hand-ins. Their points can then change.';

/** `withKept` sets the public fields. */
export class RowPlan {
  /** The rows that `--remove` names. */
  private readonly named: readonly SavedRow[];
  removed = new Set<SavedRow>();
  /** By the position of a student in the download: the key of a row with which they share only the name. */
  private readonly namesakes = new Map<number, string>();
  /** The students of the run, and then those of the kept rows. */
  students: readonly Student[] = [];
  matches: readonly (RowMatch | undefined)[] = [];
  kept: readonly SavedRow[] = [];
  /** The names of the arguments, with which the paths in messages begin. */
  private roots: ReadonlySet<string | undefined> = new Set();

  /** @throws UsageError */
  constructor(
    private readonly saved: SavedClass | undefined,
    private readonly run: RunSettings,
  ) {
    this.named = run.remove.flatMap((key) => {
      const row = this.saved?.rows.find(({ result }) => result.key === key);
      if (row !== undefined) return [row];
      if (this.saved?.removed.includes(key) === true) return [];
      throw new UsageError(`--remove ${key}: ${run.out} has no hand-in with this key. The keys are in class.csv.`);
    });
  }

  /** The students of a download, followed by those whose rows are kept. */
  withKept({ students, account }: Download, roster?: Roster): readonly Student[] {
    const rows = this.saved?.rows ?? [];
    this.removed = new Set(this.named);
    this.matches = findRows(students.map(forRecord), rows, this.removed, roster).map((match, i) =>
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
    const authors = this.named.filter((other) => isMailedFor(row.student, other, this.saved!.rows));
    const author = authors.length === 1 && !this.named.includes(row) ? authors[0] : undefined;
    const earlier = this.named.find(({ result }) => result.key === namesake) ?? author ?? row;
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
    return (
      this.isInRun(result.source) && lacking.every((row) => ['ambiguous', 'unreadable'].includes(row.result.state))
    );
  }

  /** Whether a path is in one of the arguments of this run. */
  isInRun(path: string): boolean {
    return this.roots.has(rootOf(path));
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
