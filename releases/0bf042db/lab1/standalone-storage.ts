import type { Engine, WriteBatch } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { MAX_KEY_BYTES } from '#kit/limits';
import type { Storage, StorageReader } from '#kit/storage';

/**
 * A storage that keeps its data in one engine, on one machine. The requests in `raw-api.ts` use it.
 *
 * It guarantees these properties, and the tests check them:
 *
 * - **Durability.** When `write` completes, the batch survives a crash.
 * - **Atomicity.** A batch takes effect completely or not at all, across column families, even if a crash interrupts it.
 * - **Isolation.** A reader is a snapshot: it never sees a write that came after it was opened.
 * - **A refused batch changes nothing.** Every key stays as it was.
 * - **Buffers are copied.** The caller may modify the bytes of a batch as soon as it has called `write`, and it may
 *   modify the bytes that it has read at any time.
 *
 * Many calls can be in flight at the same time. The storage keeps no data of its own: after a crash, a new
 * `StandaloneStorage` on the same disk must find everything.
 */
export class StandaloneStorage implements Storage {
  private readonly engine: Engine;

  /** @param engine is not open yet. The storage opens and closes it, and nothing else uses it */
  constructor(engine: Engine) {
    this.engine = engine;
  }

  /**
   * Opens the storage for requests. Called once, before any other call.
   *
   * Until it completes, `write` rejects and `reader` throws a TypeKVError with the code `NotStarted`.
   *
   * @hint
   * The engine refuses calls with the same code until it is open, so the storage needs no flag of its own.
   */
  async start(): Promise<void> {
    await this.engine.open();
  }

  /**
   * Stops the storage and closes its engine. Writes in flight complete first, and open readers are closed.
   *
   * From this call on, `write` rejects and `reader` throws a TypeKVError with the code `Stopped`. A second call is allowed.
   *
   * @hint
   * Closing the engine does all of this, if every write reaches the engine before the first `await` of `write`.
   */
  async stop(): Promise<void> {
    await this.engine.close();
  }

  /**
   * Applies the operations of `batch` in order, all of them or none. Completes when they are durable.
   *
   * @throws TypeKVError `UnknownColumnFamily`, `NotStarted`, `Stopped`, or `KeyTooLarge` for a key that is longer than
   *   `MAX_KEY_BYTES` (from `#kit/limits`). The promise then rejects, and nothing has changed
   *
   * @hint
   * Check the length of every key first; the engine checks the rest. Then pass the whole batch to the engine in one
   * synced call, and await it. Await nothing before that call: the caller could change its buffers, or stop the
   * storage.
   */
  async write(batch: WriteBatch): Promise<void> {
    for (const operation of batch) checkKeySize(operation.key);
    // Synced: after the answer the client may forget the data, so it must be on disk.
    await this.engine.write(batch, { sync: true });
  }

  /**
   * Opens a reader for gets and iterators: a snapshot of every write that completed before this call.
   *
   * The caller must close it. After that, the reader and its iterators reject every call with the code `ReaderClosed`, and
   * hold no resources of the engine.
   *
   * @throws TypeKVError `NotStarted`, `Stopped`
   *
   * @hint
   * A snapshot of the engine already has these methods and these errors.
   */
  reader(): StorageReader {
    return this.engine.snapshot();
  }
}

function checkKeySize(key: Uint8Array): void {
  if (key.length <= MAX_KEY_BYTES) return;
  throw new TypeKVError('KeyTooLarge', `a key has ${key.length} bytes; the most is ${MAX_KEY_BYTES}`);
}
