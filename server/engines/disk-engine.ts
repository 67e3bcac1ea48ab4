import type { Engine } from '#kit/engine';
import type { EngineName } from '#server/leveldb/files/format-file';
import { LevelEngine, type LevelEngineOptions } from '#server/leveldb/level-engine';

/** A kind of engine that keeps its data in a folder. */
export interface DiskEngine {
  readonly name: EngineName;
  /** An engine that is not open yet. Its `open` fails with `DiskError` if the folder has data of another kind. */
  make(options: DiskOptions): Engine;
}

/**
 * Only `directory` and `synced` concern an engine of lab7a. It makes its own decisions about writes, compactions and
 * damage, and is never migrated.
 */
export interface DiskOptions extends Omit<LevelEngineOptions, 'syncs' | 'synced'> {
  /** Called after each sync of a file. */
  readonly synced?: (durationMs: number) => void;
}

export const LEVEL_DB: DiskEngine = {
  name: 'level',
  make({ synced, ...options }) {
    let began = 0;
    return new LevelEngine({
      ...options,
      syncs: () => void (began = performance.now()),
      synced: () => synced?.(performance.now() - began),
    });
  },
};
