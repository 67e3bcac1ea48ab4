import { payloadBytes } from '#cluster/services/payload-bytes';
import type { StoreMethods } from '#cluster/services/store-methods';
import type { Runtime } from '#kit/runtime';

import { FairWindow } from './fair-window';

const MEBIBYTE = 1024 * 1024;

/** The bytes of requests and expected responses in flight. */
const REQUEST_LIMITS = { total: 16 * MEBIBYTE, lane: 4 * MEBIBYTE };
const COMMIT_LIMITS = { total: 1_024, lane: 256 };

/** A small request counts as this much, so a region gets at most 256 requests at a time. */
const WEIGHT_BYTES_MIN = 16 * 1024;
/** A very large request counts as this much, so that small ones can pass it. */
const WEIGHT_BYTES_MAX = 2 * MEBIBYTE;

/** The requests of a slower region count more. So they wait in the client, where a timeout has a certain outcome. */
const SLOW_MS = 100;
/** They count at most this many times. A region with a slow disk needs many requests per batch. */
const SLOWNESS_MAX = 4;
const DECAY = 0.9;

/**
 * The share of its timeout that a request may wait in a queue. Without the rest, an overloaded client would send each
 * request just before its deadline: none would be answered in time, and the store would seem silent.
 */
export const QUEUED_SHARE = 0.75;

/** The reason of a failure after a wait in a queue of the client. */
export const OVERLOADED =
  'too many requests wait in the client: start fewer at once, or check the cluster. This one was not applied';

/** The methods that remove locks. Other requests wait for them, so they must not queue behind those. */
const UNLOCKING: ReadonlySet<keyof StoreMethods> = new Set([
  'kvCommit',
  'kvBatchRollback',
  'kvCheckTxnStatus',
  'kvCheckSecondaryLocks',
  'kvResolveLock',
]);

/** The windows that bound the work that one client has in flight. */
export class ClientWindows {
  /**
   * The transactions that are committing, with a lane for each set of regions. A transaction waits here before it has
   * locks. Otherwise its locks would need heartbeats, and block others, while its next request waits in a queue.
   */
  readonly commits: FairWindow;
  /** The look-ups of regions. They take turns, because one answer may serve all the others. */
  readonly lookUps: FairWindow;
  private readonly requests: FairWindow;
  private readonly unlocking: FairWindow;

  constructor(runtime: Pick<Runtime, 'setTimer'>) {
    this.commits = new FairWindow(runtime, COMMIT_LIMITS);
    this.lookUps = new FairWindow(runtime, { total: 1, lane: 1 });
    this.requests = new FairWindow(runtime, REQUEST_LIMITS);
    this.unlocking = new FairWindow(runtime, REQUEST_LIMITS);
  }

  /**
   * The window of a method, with a lane for each region. Two methods need none: a commit has one heartbeat in flight,
   * which must not be late, and a change feed has one poll per region, which waits at the store.
   */
  forMethod(method: keyof StoreMethods): FairWindow | undefined {
    if (method === 'kvTxnHeartBeat' || method === 'kvChanges') return undefined;
    return UNLOCKING.has(method) ? this.unlocking : this.requests;
  }
}

/**
 * Estimates the cost of a region's next request from its recent ones. An estimate grows at once, and shrinks gradually.
 * The first estimates are high, so that a burst starts slowly.
 */
export class RegionLoad {
  /** The expected duration of an attempt. */
  attemptMs = SLOWNESS_MAX * SLOW_MS;
  /** The expected size of the response to a read. */
  private responseBytes = MEBIBYTE;

  attempted(tookMs: number): void {
    this.attemptMs = Math.max(tookMs, DECAY * this.attemptMs);
  }

  wasRead(response: object): void {
    this.responseBytes = Math.max(payloadBytes(response), DECAY * this.responseBytes);
  }

  /**
   * The weight of a request in its window.
   * @param bytes the size of the request; `undefined` for a read
   */
  weight(bytes: number | undefined): number {
    const slowness = Math.min(SLOWNESS_MAX, Math.max(1, this.attemptMs / SLOW_MS));
    const weight = slowness * Math.max(WEIGHT_BYTES_MIN, bytes ?? this.responseBytes);
    return Math.min(WEIGHT_BYTES_MAX, Math.ceil(weight));
  }
}
