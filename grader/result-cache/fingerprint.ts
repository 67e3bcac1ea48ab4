import { readCache, writeCache } from '#grader/cache-folder';
import { PROJECT_ROOT } from '#grader/root';

import { type TypekvState, typekvState } from './files-state';

const NAME = 'typekv-files.json';

/**
 * The minimum age of files whose state is cached. A younger file could change again without changing its timestamps.
 */
const SETTLED_MS = 2_000;

/**
 * The fingerprint of this TypeKV, which tells whether two grades come from the same code. `undefined` if a file cannot
 * be read. The last fingerprint is cached, so the files are read only after one of them was written.
 */
export function typekvFingerprint(): TypekvState | undefined {
  const last = readCache('results', NAME) as TypekvState | undefined;
  const now = typekvState(PROJECT_ROOT, last);
  if (now !== undefined && now !== last && Date.now() - now.changedMs >= SETTLED_MS) writeCache('results', NAME, now);
  return now;
}
