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
import type { Integrity } from './level-integrity';
import type { LevelRange, LevelSnapshot } from './level-snapshot';
import type { OpenSnapshot } from './open-snapshots';

/** A snapshot of LevelDB. */
export class LevelView implements BackendView {
  private isClosed = false;

  /** `snapshot` is a promise if some writes that it must see have not reached LevelDB yet. */
  constructor(
    private readonly snapshot: MaybePromise<OpenSnapshot>,
    private readonly integrity: Integrity,
  ) {
    // Avoid an unhandled rejection: each read reports the error.
    ignoreError(this.snapshot);
  }

  get(cf: string, key: Uint8Array): MaybePromise<Uint8Array | undefined> {
    this.integrity.require();
    const whole = encodeColumnFamilyKey(cf, key);
    return withValue(this.snapshot, ({ snapshot }) => {
      if (this.isClosed)
        throw new TypeKVError('ReaderClosed', 'the snapshot was closed before it was read: open a new one');
      return readValue(snapshot, whole, this.integrity);
    });
  }

  cursor(cf: string, range: IteratorRange): BackendCursor {
    const bounds = levelRange(cf, range);
    return new LevelCursor(
      withValue(this.snapshot, ({ snapshot }) => snapshot.entries(bounds)),
      this.integrity,
      range.expected,
    );
  }

  /** The snapshot closes after the reads in flight. Closing the database waits for that. */
  close(): void {
    this.isClosed = true;
    ignoreError(withValue(this.snapshot, (snapshot) => snapshot.close()));
  }
}

function readValue(
  snapshot: LevelSnapshot,
  key: Uint8Array,
  integrity: Integrity,
): MaybePromise<Uint8Array | undefined> {
  const fail = (error: unknown): never => {
    throw integrity.readError(error);
  };
  try {
    const value = withValue(snapshot.get(key), (stored) => stored && integrity.verifiedValue(key, stored));
    return value instanceof Promise ? value.catch(fail) : value;
  } catch (error) {
    return fail(error);
  }
}

function levelRange(cf: string, { start = EMPTY_BYTES, end, isDescending = false }: IteratorRange): LevelRange {
  const gte = encodeColumnFamilyKey(cf, start);
  return { gte, lt: end ? encodeColumnFamilyKey(cf, end) : columnFamilyEnd(cf), reverse: isDescending };
}
