/** A file, an archive or a repository cannot be read. The message says why, in sentences. */
export class Unreadable extends Error {
  override readonly name = 'Unreadable';
}

/** The reason why an input cannot be read. Errors of the file system count, too. Any other error is thrown again. */
export function reasonOf(error: unknown): string {
  if (error instanceof Unreadable) return error.message;
  if (isSystemError(error)) return `It cannot be read (${String(error.code)}).`;
  throw error;
}

/** The reason for an error that no reader expects. */
export function internalReason(error: unknown): string {
  return `An internal error of TypeKV occurred while it was read (${String(error).slice(0, 200)}). Please report it.`;
}

/** The result of `reading`, or `undefined` if the input cannot be read. Any other error is thrown again. */
export async function unlessUnreadable<Result>(reading: Promise<Result>): Promise<Result | undefined> {
  try {
    return await reading;
  } catch (error) {
    if (error instanceof Unreadable || isSystemError(error)) return undefined;
    throw error;
  }
}

function isSystemError(error: unknown): error is { readonly code: unknown } {
  return typeof error === 'object' && error !== null && 'syscall' in error && 'code' in error;
}
