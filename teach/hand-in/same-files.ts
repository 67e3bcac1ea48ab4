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

  /** Finds the same code in another commit. A file may be elsewhere only if there is no work at its own path. */
  async findSameCode(files: CommitFiles, commit: string): Promise<CommitFiles | undefined> {
    const inPlace = { commit, paths: files.paths };
    if (await this.haveSameCode(files, inPlace)) return inPlace;
    const moved = await this.pathsWithoutWork(inPlace);
    for (const place of moved.length === 0 ? [] : await this.placesIn(commit, moved)) {
      const found = { commit, paths: files.paths.map((path) => place[moved.indexOf(path)] ?? path) };
      if (await this.haveSameCode(files, found)) return found;
    }
    return undefined;
  }

  /** For each folder of a commit that may have these files, the paths that they have there. Case does not matter. */
  async placesIn(commit: string, paths: readonly string[]): Promise<readonly (readonly string[])[]> {
    let folder = paths[0]!;
    do folder = folder.replace(/[^/]*\/?$/, '');
    while (!paths.every((path) => path.startsWith(folder)));
    const inFolder = paths.map((path) => path.slice(folder.length).toLowerCase());
    const all = (await this.git.entries(commit)).map(({ names }) => names.join('/'));
    const spellings = new Map(all.map((path) => [path.toLowerCase(), path]));
    return [...spellings.keys()]
      .filter((path) => `/${path}`.endsWith(`/${inFolder[0]}`) && !/(?:^|\/)reference\//.test(path))
      .slice(0, PLACES_MAX)
      .map((path) => path.slice(0, -inFolder[0]!.length))
      .map((other) => inFolder.map((path) => spellings.get(other + path) ?? other + path));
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

  private async pathsWithoutWork(files: CommitFiles): Promise<readonly string[]> {
    const paths: string[] = [];
    for (const [i, entry] of (await this.entriesOf(files)).entries())
      if (entry === undefined || isStub((await readText(entry)) ?? '', this.options.course))
        paths.push(files.paths[i]!);
    return paths;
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
