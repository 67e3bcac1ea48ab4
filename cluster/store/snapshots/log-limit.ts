import type { Progress } from '#kit/raft/state';

/** A smaller snapshot is sent again sooner than the log grows beyond its limit. In bytes. */
const LARGE_SNAPSHOT_BYTES = 1024 * 1024;

/** How much longer than usual the log may get for a follower that recovers. */
const RECOVERY_FACTOR = 10;

/**
 * How many applied entries the log of a leader may have before all of them are compacted.
 *
 * A follower that is too far behind gets a snapshot, and then needs the entries after it. If a large snapshot is in
 * flight, they would often be gone when it arrives. The follower would need another snapshot, which takes as long, and
 * would never catch up. So the log may get longer until it has.
 */
export class LogLimit {
  /** The followers that get a large snapshot, or have got one and are not up to date yet. */
  private recovering = new Set<number>();

  /** @param entries the usual limit @param bytesSent of the snapshot that is in flight to a follower */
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

  /** All entries are compacted: each follower that lacks one needs another snapshot. */
  reset(): void {
    this.recovering.clear();
  }
}
