import { EMPTY_BYTES } from '#kit/bytes';
import { columnFamilyEnd, encodeColumnFamilyKey } from '#kit/codec/column-family-key';
import type { IteratorRange } from '#kit/engine';
import {
  type BackendCursor,
  type BackendView,
  ignoreError,
  type MaybePromise,
  withValue,
} from '#kit/engines/engine-backend';
import { TypeKVError } from '#kit/errors';

import { LevelCursor } from './level-cursor';
import { plainBytes } from './level-database';
import { levelError } from './level-error';
import type { LevelRange, LevelSnapshot } from './level-snapshot';
import type { OpenSnapshot } from './open-snapshots';

/** A snapshot of LevelDB. */
export class LevelView implements BackendView {
  private isClosed = false;

  /**
   * `snapshot` is a promise if some writes that it must see have not reached LevelDB yet. `requireIntact` is called
   * before each read, and throws TypeKVError `DiskError` if the database is damaged.
   */
  constructor(
    private readonly snapshot: MaybePromise<OpenSnapshot>,
    private readonly requireIntact: () => void,
  ) {
    // Avoid an unhandled rejection: each read reports the error.
    ignoreError(this.snapshot);
  }

  get(cf: string, key: Uint8Array): MaybePromise<Uint8Array | undefined> {
    this.requireIntact();
    const whole = encodeColumnFamilyKey(cf, key);
    return withValue(this.snapshot, ({ snapshot }) => {
      if (this.isClosed)
        throw new TypeKVError('ReaderClosed', 'the snapshot was closed before it was read: open a new one');
      return copyOfValue(snapshot, whole);
    });
  }

  cursor(cf: string, range: IteratorRange): BackendCursor {
    const bounds = levelRange(cf, range);
    return new LevelCursor(
      withValue(this.snapshot, ({ snapshot }) => snapshot.entries(bounds)),
      this.requireIntact,
      range.expected,
    );
  }

  /** The snapshot closes after the reads in flight. Closing the database waits for that. */
  close(): void {
    this.isClosed = true;
    ignoreError(withValue(this.snapshot, (snapshot) => snapshot.close()));
  }
}

function copyOfValue(snapshot: LevelSnapshot, key: Uint8Array): MaybePromise<Uint8Array | undefined> {
  const fail = (error: unknown): never => {
    throw levelError('cannot read', error);
  };
  try {
    const copy = withValue(snapshot.get(key), (value) => value && plainBytes(value));
    return copy instanceof Promise ? copy.catch(fail) : copy;
  } catch (error) {
    return fail(error);
  }
}

function levelRange(cf: string, { start = EMPTY_BYTES, end, isDescending = false }: IteratorRange): LevelRange {
  const gte = encodeColumnFamilyKey(cf, start);
  return { gte, lt: end ? encodeColumnFamilyKey(cf, end) : columnFamilyEnd(cf), reverse: isDescending };
}
