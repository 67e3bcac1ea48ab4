import { TypeKVError } from '#kit/errors';

/**
 * The `DiskError` for an error of LevelDB or the file system. A `TypeKVError` is returned unchanged.
 * @param what the operation that failed: `cannot write`
 */
export function levelError(what: string, error: unknown): TypeKVError {
  return error instanceof TypeKVError ? error : new TypeKVError('DiskError', `${what}: ${reason(error as LevelError)}`);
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

function reason(error: LevelError): string {
  return isLocked(error)
    ? 'another process or engine has it open; stop that one first'
    : (error.cause ?? error).message;
}

/** Whether LevelDB refused to open a database because it is open already. */
export function isLocked(error: unknown): boolean {
  const { cause, code } = error as LevelError;
  return (cause?.code ?? code) === 'LEVEL_LOCKED';
}
