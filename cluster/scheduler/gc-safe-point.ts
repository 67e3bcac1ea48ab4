import { DurableBound } from './durable-bound';
import type { SchedulerDisk } from './scheduler-disk';

/**
 * The safe point of garbage collection: no transaction reads at a timestamp below it any more. It is on the disk, and
 * never decreases. It is read from the disk at its first use, so that a cluster without transactions does not wait for
 * it at the start.
 */
export class GcSafePoint {
  private loaded: DurableBound<bigint> | undefined;

  constructor(private readonly disk: SchedulerDisk) {}

  /**
   * Raises the safe point to `safePoint`, unless it is already greater.
   * @returns the resulting safe point
   * @throws TypeKVError `DiskError`
   */
  async raiseTo(safePoint: bigint): Promise<bigint> {
    const bound = await this.bound();
    await bound.raiseTo(safePoint);
    return bound.current;
  }

  /**
   * Returns the safe point.
   * @throws TypeKVError `DiskError` if it cannot be loaded
   */
  async current(): Promise<bigint> {
    return (await this.bound()).current;
  }

  private async bound(): Promise<DurableBound<bigint>> {
    if (this.loaded !== undefined) return this.loaded;
    const stored = await this.disk.gcSafePoint();
    // A concurrent call may have loaded and raised the safe point in the meantime. Keep its value in that case.
    return (this.loaded ??= new DurableBound(stored, (safePoint) => this.disk.putGcSafePoint(safePoint)));
  }
}
