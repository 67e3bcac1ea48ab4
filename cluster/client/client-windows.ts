import { payloadBytes } from '#cluster/services/payload-bytes';
import type { StoreMethods } from '#cluster/services/store-methods';
import type { Runtime } from '#kit/runtime';

import { FairWindow, WAITERS_MAX, type WindowLimits } from './fair-window';

const MEBIBYTE = 1024 * 1024;

/** The limits of one client. Only tests change them, so that little load reaches them. */
export interface ClientLimits {
  /** The bytes of requests and expected responses in flight. */
  readonly requestBytes: WindowLimits;
  /** The transactions that are committing. */
  readonly commits: WindowLimits;
  /** The look-ups of regions in flight. */
  readonly lookUps: number;
  /** The callers that wait for one window, or for look-ups. */
  readonly waiters: number;
}

export const CLIENT_LIMITS: ClientLimits = {
  requestBytes: { total: 16 * MEBIBYTE, lane: 4 * MEBIBYTE },
  commits: { total: 1_024, lane: 256 },
  lookUps: 256,
  waiters: WAITERS_MAX,
};

/** A small request counts as this much, so a region gets at most 256 requests at a time. */
export const WEIGHT_BYTES_MIN = 16 * 1024;
/** A very large request counts as this much, so that small ones can pass it. */
const WEIGHT_BYTES_MAX = 2 * MEBIBYTE;

/** The requests of a slower region count more. So they wait in the client, where a timeout has a certain outcome. */
const SLOW_MS = 100;
/** They count at most this many times. A region with a slow disk needs many requests per batch. */
const SLOWNESS_MAX = 4;
/** Distance is not load, so a region's fastest answer does not count as slowness. Distance explains at most this. */
const ROUND_TRIP_MS_MAX = 400;
const DECAY = 0.9;

/**
 * The share of its timeout that a request may wait in a queue. Without the rest, an overloaded client would send each
 * request just before its deadline: none would be answered in time, and the store would seem silent.
 */
export const QUEUED_SHARE = 0.75;

/** The reason of a failure after a wait in a queue of the client, while the cluster was answering other requests. */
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
  private readonly requests: FairWindow;
  private readonly unlocking: FairWindow;

  constructor(
    runtime: Pick<Runtime, 'setTimer'>,
    readonly limits: ClientLimits,
  ) {
    this.commits = new FairWindow(runtime, limits.commits, limits.waiters, 'a commit waited in the client');
    this.requests = new FairWindow(runtime, limits.requestBytes, limits.waiters, 'a request waited in the client');
    this.unlocking = new FairWindow(
      runtime,
      limits.requestBytes,
      limits.waiters,
      'a request that removes locks waited in the client',
    );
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
  /** When the region has last executed a request. */
  executedAtMs = -Infinity;
  /** The duration of the fastest answer; `undefined` before the first one. */
  private roundTripMs: number | undefined;
  /** The expected size of the response to a read; `undefined` before the first one. */
  private responseBytes: number | undefined;

  attempted(tookMs: number, isAnswered: boolean): void {
    this.attemptMs = Math.max(tookMs, DECAY * this.attemptMs);
    if (isAnswered) this.roundTripMs = Math.min(tookMs, this.roundTripMs ?? ROUND_TRIP_MS_MAX);
  }

  wasRead(response: object): void {
    this.responseBytes = Math.max(payloadBytes(response), DECAY * (this.responseBytes ?? 0));
  }

  /**
   * The weight of a request in its window.
   * @param bytes the size of the request; `undefined` for a read
   */
  weight(bytes: number | undefined): number {
    const delayMs = this.attemptMs - (this.roundTripMs ?? 0);
    const slowness = Math.min(SLOWNESS_MAX, Math.max(1, delayMs / SLOW_MS));
    const weight = slowness * Math.max(WEIGHT_BYTES_MIN, bytes ?? this.responseBytes ?? MEBIBYTE);
    return Math.min(WEIGHT_BYTES_MAX, Math.ceil(weight));
  }
}
