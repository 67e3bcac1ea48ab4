import type { DurableLog } from '#harness/checkers/raft/durable-log';
import type { Ready } from '#kit/raft/ready';
import { MemoryRaftStorage } from '#kit/raft/storage';
import type { ConfState, Entry, HardState, Snapshot } from '#kit/wire/raft';

/** The part of a ready that must be persisted, apart from a snapshot. */
export type Unpersisted = Pick<Ready, 'hardState' | 'entries'>;

/**
 * The durable state of a Raft node, from which it restarts. It includes a state machine that records the applied
 * entries.
 */
export class RaftDisk implements DurableLog {
  /**
   * The applied entries, oldest first, except those that came in a snapshot. They are persisted atomically with the
   * applied index.
   */
  readonly applied: Entry[] = [];
  /** The index and term of the last compacted entry. */
  private start: { readonly index: number; readonly term: number };
  /**
   * The terms of the entries. They are kept here because reading from the storage copies the entries, which is too
   * slow.
   */
  private terms: number[];

  constructor(readonly storage = new MemoryRaftStorage()) {
    this.start = storage.truncated();
    this.terms = storage.entries().map(({ term }) => term);
  }

  hardState(): HardState {
    return this.storage.hardState();
  }

  get appliedIndex(): number {
    return this.storage.appliedIndex();
  }

  get lastIndex(): number {
    return this.start.index + this.terms.length;
  }

  termAt(index: number): number | undefined {
    return index === this.start.index ? this.start.term : this.terms[index - this.start.index - 1];
  }

  has(index: number, term: number): boolean {
    return index < this.start.index || this.termAt(index) === term;
  }

  /** Persists the hard state and the entries atomically, like one synced batch. */
  persist({ hardState, entries }: Unpersisted): void {
    if (hardState !== undefined) this.storage.setHardState(hardState);
    const [first] = entries;
    if (first === undefined) return;
    this.storage.append(entries);
    this.terms.length = first.index - this.start.index - 1;
    for (const { term } of entries) this.terms.push(term);
  }

  /**
   * Installs the snapshot of a ready. The caller must persist the ready's entries, which follow the snapshot, in the
   * same step.
   */
  install(snapshot: Snapshot | undefined): void {
    if (snapshot === undefined) return;
    const { confState, index, term } = snapshot.metadata!;
    this.storage.reset(index, term, confState!.nodes);
    this.storage.setConfState(confState!);
    this.start = { index, term };
    this.terms = [];
  }

  /** Records the configuration after a membership change has been applied. */
  setConfState(confState: ConfState): void {
    this.storage.setConfState(confState);
  }

  apply(entries: readonly Entry[]): void {
    const last = entries.at(-1);
    if (last === undefined) return;
    this.applied.push(...entries.map((entry) => ({ ...entry })));
    this.storage.setAppliedIndex(last.index);
  }
}
