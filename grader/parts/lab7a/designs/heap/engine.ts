/**
 * A heap file that is updated in place, with a free list, a redo log and checkpoints.
 *
 *     heap      one block per key, and free blocks between them
 *     redo      the patches to the heap since the last checkpoint; each checkpoint begins again at offset 0
 *     control   the number of the last checkpoint, and the end of the heap at that time
 *
 * After the first start, no file is created, renamed or removed. This file takes copies of the batches, and hands them
 * to the store one at a time.
 */
import { concatBytes } from '#kit/bytes';
import { encodeColumnFamilyKey } from '#kit/codec/column-family-key';
import type { EngineOptions, Files } from '#kit/design/files';
import type { EngineBackend } from '#kit/engines/engine-backend';

import { Store } from './store';
import { openView } from './view';

export function createEngine(files: Files, options: EngineOptions): EngineBackend {
  let store: Store | undefined;
  /** The newest write. Once it has failed, the state of the files is unknown, and all later calls fail with it. */
  let queue: Promise<void> = Promise.resolve();

  return {
    async open() {
      store = await Store.open(files, options.memoryBytes);
    },

    write(batch, sync) {
      const changes = batch.map((operation) => {
        const key = encodeColumnFamilyKey(operation.cf, operation.key);
        return { key, body: operation.type === 'put' ? concatBytes(key, operation.value) : undefined };
      });
      queue = queue.then(() => store!.write(changes, sync));
      return queue;
    },

    view: () => openView(store!),

    async close() {
      await queue;
      await store?.close();
    },
  };
}
