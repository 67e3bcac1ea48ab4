/** What the history of a repository says about the commit that is graded. */
import type { Course } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import { isStub } from '#grader/next/find-stub';
import { isForeign } from '#server/system/list-files';

import type { TreeNode } from './file-tree';
import type { LastChange, RepositoryCommit } from './hand-in';
import { FILE_BYTES_MAX, decodeSource } from './part-files';
import type { Branch, GitRepository } from './repository';
import { ownFiles } from './used-files';

/** A commit that changes a graded file, and does not count. */
export interface LaterChange {
  readonly branch: Branch;
  readonly commit: string;
  /** The author's date. */
  readonly written: string;
}

export class GradedCommit {
  /**
   * @param root the path of the commit's top folder in the hand-in
   * @param others the last commits of the branches that could have counted instead, the default branch first
   */
  constructor(
    private readonly git: GitRepository,
    private readonly repository: RepositoryCommit,
    private readonly root: string,
    private readonly others: readonly Branch[],
    private readonly course: Course,
  ) {}

  /** @param files those that the part uses, at least one */
  async lastChange(part: CoursePart, files: readonly TreeNode[]): Promise<LastChange> {
    const paths = this.pathsOf(files);
    const changes = await this.git.changes(this.repository.commit, paths);
    const { commit, time } = changes[0]!;
    const before = await this.git.find(`${commit}^`);
    // A merge brings work that was committed before it, and so does the squashed copy of a branch.
    const { written } = (await this.originalOf(paths)) ?? changes.find(({ isMerge }) => !isMerge) ?? changes[0]!;
    const latest = await this.git.latestAncestor(commit);
    return {
      ...{ commit, time },
      ...(Date.parse(written) !== Date.parse(time) && { written }),
      ...(before !== undefined && (await this.hasWork(before.commit, part)) && { hasEarlierWork: true }),
      ...(Date.parse(latest.time) > Date.parse(time) && { ancestorTime: latest.time }),
      ...(this.git.isShallowAt(commit) && { isShallow: true }),
    };
  }

  /** The last change on another branch that has some files exactly as the graded commit has them. */
  private async originalOf(paths: readonly string[]): Promise<{ readonly written: string } | undefined> {
    const contentIn = async (commit: string): Promise<string> =>
      (await this.git.entries(commit)).flatMap(({ names, id }) => (paths.includes(names.join('/')) ? id : [])).join();
    const graded = await contentIn(this.repository.commit);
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
    const graded = Date.parse((await this.git.changes(commit, paths))[0]!.written);
    const found: LaterChange[] = [];
    for (const branch of this.others)
      for (const change of await this.git.changes(branch.commit, paths, commit))
        if (branch.isDefault || Date.parse(change.written) >= graded) found.push({ ...change, branch });
    return found;
  }

  /** The first branch that has work on a part in a file that the graded commit does not have in this form. */
  async branchWithWork(part: CoursePart): Promise<Branch | undefined> {
    const graded = new Set((await this.git.entries(this.repository.commit)).map(({ id }) => id));
    for (const branch of this.others) if (await this.hasWork(branch.commit, part, graded)) return branch;
    return undefined;
  }

  /** @param ignored the hashes of contents that do not count */
  private async hasWork(commit: string, part: CoursePart, ignored: ReadonlySet<string> = new Set()): Promise<boolean> {
    const names = ownFiles(part).map((path) => path.slice(part.folder.length + 1));
    const isElsewhere = (name: string): boolean =>
      isForeign(name) || name === 'reference' || (name !== part.folder && this.course.folders.includes(name));
    for (const { id, kind, size, names: path, read } of await this.git.entries(commit)) {
      if (kind !== 'file' || size > FILE_BYTES_MAX || ignored.has(id)) continue;
      if (
        names.includes(path.at(-1)!) &&
        !path.some(isElsewhere) &&
        !isStub(decodeSource(await read()) ?? '', this.course)
      )
        return true;
    }
    return false;
  }

  private pathsOf(files: readonly TreeNode[]): readonly string[] {
    return files.map(({ path }) => path.slice(this.root === '' ? 0 : this.root.length + 1));
  }
}
