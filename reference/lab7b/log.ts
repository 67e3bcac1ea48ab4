import type { GroupCommitDisk, StoredState } from './disk';
import type { Entry, Session, Snapshot } from './messages';
import { SessionMachine } from './state-machine';

const ENTRIES_PER_SNAPSHOT_MIN = 40;

/**
 * The log of one server: a snapshot, the entries after it, and the state machine. An entry is
 * applied as soon as it is committed, so there is no separate applied index. Each change is also
 * passed to the disk.
 */
export class AppliedLog {
  snapshot: Snapshot;
  commitIndex: number;
  machine: SessionMachine;
  private entries: Entry[];
  private readonly disk: GroupCommitDisk;

  constructor(disk: GroupCommitDisk, stored: StoredState) {
    this.disk = disk;
    this.snapshot = stored.snapshot;
    this.entries = stored.entries;
    // A snapshot has only committed entries. The next leader says which of the later ones are
    // committed.
    this.commitIndex = stored.snapshot.index;
    this.machine = new SessionMachine(stored.snapshot.state);
  }

  get lastIndex(): number {
    return this.snapshot.index + this.entries.length;
  }

  get lastTerm(): number {
    return this.entries.at(-1)?.term ?? this.snapshot.term;
  }

  /** `undefined` before the snapshot's index, and after the last index. */
  termAt(index: number): number | undefined {
    return index === this.snapshot.index
      ? this.snapshot.term
      : this.entries[this.positionOf(index)]?.term;
  }

  /** Up to `count` entries. `firstIndex` is after the snapshot. */
  entriesFrom(firstIndex: number, count: number): Entry[] {
    return this.entries.slice(this.positionOf(firstIndex), this.positionOf(firstIndex + count));
  }

  append(entry: Entry): void {
    this.entries.push(entry);
    this.disk.saveEntry(this.lastIndex, entry);
  }

  /**
   * Stores a leader's entries after `previousIndex`. The message may be an old one, and later
   * entries may be acknowledged already. So only a conflict truncates the log (section 5.3).
   */
  merge(previousIndex: number, entries: readonly Entry[]): void {
    for (const [offset, entry] of entries.entries()) {
      const index = previousIndex + 1 + offset;
      if (this.termAt(index) === entry.term) continue;
      this.truncateFrom(index);
      this.append(entry);
    }
  }

  /**
   * Commits and applies the entries up to `index`. `onApplied` gets the client and its session
   * after each command.
   */
  commit(index: number, onApplied?: (client: number, session: Session) => void): void {
    while (this.commitIndex < index) {
      const { command } = this.entries[this.positionOf(++this.commitIndex)]!;
      if (command === null) continue;
      const session = this.machine.apply(command);
      onApplied?.(command.client, session);
    }
    this.compactIfDue();
  }

  /** Continues from a leader's snapshot, unless this server is further already. */
  install(snapshot: Snapshot): void {
    if (snapshot.index <= this.commitIndex) return;
    // If the log has the snapshot's last entry, the entries after it are valid, and may be
    // acknowledged (section 7).
    if (this.termAt(snapshot.index) !== snapshot.term) this.truncateFrom(this.snapshot.index + 1);
    this.replacePrefix(snapshot);
    this.commitIndex = snapshot.index;
    this.machine = new SessionMachine(snapshot.state);
  }

  /** A snapshot rewrites the whole state. So a state with more records waits for more entries. */
  private compactIfDue(): void {
    const index = this.commitIndex;
    if (index - this.snapshot.index < Math.max(ENTRIES_PER_SNAPSHOT_MIN, this.machine.size)) return;
    this.replacePrefix({ index, term: this.termAt(index)!, state: this.machine.state() });
  }

  private replacePrefix(snapshot: Snapshot): void {
    this.disk.deleteEntries(this.snapshot.index + 1, Math.min(snapshot.index, this.lastIndex));
    this.disk.saveSnapshot(snapshot);
    this.entries = this.entries.slice(this.positionOf(snapshot.index + 1));
    this.snapshot = snapshot;
  }

  private truncateFrom(index: number): void {
    this.disk.deleteEntries(index, this.lastIndex);
    this.entries.length = this.positionOf(index);
  }

  private positionOf(index: number): number {
    return index - this.snapshot.index - 1;
  }
}
