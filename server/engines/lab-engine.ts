/** Runs an engine of lab7a in a real folder. */
import { realpathSync } from 'node:fs';
import { join } from 'node:path';

import type { CreateEngine } from '#kit/design/files';
import type { WriteBatch } from '#kit/engine';
import { CheckedEngine } from '#kit/engines/checked-engine';
import type { BackendView, EngineBackend, MaybePromise } from '#kit/engines/engine-backend';
import { checkFormat, type EngineName, LAB_FILES, recordFormat } from '#server/leveldb/files/format-file';
import { levelError } from '#server/leveldb/level-error';
import { type ProcessLock, takeLock } from '#server/leveldb/process-lock';
import { syncFolder } from '#server/system/files';
import { makePrivateFolder } from '#server/system/private-files';

import { DirectoryFiles } from './directory-files';
import type { DiskEngine, DiskOptions } from './disk-engine';

/** As much as LevelDB has: two memtables of 4 MiB, and a cache of 8 MiB. */
export const MEMORY_BYTES = 16 * 1024 * 1024;

export function labEngine(
  name: Exclude<EngineName, 'level'>,
  create: CreateEngine,
  memoryBytes = MEMORY_BYTES,
): DiskEngine {
  return { name, make: (options) => new CheckedEngine(new LabBackend({ ...options, name, create, memoryBytes })) };
}

interface LabOptions extends DiskOptions {
  readonly name: EngineName;
  readonly create: CreateEngine;
  readonly memoryBytes: number;
}

/** The files of the engine have a subfolder of their own, because an engine may remove files that it does not know. */
class LabBackend implements EngineBackend {
  private lock: ProcessLock | undefined;
  private files: DirectoryFiles | undefined;
  private engine: EngineBackend | undefined;

  constructor(private readonly options: LabOptions) {}

  async open(): Promise<void> {
    const { create, memoryBytes, synced } = this.options;
    try {
      this.files = new DirectoryFiles(await this.claimFolder(), synced);
      const engine = create(this.files, { memoryBytes });
      await engine.open();
      this.engine = engine;
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  write(batch: WriteBatch, sync: boolean): MaybePromise<void> {
    return this.engine!.write(batch, sync);
  }

  view(): BackendView {
    return this.engine!.view();
  }

  async close(): Promise<void> {
    const { engine, files, lock } = this;
    this.engine = this.files = this.lock = undefined;
    try {
      await engine?.close();
    } finally {
      await files?.close();
      await lock?.release();
    }
  }

  /** @returns the folder of the engine's files */
  private async claimFolder(): Promise<string> {
    const { directory, name } = this.options;
    try {
      makePrivateFolder(directory);
      // The first check leaves a foreign folder unchanged. The second one sees what the last holder of the lock wrote.
      checkFormat(directory, name);
      this.lock = await takeLock(join(realpathSync(directory), 'engine-lock'));
      checkFormat(directory, name);
      recordFormat(directory, name);
      makePrivateFolder(join(directory, LAB_FILES));
      syncFolder(directory);
      return join(directory, LAB_FILES);
    } catch (error) {
      throw levelError(`cannot open the database in ${directory}`, error);
    }
  }
}
