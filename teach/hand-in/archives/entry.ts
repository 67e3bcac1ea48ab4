import { Unreadable } from '#teach/hand-in/unreadable';

/** An entry of an archive or of a commit. */
export interface ArchiveEntry {
  /** The names of the folders above it, and its own name. */
  readonly names: readonly string[];
  readonly kind: 'file' | 'folder' | 'link' | 'submodule';
  readonly size: number;
  /** @throws Unreadable */
  read(): Promise<Uint8Array>;
}

/**
 * Splits a path as any tool writes it. Like `unzip`, it drops a drive letter, a leading slash, `.` and `..`, so no path
 * leads out of the archive. macOS writes accents as separate characters; they are composed.
 */
export function namesOf(path: string): readonly string[] {
  const names = path.normalize('NFC').replace(/^(?:[/\\]{2}\?[/\\])?[a-z]:(?=[/\\])/i, '');
  return names.split(/[/\\]/).filter((name) => !['', '.', '..'].includes(name));
}

/** Turns the error of a library into the reason why an archive cannot be read. */
export function damaged(error: unknown): Unreadable {
  if (error instanceof Unreadable) return error;
  const [sentence] = (error as Error).message.split(/\.(?: |$)/);
  return new Unreadable(`It is damaged or incomplete (${sentence}).`);
}
