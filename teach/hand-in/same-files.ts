/** Compares the graded files of two commits, even if the project has moved between them. */
import { isStub } from '#grader/next/find-stub';

import type { HandInOptions } from './hand-in';
import { FILE_BYTES_MAX, decodeSource } from './part-files';
import type { CommitEntry, GitRepository } from './repository';

/** Some files as one commit has them. */
export interface CommitFiles {
  readonly commit: string;
  readonly paths: readonly string[];
}

/** A commit can have many copies of a project, and each costs a comparison. */
const PLACES_MAX = 10;

export class FileComparison {
  constructor(
    private readonly git: GitRepository,
    private readonly options: Pick<HandInOptions, 'course' | 'isSameCode'>,
  ) {}

  /** Finds the same code in another commit. It may be in another folder only if there is no work at its own paths. */
  async findSameCode(files: CommitFiles, commit: string): Promise<CommitFiles | undefined> {
    const inPlace = { commit, paths: files.paths };
    if (await this.haveSameCode(files, inPlace)) return inPlace;
    if (await this.hasWork(inPlace)) return undefined;
    for (const place of await this.placesIn(commit, files.paths))
      if (await this.haveSameCode(files, place)) return place;
    return undefined;
  }

  /** The folders of a commit that may have these files, each with the paths that they would have there. */
  async placesIn(commit: string, paths: readonly string[]): Promise<readonly CommitFiles[]> {
    let folder = paths[0]!;
    do folder = folder.replace(/[^/]*\/?$/, '');
    while (!paths.every((path) => path.startsWith(folder)));
    const inFolder = paths.map((path) => path.slice(folder.length));
    const others = (await this.git.entries(commit))
      .map(({ names }) => names.join('/'))
      .filter((path) => `/${path}`.endsWith(`/${inFolder[0]}`) && !/(?:^|\/)reference\//.test(path))
      .map((path) => path.slice(0, -inFolder[0]!.length));
    return others.slice(0, PLACES_MAX).map((other) => ({ commit, paths: inFolder.map((path) => other + path) }));
  }

  private async haveSameCode(one: CommitFiles, other: CommitFiles): Promise<boolean> {
    const { isSameCode } = this.options;
    if (isSameCode === undefined) return false;
    const [lefts, rights] = [await this.entriesOf(one), await this.entriesOf(other)];
    for (const [i, left] of lefts.entries()) {
      const right = rights[i];
      if (left?.kind !== right?.kind) return false;
      if (left?.id === right?.id) continue;
      const [leftText, rightText] = [await readText(left!), await readText(right!)];
      if (leftText === undefined || rightText === undefined || !isSameCode(leftText, rightText)) return false;
    }
    return true;
  }

  private async hasWork(files: CommitFiles): Promise<boolean> {
    for (const entry of await this.entriesOf(files))
      if (entry !== undefined && !isStub((await readText(entry)) ?? '', this.options.course)) return true;
    return false;
  }

  /** In the order of the paths. */
  private async entriesOf({ commit, paths }: CommitFiles): Promise<readonly (CommitEntry | undefined)[]> {
    const byPath = new Map((await this.git.entries(commit)).map((entry) => [entry.names.join('/'), entry]));
    return paths.map((path) => byPath.get(path));
  }
}

async function readText({ kind, size, read }: CommitEntry): Promise<string | undefined> {
  return kind !== 'file' || size > FILE_BYTES_MAX ? undefined : decodeSource(await read());
}
