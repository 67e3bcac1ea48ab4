/**
 * Sorted pages that are updated in place, with a rollback journal.
 *
 * Each batch is a transaction: it saves the old pages in a journal, overwrites them, and then raises the generation in
 * the header. Recovery copies the journal of an unfinished transaction back. Snapshots read old pages from the same
 * journals. Every batch is durable when it completes, and no value is cached.
 */
import { copyBytes } from '#kit/bytes';
import { encodeColumnFamilyKey } from '#kit/codec/column-family-key';
import type { EngineOptions, Files } from '#kit/design/files';
import { type EngineBackend, ignoreError } from '#kit/engines/engine-backend';
import { TypeKVError } from '#kit/errors';

import { Pager } from './pager';
import { Table } from './table';
import { createView } from './view';

export function createEngine(files: Files, _options: EngineOptions): EngineBackend {
  let table: Table;
  let hasFailed = false;
  /** All changes of files wait in this queue. */
  let queue: Promise<unknown> = Promise.resolve();

  function enqueue(task: () => Promise<void>): Promise<void> {
    const done = queue.then(task);
    queue = done.catch(() => undefined);
    return done;
  }

  return {
    async open() {
      table = new Table(await Pager.open(files));
      await table.load();
    },
    write(batch) {
      const changes = batch.map((operation) => ({
        key: encodeColumnFamilyKey(operation.cf, operation.key),
        value: operation.type === 'put' ? copyBytes(operation.value) : undefined,
      }));
      return enqueue(async () => {
        if (hasFailed) throw new TypeKVError('DiskError', 'a write has failed: open the engine again');
        try {
          await table.apply(changes);
        } catch (error) {
          hasFailed = true;
          throw error;
        }
      });
    },
    view() {
      return createView(table, () => {
        if (table.pager.hasSpentJournals) ignoreError(enqueue(() => table.pager.sweep()));
      });
    },
    async close() {
      await queue;
    },
  };
}
