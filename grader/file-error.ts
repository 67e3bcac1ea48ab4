/** A file system error, which names the failed operation and the file. */
export interface FileError extends Error {
  readonly code: string;
  readonly path?: string;
  /** The target of a copy or a rename. */
  readonly dest?: string;
}

/**
 * The error code of a missing file. When reading, it indicates a bug in TypeKV and not a problem of the user's machine.
 */
const MISSING = 'ENOENT';

const REASONS: Readonly<Record<string, string>> = {
  [MISSING]: 'no folder can be created there',
  EISDIR: 'this is a folder',
  EFBIG: 'the file is too large',
  EIO: 'the disk failed',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  EMFILE: 'this process has too many open files (ulimit -n)',
  ENFILE: 'this machine has too many open files',
  EROFS: 'the file system is read-only',
  ENOSPC: 'the disk is full',
  EDQUOT: 'the disk quota is used up',
  ENOTDIR: 'a folder of the path is a file',
  EEXIST: 'a file has this name',
  EBUSY: 'another program uses it',
  ENOTEMPTY: 'the folder still has files',
  ENAMETOOLONG: 'the path is too long',
  ELOOP: 'a link of the path leads to itself',
  // Node has no code for some errors of Windows, such as those of a folder that is synced with a cloud.
  UNKNOWN: 'the system refused the access',
};

const SYSCALLS = [
  'open',
  'mkdir',
  'mkdtemp',
  'write',
  'copyfile',
  'rename',
  'unlink',
  'rmdir',
  'stat',
  'lstat',
  'scandir',
  'access',
];

/**
 * Whether `error` is a file problem of the user's machine, and not a bug in TypeKV. A missing file of ours is a bug, so
 * `ENOENT` counts only when a folder was being created.
 */
export function isFileError(error: unknown): error is FileError {
  const { code, syscall } = (error ?? {}) as NodeJS.ErrnoException;
  return (
    isWriteError(error) &&
    syscall !== undefined &&
    SYSCALLS.includes(syscall) &&
    (code !== MISSING || syscall === 'mkdir' || syscall === 'mkdtemp')
  );
}

/** Whether `error`, thrown while writing a file, is a problem of the user's machine. */
export function isWriteError(error: unknown): error is FileError {
  const { code } = (error ?? {}) as NodeJS.ErrnoException;
  return error instanceof Error && code !== undefined && code in REASONS;
}

/** A sentence about the error. It names both files of a copy, because the system does not say which one failed. */
export function describeFileError(error: FileError): string {
  const { path = 'a file', dest } = error;
  return `Cannot ${dest === undefined ? `use ${path}` : `write ${path} to ${dest}`}: ${reasonOf(error)}.`;
}

/** Whether the system has refused to start a process. */
export function isSpawnError(error: unknown): boolean {
  return (error as NodeJS.ErrnoException | undefined)?.syscall?.startsWith('spawn') === true;
}

export function reasonOf(error: FileError): string {
  return REASONS[error.code]!;
}
