import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { type GitResult, git, gitEnvironment } from '#grader/mutants/git';
import { MUTABLE_FOLDERS } from '#grader/mutants/mutants';

/** Two states of the project: a revision at which mutants and reference agree, and the working tree. */
export class ReferenceHistory {
  private readonly atBase = new Map<string, string | undefined>();
  /** The current paths of moved files, keyed by their paths at the revision. */
  private readonly moved: ReadonlyMap<string, string>;

  /**
   * @param root the project's folder, in a git repository
   * @throws UnknownRevision
   */
  constructor(
    private readonly root: string,
    readonly base: string,
  ) {
    const { status } = this.git('rev-parse', '--verify', '--quiet', '--end-of-options', `${base}^{commit}`);
    if (status !== 0) throw new UnknownRevision(base);
    this.moved = this.findMoved();
  }

  /** The file as it was at the revision; `undefined` if it did not exist. */
  before(path: string): string | undefined {
    if (!this.atBase.has(path)) {
      const { status, stdout } = this.git('show', `${this.base}:./${path}`);
      this.atBase.set(path, status === 0 ? stdout : undefined);
    }
    return this.atBase.get(path);
  }

  /** The current path of a file that had `path` at the base revision. It differs only if the file was moved. */
  pathNow(path: string): string {
    return this.moved.get(path) ?? path;
  }

  /**
   * Uses git's rename detection with a temporary index, so that it also finds a moved file that was not added to the
   * real index.
   */
  private findMoved(): ReadonlyMap<string, string> {
    const folder = mkdtempSync(join(tmpdir(), 'typekv-index-'));
    const mutable = MUTABLE_FOLDERS.filter((name) => existsSync(join(this.root, name)));
    try {
      const index = { ...gitEnvironment(), GIT_INDEX_FILE: join(folder, 'index') };
      this.required(git(this.root, index, 'read-tree', this.base));
      this.required(git(this.root, index, 'add', '--all', '--', ...mutable));
      const names = git(
        this.root,
        index,
        'diff',
        '--cached',
        '-M',
        '--relative',
        '--name-status',
        this.base,
        '--',
        ...mutable,
      );
      return new Map([...this.required(names).matchAll(/^R\d*\t(.+)\t(.+)$/gm)].map(([, from, to]) => [from!, to!]));
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }

  private git(...words: readonly string[]): GitResult {
    return git(this.root, gitEnvironment(), ...words);
  }

  private required({ status, stdout, stderr }: GitResult): string {
    if (status !== 0) throw new Error(`git failed: ${stderr.trim()}`);
    return stdout;
  }
}

/** A caller's mistake: git does not know the revision, or the folder is in no repository. */
export class UnknownRevision extends Error {
  constructor(revision: string) {
    super(`git knows no commit '${revision}' here.`);
  }
}
