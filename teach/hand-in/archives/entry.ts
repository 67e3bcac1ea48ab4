import { AllowanceExceeded } from '#teach/hand-in/allowance';
import { Unreadable } from '#teach/hand-in/unreadable';

/** An entry of an archive or of a commit. */
export interface ArchiveEntry {
  /** The names of the folders above it, and its own name. */
  readonly names: readonly string[];
  readonly kind: 'file' | 'folder' | 'link' | 'submodule';
  readonly size: number;
  /**
   * @param lengthMin the caller needs only this many bytes of the beginning, so the rest may be missing
   * @throws Unreadable
   */
  read(lengthMin?: number): Promise<Uint8Array>;
}

/**
 * Splits a path as any tool writes it. Like `unzip`, it drops a drive letter, a leading slash, `.` and `..`, so no path
 * leads out of the archive. macOS writes accents as separate characters; they are composed.
 */
export function namesOf(path: string): readonly string[] {
  const names = path.normalize('NFC').replace(/^(?:[/\\]{2}\?[/\\])?[a-z]:(?=[/\\])/i, '');
  return names.split(/[/\\]/).filter((name) => !['', '.', '..'].includes(name));
}

/** Installed packages are never graded, but they are most of an archive. Only their folders are listed. */
export class PackageFolders {
  private readonly seen = new Set<string>();

  /** Whether an entry is in a `node_modules/`, and is not the first there. */
  isRepeated(path: string): boolean {
    const index = path.search(/(?<![^/\\])node_modules[/\\]/);
    if (index < 0) return false;
    const parent = path.slice(0, index);
    if (this.seen.has(parent)) return true;
    this.seen.add(parent);
    return false;
  }
}

/** Replaces an entry in a `node_modules/` with that folder. */
export function withoutPackages(entry: ArchiveEntry): ArchiveEntry {
  const length = entry.names.indexOf('node_modules') + 1;
  if (length === 0 || length === entry.names.length) return entry;
  return { ...entry, names: entry.names.slice(0, length), kind: 'folder', size: 0 };
}

/** Turns the error of a library into the reason why an archive cannot be read. */
export function damaged(error: unknown): Error {
  if (error instanceof Unreadable || error instanceof AllowanceExceeded) return error;
  const [sentence] = (error as Error).message.split(/\.(?: |$)/);
  return new Unreadable(`It is damaged or incomplete (${sentence}).`);
}
