import type { Progress } from '#kit/raft/state';

/**
 * Only snapshots of at least this many bytes raise the limit. A smaller one arrives before the log is compacted again.
 */
const LARGE_SNAPSHOT_BYTES = 1024 * 1024;

/** The factor by which the limit is raised while a follower recovers. */
const RECOVERY_FACTOR = 10;

/**
 * The number of applied entries at which a leader compacts its whole log.
 *
 * A follower that is too far behind gets a snapshot, and then needs the entries after it. A large snapshot takes long,
 * so these entries would often be compacted before it arrives. The follower would need another snapshot, and would
 * never catch up. So the limit is raised until the follower is up to date.
 */
export class LogLimit {
  /** The followers that get a large snapshot, or have got one and are not up to date yet. */
  private recovering = new Set<number>();

  /**
   * @param entries the usual limit
   * @param bytesSent how many bytes of a snapshot in flight were sent to a follower
   */
  constructor(
    private readonly entries: number,
    private readonly bytesSent: (follower: number) => number,
  ) {}

  /** @param upToDate a follower is up to date if it has the log up to this index */
  current(followers: ReadonlyMap<number, Pick<Progress, 'match'>>, upToDate: number): number {
    const isRecovering = ([id, { match }]: [number, Pick<Progress, 'match'>]): boolean =>
      this.bytesSent(id) >= LARGE_SNAPSHOT_BYTES || (this.recovering.has(id) && match < upToDate);
    this.recovering = new Set([...followers].filter(isRecovering).map(([id]) => id));
    return this.entries * (this.recovering.size > 0 ? RECOVERY_FACTOR : 1);
  }

  /** Called when the whole log is compacted. The recovering followers then need a new snapshot anyway. */
  reset(): void {
    this.recovering.clear();
  }
}
