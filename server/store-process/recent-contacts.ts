import type { StoreInspection } from './store-inspection';

/** Longer than an election timeout, because a store that has lost its leader sends only one pre-vote per timeout. */
const HEARD_MS = 5_000;

/** The time for one chunk of a snapshot on a slow link, or to install a snapshot before the next one is sent. */
const SNAPSHOT_MS = 20_000;

/** Remembers what a store has received lately, so that it can testify that other stores run. */
export class RecentContacts {
  private readonly heardAtMs = new Map<number, number>();
  private snapshotAtMs = -Infinity;

  constructor(private readonly now: () => number = () => performance.now()) {}

  hear(storeId: number | undefined): void {
    if (storeId !== undefined) this.heardAtMs.set(storeId, this.now());
  }

  /** Called for each chunk of a snapshot. */
  hearSnapshot(): void {
    this.snapshotAtMs = this.now();
  }

  /**
   * Called when a stream of messages from this store has ended. The store has usually stopped, so its earlier messages
   * prove nothing any more. A failed connection in the other direction does not count: the store may still be sending.
   */
  forget(storeId: number): void {
    this.heardAtMs.delete(storeId);
  }

  inspect(): Pick<StoreInspection, 'heard' | 'receivesSnapshot'> {
    const nowMs = this.now();
    const recent = [...this.heardAtMs].filter(([, atMs]) => nowMs - atMs < HEARD_MS);
    return { heard: recent.map(([storeId]) => storeId), receivesSnapshot: nowMs - this.snapshotAtMs < SNAPSHOT_MS };
  }
}
