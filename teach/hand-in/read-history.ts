/** What the repositories of a hand-in say about the graded parts: how old they are, and what work is left out. */
import type { CoursePart } from '#grader/catalogue/course-part';

import type { Version } from './choose-files';
import type { GradedCommit, LaterChange } from './graded-commit';
import type { HandInOptions, LastChange, RepositoryCommit } from './hand-in';
import { type Branch, isoTime } from './repository';
import { gradedParts, untouchedParts, usedFiles } from './used-files';

export interface History {
  /** See `RepositoryCommit.lastChanges`. */
  readonly lastChanges?: Readonly<Record<string, LastChange>>;
  /** See `RepositoryCommit.isLatest`. */
  readonly isLatest?: true;
  /** See `RepositoryCommit.leftOut`. */
  readonly leftOut?: string;
  /** See `RepositoryCommit.isLeftOutLate`. */
  readonly isLeftOutLate?: true;
  /** If a graded part has work only in a commit that does not count: which one, and what the instructor can do. */
  readonly workElsewhere?: string;
  readonly notes: readonly string[];
}

type Commits = ReadonlyMap<RepositoryCommit, GradedCommit>;
/** A file that is graded, with its path in the solution. */
type Taken = Version & { readonly key: string };

/** @throws Unreadable if git cannot read the history */
export async function readHistory(commits: Commits, taken: readonly Taken[], options: HandInOptions): Promise<History> {
  const parts = gradedParts(options);
  const used = new Map(parts.map((part) => [part, commits.size === 0 ? [] : usedFiles(part, taken, options)]));
  const lastChanges: Record<string, LastChange> = {};
  const notes: string[] = [];
  const later: LaterChange[] = [];
  let isLatest = options.commit !== undefined && 'before' in options.commit;
  for (const [repository, commit] of commits) {
    const filesIn = (files: readonly Taken[]): Taken['file'][] =>
      files.filter(({ candidate }) => candidate.repository === repository).map(({ file }) => file);
    const changes = await commit.laterChanges(filesIn([...new Set([...used.values()].flat())]));
    const branches = [...new Set(changes.map(({ branch }) => branch))];
    for (const change of changes) later.push(change);
    isLatest &&= !branches.some(({ isDefault }) => isDefault);
    notes.push(...notesOn(branches, options));
    for (const [part, files] of options.commit === undefined ? [] : used) {
      if (filesIn(files).length === 0) continue;
      const { name } = part;
      const change = await commit.lastChange(part, filesIn(files));
      if (!(Date.parse(lastChanges[name]?.time ?? '') > Date.parse(change.time))) lastChanges[name] = change;
    }
  }
  return {
    ...(Object.keys(lastChanges).length > 0 && { lastChanges }),
    ...(isLatest && { isLatest }),
    ...describeLeftOut(later, options),
    workElsewhere: options.hasLaterRival ? undefined : await findWork(commits, untouchedParts(options, taken), options),
    notes,
  };
}

function limitOf(commit: HandInOptions['commit']): Date | undefined {
  return commit && ('before' in commit ? commit.before : commit.until);
}

/** Work can miss the graded commit although it was early enough: on a branch, or through a rebase or a wrong clock. */
function describeLeftOut(
  changes: readonly LaterChange[],
  options: HandInOptions,
): Pick<History, 'leftOut' | 'isLeftOutLate'> {
  const { commit, printTime = isoTime } = options;
  const timely = changes.find(({ written }) => Date.parse(written) <= (limitOf(commit)?.getTime() ?? Infinity));
  const change = timely ?? changes.findLast(({ branch }) => branch.isDefault);
  if (change === undefined) return {};
  const leftOut =
    `The commit ${change.commit.slice(0, 12)} on ${change.branch.name}, first made at ` +
    `${printTime(new Date(change.written))}, changes graded files and does not count. ` +
    "To accept it, name it with 'revision', and give its time with 'submitted'.";
  return timely === undefined ? { leftOut, isLeftOutLate: true } : { leftOut };
}

function notesOn(branches: readonly Branch[], { commit, printTime = isoTime }: HandInOptions): readonly string[] {
  const others = branches.filter(({ isDefault }) => !isDefault).map(({ name }) => name);
  const limit = branches[0]?.isDefault === true ? limitOf(commit) : undefined;
  return [
    ...(limit === undefined
      ? []
      : [`The last commit until ${printTime(limit)} counts. Later ones change graded files.`]),
    ...(others.length === 0 ? [] : [`Later commits on ${others.slice(0, 4).join(' and ')} do not count.`]),
  ];
}

async function findWork(
  commits: Commits,
  untouched: readonly CoursePart[],
  { printTime = isoTime }: HandInOptions,
): Promise<string | undefined> {
  for (const [graded, commit] of commits)
    for (const part of untouched) {
      const branch = await commit.branchWithWork(part);
      if (branch === undefined) continue;
      const [counting, other] = [graded.commit, branch.commit].map((hash) => hash.slice(0, 12));
      return (
        `The commit that counts (${counting}) has no work on ${part.name}, but there is some on ${branch.name}. ` +
        `Its last commit (${other}) is of ${printTime(new Date(branch.time))}. ` +
        "In the course file, name the student's branch with 'revision', accept late work with 'extension', or " +
        "enter a 'score'."
      );
    }
  return undefined;
}
