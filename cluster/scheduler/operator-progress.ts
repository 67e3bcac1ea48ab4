import type { RegionInfo } from '#kit/scheduler/region-info';

import { type Operator, Step, nextStep } from './operator';

/**
 * Tracks the progress of an operator from the heartbeats of its region. The timeout restarts whenever the operator
 * makes progress. With a limit on the total time, the move of a large region would be cancelled again and again before
 * its snapshot is complete.
 */
export class OperatorProgress {
  private step = -1;
  private snapshotKilobytes = 0;
  private term = 0;
  private deadlineMs: number;

  /** @param timeoutMs how long the operator may make no progress */
  constructor(
    private readonly operator: Operator,
    private readonly timeoutMs: number,
    nowMs: number,
  ) {
    this.deadlineMs = nowMs + timeoutMs;
  }

  isLate(nowMs: number): boolean {
    return nowMs > this.deadlineMs;
  }

  /** Processes a heartbeat of the region, and extends the deadline if the operator has made progress. */
  update(info: RegionInfo, nowMs: number): void {
    const step = nextStep(this.operator, info);
    const isReceiving = this.receivesMore(info) && step === Step.CatchUp;
    if (step > this.step || isReceiving) this.deadlineMs = nowMs + this.timeoutMs;
    this.step = Math.max(step, this.step);
  }

  /**
   * Whether the snapshot transfer has come further than ever before in this term. A transfer that keeps failing at the
   * same point does not count as progress. A new leader starts a new transfer, so the count restarts with each term.
   */
  private receivesMore({ snapshotKilobytes, term }: RegionInfo): boolean {
    if (snapshotKilobytes === undefined) return true;
    const isMore = snapshotKilobytes > (term === this.term ? this.snapshotKilobytes : 0);
    if (isMore || term !== this.term) this.snapshotKilobytes = snapshotKilobytes;
    this.term = term;
    return isMore;
  }
}
