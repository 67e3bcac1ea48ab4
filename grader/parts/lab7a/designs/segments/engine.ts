/**
 * A segmented value log with hint files and a cleaner.
 *
 * Batches are appended to the active segment. A full segment is sealed: it gets a hint file, which lists its keys and
 * the places of their values, so that a start need not read the values. An index in memory maps each key to its newest
 * value. When there is too much garbage, the cleaner copies the live values of the oldest segment to the active one.
 *
 * This file has the queue of writers. Only one task at a time changes the files.
 */
import { copyBytes } from '#kit/bytes';
import { encodeColumnFamilyKey } from '#kit/codec/column-family-key';
import type { EngineOptions, Files } from '#kit/design/files';
import type { WriteBatch } from '#kit/engine';
import type { BackendView, EngineBackend } from '#kit/engines/engine-backend';

import { ValueCache } from './cache';
import { Cleaner } from './cleaner';
import type { Change } from './format';
import { SegmentLog } from './segment-log';
import { View } from './view';

export function createEngine(files: Files, options: EngineOptions): EngineBackend {
  return new SegmentEngine(files, options.memoryBytes);
}

/** Batches that wait for the disk together. They share one frame and one sync. */
interface Group {
  readonly batches: Change[][];
  sync: boolean;
  readonly done: Promise<void>;
}

class SegmentEngine implements EngineBackend {
  private log!: SegmentLog;
  private cleaner!: Cleaner;
  private isOpen = false;
  private readonly cache: ValueCache;
  /** The group that a new batch can still join. */
  private waiting: Group | undefined;
  /** The newest commit. Each commit follows the one before, so after a failure all later ones fail too. */
  private lastCommit: Promise<void> = Promise.resolve();

  constructor(
    private readonly files: Files,
    private readonly memoryBytes: number,
  ) {
    this.cache = new ValueCache(memoryBytes / 2);
  }

  async open(): Promise<void> {
    this.log = await SegmentLog.open(this.files);
    this.cleaner = new Cleaner(this.files, this.log, this.memoryBytes / 2);
    this.isOpen = true;
  }

  write(batch: WriteBatch, sync: boolean): Promise<void> {
    const changes = batch.map((operation) => ({
      key: encodeColumnFamilyKey(operation.cf, operation.key),
      value: operation.type === 'put' ? copyBytes(operation.value) : undefined,
    }));
    const group = (this.waiting ??= this.newGroup());
    group.batches.push(changes);
    group.sync ||= sync;
    return group.done;
  }

  view(): BackendView {
    return new View(this.files, this.log.index, this.cache, this.cleaner);
  }

  async close(): Promise<void> {
    if (!this.isOpen) return;
    await this.lastCommit;
    // With a hint, nobody can mistake damage in the last segment for a torn write.
    await this.log.seal();
    await this.cleaner.removeUnpinned();
  }

  private newGroup(): Group {
    const done = this.lastCommit.finally(() => (this.waiting = undefined)).then(() => this.commit(group));
    const group: Group = { batches: [], sync: false, done };
    this.lastCommit = done;
    return group;
  }

  private async commit(group: Group): Promise<void> {
    await this.log.append(group.batches.flat(), group.sync);
    await this.cleaner.run();
  }
}
