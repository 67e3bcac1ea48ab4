/** What the search of a hand-in has found, and what became of each file. */
import type { Course } from '#grader/catalogue/course';

import { HandInAllowances } from './allowance';
import type { TreeFile, TreeFolder, TreeNode } from './file-tree';
import type { GradedCommit } from './graded-commit';
import type { FileAccount, RepositoryCommit } from './hand-in';

/** A file that may be graded. */
export interface SourceFile {
  readonly file: TreeFile;
  /** Its path from the part's folder. For a helper, it begins with `../`. */
  readonly name: string;
  readonly bytes: Uint8Array;
  /** Equal for two files that differ only in their encoding and their line ends. */
  readonly text: string;
  /** False for an untouched stub. */
  readonly isWork: boolean;
}

/** One version of a part: a folder of the part, or loose files. */
export interface Candidate {
  readonly part: string;
  /** What messages call it, and what the instructor writes to choose it. */
  readonly path: string;
  readonly files: readonly SourceFile[];
  readonly isLoose: boolean;
  /** What the student's own `grade` takes instead of this candidate. */
  readonly shadowedBy: string | undefined;
  readonly repository: RepositoryCommit | undefined;
  /** The notes that apply if the candidate is graded. */
  readonly notes: readonly string[];
}

/** Something that may have the student's work, but cannot be read. */
export interface Obstacle {
  readonly node: TreeNode;
  readonly reason: string;
}

export class HandInFindings {
  readonly candidates: Candidate[] = [];
  readonly obstacles: Obstacle[] = [];
  readonly notes: string[] = [];
  /** The commits that were searched. */
  readonly commits = new Map<RepositoryCommit, GradedCommit>();
  /** The contents of the archives and repositories that were opened. */
  readonly contents = new Map<TreeNode, TreeFolder>();
  /** The folders whose children were looked at. */
  readonly searched = new Set<TreeNode>();
  /** The repositories that were not cloned. */
  readonly skipped = new Set<TreeNode>();
  private readonly marks = new Map<TreeNode, Omit<FileAccount, 'path'>>();

  constructor(
    readonly course: Course,
    readonly allowances = new HandInAllowances(),
  ) {}

  /** A file can belong to several candidates. It is used if one of them uses it. */
  mark(node: TreeNode, use: FileAccount['use'], reason: string): void {
    if (this.marks.get(node)?.use !== 'used') this.marks.set(node, { use, reason });
  }

  /** Changes the marks of the used files, if the hand-in turns out to have a problem. */
  withdraw(use: FileAccount['use'], reason: string): void {
    for (const [node, mark] of this.marks)
      if (mark.use === 'used' && !this.skipped.has(node)) this.marks.set(node, { use, reason });
  }

  /** Accounts for every file below a node. A folder or an archive without anything of interest is one entry. */
  accountOf(node: TreeNode): readonly FileAccount[] {
    const path = node.kind === 'folder' ? `${node.path}/` : node.path;
    const mark = this.marks.get(node);
    if (mark !== undefined) return [{ path, ...mark }];
    const folder = this.contents.get(node) ?? node;
    const isOpen = folder.kind === 'folder' && this.searched.has(folder);
    const inner = isOpen ? folder.children().flatMap((child) => this.accountOf(child)) : [];
    if (inner.some(({ reason }) => reason !== NO_PART) || node.path === '') return inner;
    return [{ path, use: 'ignored', reason: NO_PART }];
  }
}

const NO_PART = 'It belongs to no graded part.';
