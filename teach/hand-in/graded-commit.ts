/** What the history of a repository says about the commit that is graded. */
import { isStub } from '#grader/next/find-stub';
import { isForeign } from '#harness/workers/loader/similar-names';
import { PART_FOLDERS, type Part } from '#kit/parts';

import type { TreeNode } from './file-tree';
import type { LastChange, RepositoryCommit } from './hand-in';
import { decodeSource } from './part-files';
import type { Branch, GitRepository } from './repository';
import { ownFiles } from './used-files';

/** Larger files are no source files. */
const FILE_BYTES_MAX = 1_000_000;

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
  ) {}

  /** @param files at least one */
  async lastChange(files: readonly TreeNode[]): Promise<LastChange> {
    const { commit, time } = (await this.git.lastChange(this.repository.commit, this.pathsOf(files)))!;
    const latest = await this.git.latestAncestor(commit);
    return {
      ...{ commit, time },
      ...(Date.parse(latest.time) > Date.parse(time) && { ancestorTime: latest.time }),
      ...(this.git.isShallowAt(commit) && { isShallow: true }),
    };
  }

  /** The branches that have changed some of the files since the graded commit was made. */
  async branchesThatChange(files: readonly TreeNode[]): Promise<readonly Branch[]> {
    const { commit, time } = this.repository;
    const found: Branch[] = [];
    for (const branch of files.length === 0 ? [] : this.others) {
      if (!branch.isDefault && Date.parse(branch.time) < Date.parse(time)) continue;
      if ((await this.git.lastChange(branch.commit, this.pathsOf(files), commit)) !== undefined) found.push(branch);
    }
    return found;
  }

  /** The first branch that has work on a part in a file that the graded commit does not have in this form. */
  async branchWithWork(part: Part): Promise<Branch | undefined> {
    const names = ownFiles(part).map((path) => path.slice(part.folder.length + 1));
    const isElsewhere = (name: string): boolean =>
      isForeign(name) || name === 'reference' || (name !== part.folder && PART_FOLDERS.includes(name));
    const graded = new Set((await this.git.entries(this.repository.commit)).map(({ id }) => id));
    for (const branch of this.others)
      for (const { id, kind, size, names: path, read } of await this.git.entries(branch.commit)) {
        if (kind !== 'file' || size > FILE_BYTES_MAX || graded.has(id)) continue;
        if (!names.includes(path.at(-1)!) || path.some(isElsewhere)) continue;
        if (!isStub(decodeSource(await read()) ?? '')) return branch;
      }
    return undefined;
  }

  private pathsOf(files: readonly TreeNode[]): readonly string[] {
    return files.map(({ path }) => path.slice(this.root === '' ? 0 : this.root.length + 1));
  }
}
