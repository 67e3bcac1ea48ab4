import { readCache, writeCache } from '#grader/cache-folder';
import { isRecord } from '#harness/workers/pool/protocol';
import { decodeText } from '#kit/decode-text';

import type { FilesState } from './files-state';

const NAME = 'typekv-files.json';

/**
 * The minimum age of files whose state is cached. A younger file could change again without changing its timestamps.
 */
const SETTLED_MS = 2_000;

/** Reads the fingerprint of TypeKV's own files from the last grade, so that this grade need not read them all. */
export function readLastState(): FilesState | undefined {
  try {
    const state = JSON.parse(decodeText(readCache('results', NAME))) as unknown;
    return isRecord(state) && [state['hash'], state['stamp']].every((text) => typeof text === 'string')
      ? (state as unknown as FilesState)
      : undefined;
  } catch {
    return undefined;
  }
}

export function writeLastState(state: FilesState): void {
  if (Date.now() - state.changedMs < SETTLED_MS) return;
  writeCache('results', NAME, JSON.stringify(state));
}
