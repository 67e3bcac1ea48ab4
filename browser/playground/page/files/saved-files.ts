import { diffArrays } from 'diff';
import type { Files } from '../../program/interface';
import { type Version, includes, latestVersions, vectorAfter } from './file-versions';
import { isUntouched } from './untouched';
import type { VersionStorage } from './version-storage';

/**
 * The files of a solution in one tab. Edited files are saved in the browser's storage; all others are the site's stubs.
 */
export class SavedFiles {
  /** The version of each file that this tab shows. A file that was never edited has none. */
  private readonly shown = new Map<string, Version>();
  /** Files whose shown version exists only in this tab. */
  private readonly unsaved = new Set<string>();
  /** Stored versions that are concurrent with the shown one, and have another text. */
  private readonly concurrent = new Map<string, readonly Version[]>();

  /** @param stubs `lab1/raw-api.ts` → text */
  constructor(
    private readonly stubs: Files,
    private readonly storage: VersionStorage,
  ) {
    this.refresh();
  }

  /** Whether all edits are saved in the browser's storage. */
  get complete(): boolean {
    return this.unsaved.size === 0;
  }

  /** The files that two tabs have changed concurrently. */
  get conflicts(): readonly string[] {
    return [...this.concurrent.keys()].sort();
  }

  read(path: string): string {
    return this.textOf(path, this.shown.get(path));
  }

  /** Whether the file exists. A file of the student's own no longer exists after `remove`. */
  has(path: string): boolean {
    return path in this.stubs || typeof this.shown.get(path)?.text === 'string';
  }

  /** All files, including those that the student has added. */
  all(): Files {
    const paths = new Set([...Object.keys(this.stubs), ...this.shown.keys()]);
    return Object.fromEntries(
      [...paths]
        .filter((path) => this.has(path))
        .sort()
        .map((path) => [path, this.read(path)]),
    );
  }

  /** The files that are no untouched stubs. The storage can have such stubs, from a project that was opened. */
  edited(): Files {
    return Object.fromEntries(
      Object.entries(this.all()).filter(([path, text]) => !isUntouched(path, text, this.stubs)),
    );
  }

  /** Saves an edit immediately, so that closing the tab loses nothing. */
  write(path: string, text: string): void {
    this.writeAfter(path, text, []);
  }

  /** Deletes a file of the student's own. */
  remove(path: string): void {
    this.writeAfter(path, undefined, []);
  }

  /** Resolves a conflict by merging the lines of all concurrent versions of the file. */
  merge(path: string): void {
    const others = this.concurrent.get(path) ?? [];
    const merged = others.reduce((text, other) => mergeTexts(text, this.textOf(path, other)), this.read(path));
    this.writeAfter(path, merged, others);
  }

  /**
   * Loads what other tabs have saved, without writing anything. A shown version is replaced only by a version that
   * includes all its edits.
   *
   * @param paths default: all files
   * @returns the files that were changed, added or deleted
   */
  refresh(paths: readonly string[] = [...this.storage.paths(), ...this.shown.keys()]): readonly string[] {
    return paths.filter((path) => {
      const [before, existed, shown] = [this.read(path), this.has(path), this.shown.get(path)];
      const stored = latestVersions(this.storage.versionsOf(path));
      const next = stored.find((version) => shown === undefined || includes(version, shown));
      if (next !== undefined) this.shown.set(path, next);
      this.compare(path, stored);
      return this.read(path) !== before || this.has(path) !== existed;
    });
  }

  /**
   * Saves `text` as a new version of the file, which supersedes the version that this tab shows.
   * @param merged further versions that were merged into `text`, and that the new version also supersedes
   */
  private writeAfter(path: string, text: string | undefined, merged: readonly Version[]): void {
    const equal = this.storage.versionsOf(path).filter((version) => this.textOf(path, version) === this.read(path));
    const shown = this.shown.get(path);
    const vector = vectorAfter([...(shown === undefined ? [] : [shown]), ...equal, ...merged], this.storage.tab);
    this.shown.set(path, {
      text: text === undefined || text === this.stubs[path] ? null : text,
      vector,
      writtenAtMs: Date.now(),
    });
    // Also retry the files that could not be saved earlier: the browser's storage may have room for them now.
    for (const each of new Set([path, ...this.unsaved])) {
      this.storage.add(each, this.shown.get(each)!);
      this.compare(each, latestVersions(this.storage.versionsOf(each)));
    }
  }

  /** Records whether the shown version is saved, and which stored versions are concurrent with it. */
  private compare(path: string, stored: readonly Version[]): void {
    const shown = this.shown.get(path);
    if (shown === undefined) return;
    if (stored.some((version) => includes(version, shown))) this.unsaved.delete(path);
    else this.unsaved.add(path);
    const others = stored.filter(
      (version) => !includes(shown, version) && this.textOf(path, version) !== this.read(path),
    );
    if (others.length === 0) this.concurrent.delete(path);
    else this.concurrent.set(path, others);
  }

  private textOf(path: string, version: Version | undefined): string {
    return version?.text ?? this.stubs[path] ?? '';
  }
}

/** A text with all lines of two texts. Lines that differ are between conflict markers, as in git. */
function mergeTexts(own: string, other: string): string {
  const merged: string[] = [];
  let [ownLines, otherLines]: [string[], string[]] = [[], []];
  const endDifference = (): void => {
    if (ownLines.length + otherLines.length === 0) return;
    merged.push('<<<<<<< this tab', ...ownLines, '=======', ...otherLines, '>>>>>>> another tab');
    [ownLines, otherLines] = [[], []];
  };
  for (const { added, removed, value } of diffArrays(own.split('\n'), other.split('\n'))) {
    if (removed) ownLines.push(...value);
    else if (added) otherLines.push(...value);
    else {
      endDifference();
      merged.push(...value);
    }
  }
  endDifference();
  return merged.join('\n');
}
