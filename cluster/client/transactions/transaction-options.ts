import { Backoff } from '#cluster/client/backoff';
import type { RegionRequests } from '#cluster/client/region-requests';
import { EMPTY_BYTES } from '#kit/bytes';
import type { Runtime } from '#kit/runtime';
import { TypeKVError } from '#kit/errors';
import { Unavailable } from '#kit/unavailable';

export interface TransactionOptions {
  readonly requests: RegionRequests;
  /** Allocates a timestamp (`SchedulerClient.timestamp`). Rejects with `Unavailable` if no answer comes. */
  readonly timestamp: () => Promise<bigint>;
  readonly runtime: Pick<Runtime, 'now' | 'sleep' | 'random' | 'setTimer'>;
  /**
   * How long the locks of a transaction last without news from its client, in milliseconds. If the client crashes,
   * others wait this long. Default 3,000, as in TiKV.
   */
  readonly lockTtlMs?: number;
  /**
   * How long a request waits for the lock of another transaction, with all retries, in milliseconds. Default 10,000.
   */
  readonly lockWaitMs?: number;
  /**
   * After this time a transaction is given up, in milliseconds. Versions that only older transactions read may be
   * deleted (`GarbageCollector`); so all clients of a cluster must use the same value, and no message may be in flight
   * for longer. Default 10 minutes, as in TiDB.
   */
  readonly lifetimeMs?: number;
  /**
   * The prefix of all keys of transactions on the stores. Programs do not see it. All clients of a cluster must use the
   * same one. Default: empty.
   */
  readonly keyPrefix?: Uint8Array;
  /** Whether transactions use async commit (`AsyncCommit`). Default: false. */
  readonly usesAsyncCommit?: boolean;
  /** Whether transactions with all keys in one region commit in one phase (`OnePhaseCommit`). Default: false. */
  readonly usesOnePhaseCommit?: boolean;
  /** Whether `beginEarly` has timestamps. Default: false. */
  readonly usesEarlyTimestamps?: boolean;
  /**
   * The number of a copier, from 1 to 255: its writes are marked as copies of another cluster. Default 0: no copier.
   */
  readonly origin?: number;
}

const DEFAULTS = {
  lockTtlMs: 3_000,
  lockWaitMs: 10_000,
  lifetimeMs: 10 * 60_000,
  keyPrefix: EMPTY_BYTES,
  usesAsyncCommit: false,
  usesOnePhaseCommit: false,
  usesEarlyTimestamps: false,
  origin: 0,
};

/**
 * Fills in the defaults. A call for a timestamp without an answer is repeated: a timestamp that nobody uses does no
 * harm.
 * @throws TypeKVError `InvalidArgument`
 */
export function transactionOptions(options: TransactionOptions): Required<TransactionOptions> {
  const complete = { ...DEFAULTS, ...options };
  for (const name of ['lockTtlMs', 'lockWaitMs', 'lifetimeMs'] as const)
    checkMilliseconds(name, complete[name], name === 'lockWaitMs' ? 0 : 1);
  return { ...complete, timestamp: () => untilAnswered(complete) };
}

function checkMilliseconds(name: string, value: number, min: number): void {
  if (Number.isSafeInteger(value) && value >= min) return;
  throw new TypeKVError(
    'InvalidArgument',
    `${name} must be a whole number of milliseconds from ${min} on, not ${value}`,
  );
}

export const TOO_OLD = 'the transaction has taken longer than its lifetime';

/**
 * Whether others may have deleted versions that a transaction reads, or records with which it conflicts.
 * @param beganAt in milliseconds of the runtime's clock
 */
export function isTooOld({ runtime, lifetimeMs }: Required<TransactionOptions>, beganAt: number): boolean {
  return runtime.now() - beganAt > lifetimeMs;
}

/** @throws Unavailable if there is no answer within `lockWaitMs` */
async function untilAnswered({ timestamp, runtime, lockWaitMs }: Required<TransactionOptions>): Promise<bigint> {
  const deadline = runtime.now() + lockWaitMs;
  const backoff = new Backoff(runtime);
  for (;;) {
    try {
      return await timestamp();
    } catch (error) {
      if (!(error instanceof Unavailable) || runtime.now() >= deadline) throw error;
      await backoff.wait();
    }
  }
}
