import { createHash } from 'node:crypto';
import { basename, join } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import type { PlannedTest } from '#grader/run/plan/plan';
import { foldersUpTo } from '#grader/run/plan/folders-up-to';
import type { PartFolders } from '#grader/worker/task';
import { readCacheFile } from '#harness/typescript/cache-file';
import type { Part } from '#kit/parts';

import { type FilesState, type TypekvState, partState, typekvState } from './files-state';
import { typekvFingerprint } from './fingerprint';
import { detectReplacement } from './running-code';

/** Everything that the result of a test depends on. */
export interface TestInputs {
  /** Equal inputs have equal keys. */
  readonly key: string;
  /** Changes with every write to one of the files, even if the key stays the same. */
  readonly stamp: string;
}

/** The hash of each part's files, by the path of its folder; empty if they cannot be read. */
export type PartHashes = Readonly<Record<string, string>>;

/** The fingerprint of TypeKV's files when this process first read it. */
let loaded: TypekvState | undefined;

/**
 * The fingerprint of the TypeKV code that this process runs. `undefined` after an edit, because some workers may then
 * have the old code and others the new.
 */
function loadedState(): FilesState | undefined {
  const now = loaded === undefined ? typekvFingerprint() : typekvState(PROJECT_ROOT, loaded);
  loaded ??= now;
  if (detectReplacement(now)) return undefined;
  if (now === undefined || now.changedMs > performance.timeOrigin) return undefined;
  return now.stamp === loaded?.stamp ? now : undefined;
}

/**
 * A fingerprint of the files that tests can load, taken at construction. The grader's main process reads them itself,
 * because workers run the solution and cannot be trusted.
 */
export class InputFiles {
  private readonly typekv: FilesState | undefined;
  private readonly parts: ReadonlyMap<string, FilesState | undefined>;
  private readonly environment: readonly unknown[];

  /** @param root the folder of TypeKV */
  constructor(
    private readonly folders: PartFolders,
    private readonly course: Course,
    root: string = PROJECT_ROOT,
  ) {
    this.typekv = root === PROJECT_ROOT ? loadedState() : typekvState(root);
    this.parts = new Map(Object.entries(folders).map(([part, folder]) => [part, partState(folder)]));
    const { versions, arch, platform, execArgv, env } = process;
    // npm's list of the installed packages differs between systems, so it is not part of TypeKV's fingerprint.
    const packages = readCacheFile(join(root, 'node_modules', '.package-lock.json'));
    this.environment = [
      createHash('sha256').update(packages).digest('hex'),
      versions,
      arch,
      platform,
      execArgv,
      env['NODE_OPTIONS'],
      env['DEBUG'],
    ];
  }

  get partHashes(): PartHashes {
    return Object.fromEntries([...this.parts].map(([part, state]) => [this.folders[part]!, state?.hash ?? '']));
  }

  /**
   * @returns `undefined` if the result depends on more than files and seeds (as on real sockets), or if a file cannot
   *   be read
   */
  of({ test, firstSeed, seeds, variation }: PlannedTest): TestInputs | undefined {
    if (test.kind === 'real' || variation !== undefined) return undefined;
    return this.inputsOf(
      [test.id, firstSeed, seeds, test.origin?.files],
      foldersUpTo(test.part, this.folders, this.course),
    );
  }

  /** The inputs of the type check, which reads imported files of all parts. */
  ofTypeCheck(graded: readonly Part[]): TestInputs | undefined {
    return this.inputsOf(
      graded.map(({ name }) => name),
      this.folders,
    );
  }

  private inputsOf(what: readonly unknown[], folders: PartFolders): TestInputs | undefined {
    const loaded = Object.entries(folders);
    const states = [this.typekv, ...loaded.map(([part]) => this.parts.get(part))].filter(
      (state) => state !== undefined,
    );
    if (states.length <= loaded.length) return undefined;
    const names = loaded.map(([part, folder]) => [part, basename(folder)]);
    const inputs = [...what, this.environment, names, states.map(({ hash }) => hash)];
    return {
      key: createHash('sha256').update(JSON.stringify(inputs)).digest('hex'),
      stamp: states.map(({ stamp }) => stamp).join(),
    };
  }
}
