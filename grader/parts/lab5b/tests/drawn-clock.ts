import { awkwardKeys } from '#grader/parts/scenarios/awkward-data';
import type { Draws } from '#grader/parts/scenarios/draws';
import { EMPTY_BYTES } from '#kit/bytes';
import { TRANSFER_CONTEXT, contextOf } from '#kit/raft/context';
import type { LeaseClock } from '#kit/raft/reads';

/** A safety margin that exceeds the rounding error of any formula for the duration of a lease. */
export const MARGIN_MS = 0.01;

/** The clock of one node, with random settings. The test advances it. */
export class DrawnClock {
  ms: number;
  readonly electionTicks: number;
  readonly lease: LeaseClock;
  readonly promiseMs: number;
  /**
   * Every correct lease is still valid this many milliseconds after the start of the heartbeat round that granted it.
   */
  readonly leaseLastsMs: number;
  /**
   * Every correct lease has expired this many milliseconds after the start of the heartbeat round that granted it.
   * Without clock drift, the followers' promises not to vote end exactly then.
   */
  readonly leaseOverMs: number;

  constructor(draws: Draws) {
    const [tickMs, maxDrift] = [draws.oneOf([8, 50, 100]), draws.oneOf([0, 0.01, 0.25])];
    this.ms = draws.oneOf([0, 5_000, 1_700_000_000]);
    this.electionTicks = draws.oneOf([4, 7, 30]);
    this.lease = { now: () => this.ms, tickMs, maxDrift };
    this.promiseMs = (this.electionTicks - 1) * tickMs;
    const longestMs = (this.promiseMs / (1 + maxDrift)) * (1 - maxDrift);
    this.leaseLastsMs = Math.ceil(longestMs - tickMs - MARGIN_MS) - 1;
    this.leaseOverMs = maxDrift === 0 ? longestMs : longestMs + MARGIN_MS;
  }

  describe(): string {
    return `electionTicks is ${this.electionTicks}, tickMs ${this.lease.tickMs}, and maxDrift ${this.lease.maxDrift}`;
  }
}

/**
 * Contexts for reads. A host may choose any bytes, including those that a solution uses to identify its heartbeat
 * rounds.
 */
export function readContexts(): readonly Uint8Array[] {
  return [EMPTY_BYTES, contextOf(1), contextOf(2), contextOf(10), TRANSFER_CONTEXT, ...awkwardKeys()];
}
