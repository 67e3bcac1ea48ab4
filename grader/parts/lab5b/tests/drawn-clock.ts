import { awkwardKeys } from '#grader/parts/scenarios/awkward-data';
import type { Draws } from '#grader/parts/scenarios/draws';
import { EMPTY_BYTES } from '#kit/bytes';
import { TRANSFER_CONTEXT, contextOf } from '#kit/raft/context';
import type { LeaseClock } from '#kit/raft/reads';

import { MARGIN_MS, allowedDurations } from './durations';

/** The clock of one node, with random settings. The test advances it. */
export class DrawnClock {
  ms: number;
  readonly electionTicks: number;
  readonly lease: LeaseClock;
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
    const { leaseMsMax } = allowedDurations(this);
    this.leaseOverMs = maxDrift === 0 ? leaseMsMax : leaseMsMax + MARGIN_MS;
  }
}

/**
 * Contexts for reads. A host may choose any bytes, including those that a solution uses to identify its heartbeat
 * rounds.
 */
export function readContexts(): readonly Uint8Array[] {
  return [EMPTY_BYTES, contextOf(1), contextOf(2), contextOf(10), TRANSFER_CONTEXT, ...awkwardKeys()];
}
