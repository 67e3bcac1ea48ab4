import { BELOW_SAFE_POINT } from '#cluster/client/request-refused';
import { TypeKVError } from '#kit/errors';
import { MAX_TIMESTAMP } from '#kit/mvcc/keys';
import type { SchedulerClient } from '#kit/scheduler-client';
import { RegionRefusal, staleCommand } from '#kit/store/region-errors';
import { Unavailable } from '#kit/unavailable';

/** A term in which this store leads a region. */
export interface Leadership {
  readonly regionId: number;
  readonly term: number;
}

/** The call to the scheduler in one term. */
interface Question {
  readonly term: number;
  readonly answered: Promise<void>;
  isAnswered: boolean;
}

/**
 * Refuses requests whose versions garbage collection may have deleted.
 *
 * The scheduler has the safe point on its disk before any version is deleted, and only the leader of a region deletes.
 * So a store needs no disk and no clock for this. It asks the scheduler once in each term in which it leads a region,
 * which covers all that earlier leaders have deleted: also before a restart, a split or a snapshot. Its own deletions
 * pass `allowCollection` first.
 *
 * The methods throw a `RegionRefusal` if the scheduler does not answer, so that the client retries.
 */
export class SafePointGuard {
  private safePoint = 0n;
  /** For each region, the last call to the scheduler. */
  private readonly asked = new Map<number, Question>();

  constructor(private readonly scheduler: Pick<SchedulerClient, 'gcSafePoint'>) {}

  /**
   * Checks the timestamp of a request. Call it after taking the snapshot of the request. Then a collection that is
   * in progress has either raised the safe point, or has deleted nothing from that snapshot.
   *
   * @param leadership that of the snapshot; `undefined` if it is not known
   * @throws TypeKVError `InvalidArgument` if the timestamp is below the safe point
   */
  async check(timestamp: bigint, leadership: Leadership | undefined): Promise<void> {
    // The newest version of a key is never garbage.
    if (timestamp === MAX_TIMESTAMP) return;
    await (leadership === undefined ? this.ask() : this.askOnce(leadership));
    if (timestamp >= this.safePoint) return;
    throw new TypeKVError(
      'InvalidArgument',
      `the timestamp ${timestamp} ${BELOW_SAFE_POINT}, ${this.safePoint}, so its versions may be deleted: ` +
        'begin again with a new timestamp',
    );
  }

  /**
   * Call it before deleting the versions that only reads below `safePoint` need.
   * @throws TypeKVError `InvalidArgument` if the scheduler has a lower safe point: the next leader would not know
   */
  async allowCollection(safePoint: bigint): Promise<void> {
    if (safePoint > this.safePoint) await this.ask();
    if (safePoint <= this.safePoint) return;
    throw new TypeKVError(
      'InvalidArgument',
      `the safe point of the cluster is ${this.safePoint}, not ${safePoint}: raise it with UpdateGCSafePoint first`,
    );
  }

  /**
   * A timestamp above which nothing was collected from the snapshots that were taken so far in this term. It never
   * waits.
   * @returns `undefined` until the scheduler has answered
   */
  knownIn(leadership: Leadership): bigint | undefined {
    void this.askOnce(leadership);
    return this.asked.get(leadership.regionId)!.isAnswered ? this.safePoint : undefined;
  }

  private askOnce({ regionId, term }: Leadership): Promise<void> {
    const known = this.asked.get(regionId);
    if (known?.term === term) return known.answered;
    const question: Question = { term, answered: this.ask(), isAnswered: false };
    this.asked.set(regionId, question);
    question.answered.then(
      () => (question.isAnswered = true),
      () => this.asked.delete(regionId),
    );
    return question.answered;
  }

  private async ask(): Promise<void> {
    try {
      const safePoint = await this.scheduler.gcSafePoint();
      if (safePoint > this.safePoint) this.safePoint = safePoint;
    } catch (error) {
      throw error instanceof Unavailable ? new RegionRefusal(staleCommand()) : error;
    }
  }
}
