/**
 * Notices that TypeKV was replaced while a command runs. The command has the old modules, but loads further modules and
 * workers from the new files, so its verdicts would be false.
 */
import { once } from 'node:events';
import { type Stats, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import { pendingInstall } from '#harness/typescript/pending-install';

import { type TypekvState, typekvState } from './files-state';
import { typekvFingerprint } from './fingerprint';

export const REPLACED = 'TypeKV was replaced while this command ran. When the update is done, start the command again.';

const POLL_MS = 1_000;

export class RunningCode {
  private readonly replaced = new AbortController();
  /** Is aborted with a `UsageError` when a check finds that TypeKV was replaced, is missing, or is outdated. */
  readonly signal = this.replaced.signal;
  /** Resolves at the same time. */
  readonly whenReplaced = once(this.signal, 'abort').then(() => undefined);
  private readonly links: readonly string[];
  private readonly manifest: Stats | undefined;
  private state: TypekvState | undefined;
  private folderTimes: string;

  /**
   * @param root the real path of TypeKV's folder
   * @param starts folders in the project. pnpm keeps the old package, and changes only the project's link to it
   */
  constructor(
    private readonly root: string,
    starts: readonly string[] = [],
  ) {
    this.links = [...new Set(starts.flatMap(packagePlaces))].filter((place) => targetOf(place) === root);
    this.manifest = this.statusOf('package.json');
    this.state = typekvState(root, root === PROJECT_ROOT ? typekvFingerprint() : undefined);
    this.folderTimes = this.readFolderTimes();
  }

  /**
   * A fast check, whose result is in `signal`. Git creates new files, which changes the times of their folders. So it
   * looks at the files only after such a change.
   */
  abortIfReplaced(): void {
    if (this.signal.aborted) return;
    const times = this.readFolderTimes();
    if (times !== this.folderTimes) this.compare();
    this.folderTimes = times;
    if (this.isOtherPackage()) this.replaced.abort(new UsageError(REPLACED));
  }

  /** The periodic check. Only this one looks for an edition that awaits its installation, which spoils no result. */
  poll(): void {
    this.abortIfReplaced();
    if (this.signal.aborted) return;
    const pending = pendingInstall(this.root);
    if (pending !== undefined) this.replaced.abort(new UsageError(describePending(pending)));
  }

  /** A complete check, which also finds a file that was overwritten in place. Its result is in `signal`. */
  compare(now = typekvState(this.root, this.state)): void {
    const hasOtherCode = now?.hashWithoutReference !== this.state?.hashWithoutReference;
    if (hasOtherCode || this.isOtherPackage()) this.replaced.abort(new UsageError(REPLACED));
    this.state = now;
  }

  /** A complete check. @throws UsageError */
  throwIfReplaced(): void {
    this.compare();
    this.signal.throwIfAborted();
  }

  /** Two editions can have the same version, the same code and the same times of modification. */
  private isOtherPackage(): boolean {
    const [before, now] = [this.manifest, this.statusOf('package.json')];
    if (before === undefined || now === undefined) return true;
    if (this.links.some((link) => targetOf(link) !== this.root)) return true;
    // A new hard link also changes `ctime`, and some file systems have no stable inode numbers.
    return now.ctimeMs !== before.ctimeMs && (now.ino !== before.ino || now.birthtimeMs !== before.birthtimeMs);
  }

  private readFolderTimes(): string {
    // A package is replaced as a whole.
    if (IS_INSTALLED) return '';
    return (this.state?.folders ?? []).map((folder) => this.statusOf(folder)?.ctimeMs).join();
  }

  private statusOf(name: string): Stats | undefined {
    try {
      return statSync(join(this.root, name));
    } catch {
      return undefined;
    }
  }
}

/** A watch redraws its screen, so nobody would see a mere warning. */
function describePending({ archive, manager }: { readonly archive: string; readonly manager: string }): string {
  return (
    `package.json names ${archive}, which is not installed. ` +
    `Run ${manager} install, unless an update is running. Then start the command again.`
  );
}

/** The places where Node looks for the package from this folder. */
function packagePlaces(folder: string): string[] {
  const above = dirname(folder) === folder ? [] : packagePlaces(dirname(folder));
  return [join(folder, 'node_modules', 'typekv'), ...above];
}

function targetOf(path: string): string | undefined {
  try {
    return realpathSync(path);
  } catch {
    return undefined;
  }
}

let watched: RunningCode | undefined;

/** The code of this process. The first call starts to watch it, so a long command calls this at its start. */
export function runningCode(): RunningCode {
  if (watched !== undefined) return watched;
  const code = new RunningCode(PROJECT_ROOT, [process.cwd(), PROJECT_ROOT, process.argv[1] ?? PROJECT_ROOT]);
  setInterval(() => code.poll(), POLL_MS).unref();
  return (watched = code);
}

/** The cache of results looks at all files in each round of a watch. It shares their state, to save a second look. */
export function detectReplacement(now: TypekvState | undefined): boolean {
  watched?.compare(now);
  return watched?.signal.aborted === true;
}
