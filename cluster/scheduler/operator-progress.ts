import type { RegionInfo } from '#kit/scheduler/region-info';

import { type Operator, Step, nextStep } from './operator';

/**
 * How far an operator has come, as the heartbeats of its region show. An operator is given up if it makes no progress
 * for long, and not if it takes long: the new peer of a large region would be removed again shortly before its snapshot
 * is complete, and so would the next one.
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

  /** The region has reported. */
  update(info: RegionInfo, nowMs: number): void {
    const step = nextStep(this.operator, info);
    const isReceiving = this.receivesMore(info) && step === Step.CatchUp;
    if (step > this.step || isReceiving) this.deadlineMs = nowMs + this.timeoutMs;
    this.step = Math.max(step, this.step);
  }

  /** A transfer that breaks again and again at the same point is no progress. A new leader begins another transfer. */
  private receivesMore({ snapshotKilobytes, term }: RegionInfo): boolean {
    if (snapshotKilobytes === undefined) return true;
    const isMore = snapshotKilobytes > (term === this.term ? this.snapshotKilobytes : 0);
    if (isMore || term !== this.term) this.snapshotKilobytes = snapshotKilobytes;
    this.term = term;
    return isMore;
  }
}
