/** What the history of a repository says about the commit that is graded. */
import type { CoursePart } from '#grader/catalogue/course-part';
import { isStub } from '#grader/next/find-stub';
import { isForeign } from '#server/system/list-files';

import type { TreeNode } from './file-tree';
import type { HandInOptions, LastChange, RepositoryCommit } from './hand-in';
import { FILE_BYTES_MAX, decodeSource } from './part-files';
import type { Branch, GitRepository, LoggedCommit } from './repository';
import { type CommitFiles, FileComparison } from './same-files';
import { ownFiles } from './used-files';

/** Each commit that changes no code costs several processes, so we look through this many in a row. */
const SKIPPED_COMMITS_MAX = 100;
/** The commits without the files through which we look for an earlier version. */
const EMPTY_COMMITS_MAX = 10;

/** A commit that changes a graded file, and does not count. */
export interface LaterChange {
  readonly branch: Branch;
  readonly commit: string;
  /** The author's date. */
  readonly written: string;
}

export class GradedCommit {
  private readonly comparison: FileComparison;

  /**
   * @param root the path of the commit's top folder in the hand-in
   * @param others the last commits of the branches that could have counted instead, the default branch first
   */
  constructor(
    private readonly git: GitRepository,
    private readonly repository: RepositoryCommit,
    readonly root: string,
    private readonly others: readonly Branch[],
    private readonly options: Pick<HandInOptions, 'course' | 'isSameCode'>,
  ) {
    this.comparison = new FileComparison(git, options);
  }

  /** @param files those that the part uses, at least one */
  async lastChange(part: CoursePart, files: readonly TreeNode[]): Promise<LastChange> {
    const { changes, paths } = await this.codeChanges(this.pathsOf(files));
    const { commit, time } = changes[0]!;
    const before = await this.git.find(`${commit}^`);
    // A merge brings work that was committed before it, and so does the squashed copy of a branch.
    const { written } =
      (await this.originalOf(commit, paths)) ?? changes.find(({ parents }) => parents.length < 2) ?? changes[0]!;
    const latest = await this.git.latestAncestor(commit);
    return {
      commit,
      time,
      ...(Date.parse(written) !== Date.parse(time) && { written }),
      ...(before !== undefined && (await this.hasWork(before.commit, part)) && { hasEarlierWork: true }),
      ...(Date.parse(latest.time) > Date.parse(time) && { ancestorTime: latest.time }),
      ...(this.git.isShallowAt(commit) && { isShallow: true }),
    };
  }

  /** The history of some files, the last commit first. It begins with the last change of their code. */
  private async codeChanges(
    graded: readonly string[],
  ): Promise<{ readonly changes: readonly LoggedCommit[]; readonly paths: readonly string[] }> {
    let paths = graded;
    let changes = await this.git.changes(this.repository.commit, paths);
    for (let skipped = 0; skipped < SKIPPED_COMMITS_MAX; skipped++) {
      const earlier = await this.sameCodeBefore(changes[0]!, paths);
      if (earlier === undefined) break;
      ({ paths } = earlier);
      changes = await this.git.changes(earlier.commit, paths);
    }
    return { changes, paths };
  }

  private async sameCodeBefore(
    { commit, parents }: LoggedCommit,
    paths: readonly string[],
  ): Promise<CommitFiles | undefined> {
    for (const parent of parents) {
      const found = await this.comparison.findSameCode({ commit, paths }, await this.lastWithFiles(parent, paths));
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** On a website, students move a project by deleting it in one commit, and uploading it in another. */
  private async lastWithFiles(start: string, paths: readonly string[]): Promise<string> {
    let commit: string | undefined = start;
    for (let steps = 0; commit !== undefined && steps < EMPTY_COMMITS_MAX; steps++) {
      if ((await this.comparison.placesIn(commit, paths)).length > 0) return commit;
      commit = (await this.git.find(`${commit}^`))?.commit;
    }
    return start;
  }

  /** The last change on another branch that has some files exactly as the commit `copy` has them. */
  private async originalOf(copy: string, paths: readonly string[]): Promise<{ readonly written: string } | undefined> {
    const contentIn = async (commit: string): Promise<string> =>
      (await this.git.entries(commit)).flatMap(({ names, id }) => (paths.includes(names.join('/')) ? id : [])).join();
    const graded = await contentIn(copy);
    for (const { commit } of this.others.filter(({ isDefault }) => !isDefault)) {
      if ((await contentIn(commit)) !== graded) continue;
      const [change] = await this.git.changes(commit, paths, this.repository.commit);
      if (change !== undefined) return change;
    }
    return undefined;
  }

  /** The changes of some files that the graded commit lacks, without those that it has superseded on another branch. */
  async laterChanges(files: readonly TreeNode[]): Promise<readonly LaterChange[]> {
    if (files.length === 0 || this.others.length === 0) return [];
    const { commit } = this.repository;
    const paths = this.pathsOf(files);
    const graded = Date.parse((await this.codeChanges(paths)).changes[0]!.written);
    const found: LaterChange[] = [];
    for (const branch of this.others) {
      const all = await this.git.changes(branch.commit, paths, commit);
      if (all.length === 0 || (await this.hasOnlyMoved({ commit, paths }, branch.commit))) continue;
      const changes = all.filter(({ written }) => branch.isDefault || Date.parse(written) >= graded);
      // Leave out the oldest commits, as long as they change no code.
      for (let skipped = 0; skipped < SKIPPED_COMMITS_MAX && changes.length > 0; skipped++) {
        if ((await this.sameCodeBefore(changes.at(-1)!, paths))?.paths !== paths) break;
        changes.pop();
      }
      for (const change of changes) found.push({ ...change, branch });
    }
    return found;
  }

  private async hasOnlyMoved(files: CommitFiles, later: string): Promise<boolean> {
    const found = await this.comparison.findSameCode(files, later);
    return found !== undefined && found.paths !== files.paths;
  }

  /** The first branch or stash with work on a part, in a file that the graded commit does not have in this form. */
  async branchWithWork(part: CoursePart): Promise<Branch | undefined> {
    const graded = new Set((await this.git.entries(this.repository.commit)).map(({ id }) => id));
    const stash = await this.git.find('refs/stash');
    const branches = [...this.others, ...(stash ? [{ ...stash, name: 'stash', isDefault: false }] : [])];
    for (const branch of branches) if (await this.hasWork(branch.commit, part, graded)) return branch;
    return undefined;
  }

  /** @param ignored the hashes of contents that do not count */
  private async hasWork(commit: string, part: CoursePart, ignored: ReadonlySet<string> = new Set()): Promise<boolean> {
    const names = ownFiles(part).map((path) => path.slice(part.folder.length + 1));
    const isElsewhere = (name: string): boolean =>
      isForeign(name) || name === 'reference' || (name !== part.folder && this.options.course.folders.includes(name));
    for (const { id, kind, size, names: path, read } of await this.git.entries(commit)) {
      if (kind !== 'file' || size > FILE_BYTES_MAX || ignored.has(id)) continue;
      if (
        names.includes(path.at(-1)!) &&
        !path.some(isElsewhere) &&
        !isStub(decodeSource(await read()) ?? '', this.options.course)
      )
        return true;
    }
    return false;
  }

  private pathsOf(files: readonly TreeNode[]): readonly string[] {
    return files.map(({ path }) => path.slice(this.root === '' ? 0 : this.root.length + 1));
  }
}
