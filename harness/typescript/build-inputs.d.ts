/** One entry of the cache of builds. Paths are absolute, or relative to `root`. */
export declare class BuildInputs<Result = unknown> {
  /**
   * @param root the folder of `package.json`
   * @param settings all that changes the result and is not a file. Like the result, it must be valid JSON.
   */
  constructor(root: string, name: string, settings?: unknown);
  /** Returns the saved result, and takes over its inputs. `undefined` if it is missing, damaged or outdated. */
  load(): Result | undefined;
  /** Call it before the file is read, so that an edit in between is noticed the next time. It need not exist. */
  add(path: string): void;
  /** Adds a folder and all folders below it, so that a new or removed file is noticed. */
  addTree(folder: string): void;
  /** For inputs that were added after they were read: whether one may have changed since `timeMs`. */
  hasChangedSince(timeMs: number): boolean;
  save(result: Result): void;
}
