import type { IteratorRange, KeyValue, WriteBatch } from '#kit/engine';

/**
 * The implementation-specific part of an engine, which `CheckedEngine` wraps. `CheckedEngine` checks that the engine
 * and its readers are open, waits for writes in flight, and closes open readers. It calls the backend only between
 * `open` and `close`.
 *
 * Methods may return values or promises. The backend must validate column families itself.
 */
export interface EngineBackend {
  /** May be called again after a failure. @throws TypeKVError `DiskError` */
  open(): MaybePromise<void>;

  /** Takes copies of `batch` before it returns. @throws TypeKVError `UnknownColumnFamily`, `DiskError` */
  write(batch: WriteBatch, sync: boolean): MaybePromise<void>;

  /** A view of the current content, which later writes do not change. */
  view(): BackendView;

  /** Called once, after the last write has completed and every view and cursor is closed. */
  close(): MaybePromise<void>;
}

export interface BackendView {
  /**
   * Returns a copy of the value.
   * @throws TypeKVError `UnknownColumnFamily`, `DiskError`
   */
  get(cf: string, key: Uint8Array): MaybePromise<Uint8Array | undefined>;

  /**
   * Opens a cursor. It copies the bounds of the range.
   * @throws TypeKVError `UnknownColumnFamily`
   */
  cursor(cf: string, range: IteratorRange): BackendCursor;

  /** Called once, after every cursor is closed. */
  close(): void;
}

export interface BackendCursor {
  /**
   * Returns a copy of the next entry. After the last entry, every call returns `undefined`.
   * @throws TypeKVError `DiskError`
   */
  next(): MaybePromise<KeyValue | undefined>;

  /** Called once, perhaps while a call of `next` is in flight. */
  close(): void;
}

export type MaybePromise<T> = T | Promise<T>;

/** Calls `act` with the value: synchronously if it is not a promise, otherwise when the promise resolves. */
export function withValue<T, Result>(
  value: MaybePromise<T>,
  act: (value: T) => MaybePromise<Result>,
): MaybePromise<Result> {
  return value instanceof Promise ? value.then(act) : act(value);
}

/** Suppresses the rejection of a promise whose error is reported elsewhere, or whose result is not needed. */
export function ignoreError(value: MaybePromise<unknown>): void {
  if (value instanceof Promise) value.catch(() => undefined);
}
