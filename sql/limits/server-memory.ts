import { sqlError } from '#kit/sql/errors';

import { CacheSpace } from './bounded-cache';
import { MemoryPool } from './memory-pool';

const MIB = 1024 * 1024;

/** The budgets of a server, in bytes. */
export interface MemoryLimits {
  /** The syntax trees of recent short statements, by their text. */
  readonly recentTrees: number;
  /** The syntax trees of prepared statements. */
  readonly preparedTrees: number;
  readonly plans: number;
  /** The texts of prepared statements, and the types of their parameters. */
  readonly prepared: number;
  /** The values of parameters that clients have sent in advance. */
  readonly longData: number;
  /** User variables and savepoints. */
  readonly sessionState: number;
  /** The running statements: their texts, trees and plans, their large values, and the rows that they keep. */
  readonly rows: number;
}

/** @param heapBytes the size of the JavaScript heap. Prepared statements and long data are outside of it */
export function memoryLimits(heapBytes = Infinity): MemoryLimits {
  return {
    recentTrees: 4 * MIB,
    preparedTrees: Math.min(64 * MIB, heapBytes / 16),
    plans: Math.min(128 * MIB, heapBytes / 16),
    prepared: 256 * MIB,
    longData: 512 * MIB,
    sessionState: Math.min(256 * MIB, heapBytes / 8),
    rows: Math.min(1024 * MIB, heapBytes / 2),
  };
}

/** The caches and pools that the sessions of a server share: see `MemoryLimits`. */
export class ServerMemory {
  readonly recentTrees: CacheSpace;
  readonly preparedTrees: CacheSpace;
  readonly plans: CacheSpace;
  readonly prepared: MemoryPool;
  readonly longData: MemoryPool;
  readonly sessionState: MemoryPool;
  readonly rows: MemoryPool;

  constructor(limits: MemoryLimits) {
    this.recentTrees = new CacheSpace(limits.recentTrees);
    this.preparedTrees = new CacheSpace(limits.preparedTrees);
    this.plans = new CacheSpace(limits.plans);
    this.prepared = new MemoryPool(limits.prepared, (size) =>
      sqlError(
        'ER_MAX_PREPARED_STMT_COUNT_REACHED',
        `Can't create more than ${size} MiB of prepared statements in all sessions: close some`,
      ),
    );
    this.longData = pool(limits.longData, 'long parameters', 'Send fewer at the same time');
    this.sessionState = pool(limits.sessionState, 'user variables and savepoints', 'Set variables to NULL');
    this.rows = pool(
      limits.rows,
      'statements and rows',
      'Use fewer large statements, values, sorts, groups and joins at the same time',
    );
  }
}

function pool(bytesMax: number, content: string, advice: string): MemoryPool {
  return new MemoryPool(bytesMax, (size) =>
    sqlError('ER_OUT_OF_SORTMEMORY', `Out of memory: all sessions keep more than ${size} MiB of ${content}. ${advice}`),
  );
}
