/** A file, an archive or a repository cannot be read. The message says why, in sentences. */
export class Unreadable extends Error {
  override readonly name = 'Unreadable';
}

/** The reason why an input cannot be read. Errors of the file system count, too. Any other error is thrown again. */
export function reasonOf(error: unknown): string {
  if (error instanceof Unreadable) return error.message;
  if (typeof error === 'object' && error !== null && 'syscall' in error && 'code' in error)
    return `It cannot be read (${String(error.code)}).`;
  throw error;
}
