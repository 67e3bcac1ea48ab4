import { createHash } from 'node:crypto';
import { basename } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import type { PlannedTest } from '#grader/run/plan/plan';
import { foldersUpTo } from '#grader/run/plan/folders-up-to';
import type { PartFolders } from '#grader/worker/task';
import type { Part } from '#kit/parts';
import { isOfFirstRelease } from '#releases/first-release';

import { type FilesState, partState, typekvState } from './files-state';
import { readLastState, writeLastState } from './last-state';

/** Everything that the result of a test depends on. */
export interface TestInputs {
  /** Equal inputs have equal keys. */
  readonly key: string;
  /** Differs after a write to one of the files, also if the key is the same again. */
  readonly stamp: string;
}

/** TypeKV when this process first looked. */
let loaded: FilesState | undefined;

/**
 * `undefined` after an edit: this process and its workers may have loaded the old code, and another worker loads the
 * new one.
 */
function loadedState(): FilesState | undefined {
  const before = loaded ?? readLastState();
  const now = typekvState(PROJECT_ROOT, before);
  if (now !== undefined && now !== before) writeLastState(now);
  loaded ??= now;
  if (now === undefined || now.changedMs > performance.timeOrigin) return undefined;
  return now.stamp === loaded?.stamp ? now : undefined;
}

/**
 * The files that tests can load, as they are when it is made. The process that starts the grade reads them itself: it
 * does not ask a worker, in which the solution runs.
 */
export class InputFiles {
  private readonly typekv: FilesState | undefined;
  private readonly parts: ReadonlyMap<string, FilesState | undefined>;
  private readonly environment: readonly unknown[];

  /** @param root the folder of TypeKV */
  constructor(
    private readonly folders: PartFolders,
    root: string = PROJECT_ROOT,
  ) {
    this.typekv = root === PROJECT_ROOT ? loadedState() : typekvState(root);
    this.parts = new Map(Object.entries(folders).map(([part, folder]) => [part, partState(folder)]));
    const { versions, arch, platform, execArgv, env } = process;
    this.environment = [
      versions,
      arch,
      platform,
      execArgv,
      env['NODE_OPTIONS'],
      isOfFirstRelease(Object.values(folders)),
    ];
  }

  /**
   * @returns `undefined` if the result does not only depend on files and seeds, as on real sockets, or if a file cannot
   *   be read
   */
  of({ test, firstSeed, seeds, variation }: PlannedTest): TestInputs | undefined {
    if (test.kind === 'real' || variation !== undefined) return undefined;
    return this.inputsOf([test.id, firstSeed, seeds], foldersUpTo(test.part, this.folders));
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
