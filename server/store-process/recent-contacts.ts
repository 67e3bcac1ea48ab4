import type { StoreInspection } from './store-inspection';

/** Longer than an election timeout, because a store that has lost its leader sends only one pre-vote per timeout. */
const HEARD_MS = 5_000;

/** The time for one chunk of a snapshot on a slow link, or to install a snapshot before the next one is sent. */
const SNAPSHOT_MS = 20_000;

/** How long the last messages of a process can still arrive after one of its connections has ended. */
const LATE_MESSAGE_MS = 500;

/** Disconnections that follow each other within this time are failed attempts to connect again. */
const RECONNECT_MS = 10_000;

/** Remembers what a store has received lately, so that it can testify that other stores run. */
export class RecentContacts {
  private readonly heardAtMs = new Map<number, number>();
  private readonly outages = new Map<number, { readonly firstAtMs: number; readonly lastAtMs: number }>();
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
   * The end of a connection usually means that the store has died. So its earlier messages prove nothing any more.
   * @param wasReached whether the store had answered on this connection. Its end then begins a new outage
   */
  disconnected(storeId: number, wasReached: boolean): void {
    const nowMs = this.now();
    const last = this.outages.get(storeId);
    const continues = !wasReached && last !== undefined && nowMs - last.lastAtMs < RECONNECT_MS;
    this.outages.set(storeId, { firstAtMs: continues ? last.firstAtMs : nowMs, lastAtMs: nowMs });
  }

  inspect(): Pick<StoreInspection, 'heard' | 'receivesSnapshot'> {
    const nowMs = this.now();
    const recent = [...this.heardAtMs].filter(([storeId, atMs]) => {
      const outageAtMs = this.outages.get(storeId)?.firstAtMs ?? -Infinity;
      return nowMs - atMs < HEARD_MS && atMs > outageAtMs + LATE_MESSAGE_MS;
    });
    return { heard: recent.map(([storeId]) => storeId), receivesSnapshot: nowMs - this.snapshotAtMs < SNAPSHOT_MS };
  }
}
