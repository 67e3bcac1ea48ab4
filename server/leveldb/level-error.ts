import { TypeKVError } from '#kit/errors';

/**
 * The `DiskError` for an error of LevelDB or the file system. A `TypeKVError` is returned unchanged.
 * @param what the operation that failed: `cannot write`
 */
export function levelError(what: string, error: unknown): TypeKVError {
  if (error instanceof TypeKVError) return error;
  const original = (error as LevelError).cause ?? (error as LevelError);
  if (!isLocked(error)) return new TypeKVError('DiskError', `${what}: ${original.message}`);
  const locked = new TypeKVError('DiskError', `${what}: another process or engine has it open; stop that one first`);
  return Object.assign(locked, { cause: original });
}

/**
 * The shape of LevelDB's errors. `instanceof Error` does not work, because errors from native code can belong to
 * another realm.
 */
interface LevelError {
  readonly message: string;
  readonly code?: string;
  /** The original error inside a wrapper such as "Database failed to open". */
  readonly cause?: LevelError;
}

/** Whether LevelDB refused to open a database because it is open already. It also accepts a `levelError`. */
export function isLocked(error: unknown): boolean {
  const { cause, code } = error as LevelError;
  return (cause?.code ?? code) === 'LEVEL_LOCKED' && !lacksLocks(error);
}

/** Whether LevelDB has met bytes in its files that it cannot have written. */
export function isCorruption(error: unknown): boolean {
  return (error as LevelError).code === 'LEVEL_CORRUPTION';
}

/** classic-level reports every failed call to lock as a held lock. On POSIX, only EAGAIN and EACCES mean that. */
const NO_LOCKS = /IO error: lock .*\/LOCK: (?!Resource temporarily unavailable|Permission denied|already held)/s;

/** Whether LevelDB refused to open a database because its drive cannot lock files. */
export function lacksLocks(error: unknown): boolean {
  const { cause, message } = error as LevelError;
  return NO_LOCKS.test(cause?.message ?? message);
}

/** Node names the code of an error. LevelDB has only the text of the C library, or that of Windows. */
const REMEDIES: readonly (readonly [cause: RegExp, remedy: string])[] = [
  [/\bENOSPC: |No space left on device|not enough space on the disk/, 'free some space on the disk'],
  // Older versions of libuv have no name for EDQUOT: it is 122 on Linux, and 69 on macOS.
  [/\bEDQUOT: |system error -(?:122|69)\b|quota exceeded/i, 'free some space, or ask for a larger disk quota'],
  [/\bEFBIG: |File too large/, 'raise the limit of the file size (ulimit -f)'],
  [/\bEROFS: |Read-only file system|media is write protected/, 'make the file system writable'],
  [
    /\b(?:EACCES|EPERM): |Permission denied|Operation not permitted|Access is denied/,
    'give this user permission to read and write the files',
  ],
  [/\bE[MN]FILE: |Too many open files/, 'raise the limit of open files (ulimit -n)'],
  [/\bENOMEM: |Cannot allocate memory/, 'free some memory'],
  [NO_LOCKS, 'move the directory to a drive that can lock files, such as a local disk'],
];

/**
 * What to do about an error whose cause is the machine, and not damaged data: `free some space on the disk`.
 * `undefined` for all other errors. It takes a message, because the error may come from another process.
 */
export function diskRemedy(message: string): string | undefined {
  return REMEDIES.find(([cause]) => cause.test(message))?.[1];
}

/** Appends the remedy to a message, as a sentence. @param otherwise the advice if there is no remedy */
export function withRemedy(message: string, otherwise?: string): string {
  const remedy = diskRemedy(message);
  const advice = remedy === undefined ? otherwise : `This is not damage to the data: ${remedy}, then try again.`;
  return advice === undefined ? message : `${message}. ${advice}`;
}
