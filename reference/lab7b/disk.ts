/**
 * What a server keeps in its engine: one record for term and vote, one for the snapshot, and one
 * per entry.
 */
import { bytesOf, textOf } from '#kit/bytes';
import type { Engine, WriteOperation } from '#kit/engine';

import type { Entry, Snapshot } from './messages';

const FAMILY = 'default';
const VOTE_KEY = 'vote';
const SNAPSHOT_KEY = 'snapshot';
const INDEX_DIGITS = 16;

/**
 * The current term, and the candidate that has got the vote in it. They are one record, as they
 * change together.
 */
export interface TermAndVote {
  readonly term: number;
  readonly votedFor: number | null;
}

/** Everything that survives a crash. */
export interface StoredState extends TermAndVote {
  readonly snapshot: Snapshot;
  /** The entries after the snapshot. */
  readonly entries: Entry[];
}

/** Reads the disk after a start. An empty disk gives term 0 and an empty log. */
export async function readStoredState(engine: Engine): Promise<StoredState> {
  let vote: TermAndVote = { term: 0, votedFor: null };
  let snapshot: Snapshot = { index: 0, term: 0, state: { values: [], sessions: [] } };
  const entries: Entry[] = [];
  const view = engine.snapshot();
  try {
    const records = view.iterator(FAMILY);
    for (let record = await records.next(); record !== undefined; record = await records.next()) {
      const name = textOf(record.key);
      const content: unknown = JSON.parse(textOf(record.value));
      if (name === VOTE_KEY) vote = content as TermAndVote;
      else if (name === SNAPSHOT_KEY) snapshot = content as Snapshot;
      else entries.push(content as Entry);
    }
  } finally {
    view.close();
  }
  return { ...vote, snapshot, entries };
}

/**
 * Writes changes in their order, with group commit: one batch is in flight, and the next one
 * collects what changes meanwhile. All changes that one event causes are in the same batch, so a
 * crash keeps all of them or none.
 */
export class GroupCommitDisk {
  private readonly engine: Engine;
  private changes: WriteOperation[];
  private callbacks: (() => void)[];
  private isFlushing: boolean;

  constructor(engine: Engine) {
    this.engine = engine;
    this.changes = [];
    this.callbacks = [];
    this.isFlushing = false;
  }

  saveVote(vote: TermAndVote): void {
    this.put(VOTE_KEY, vote);
  }

  saveSnapshot(snapshot: Snapshot): void {
    this.put(SNAPSHOT_KEY, snapshot);
  }

  saveEntry(index: number, entry: Entry): void {
    this.put(entryKey(index), entry);
  }

  /** Both bounds are inclusive. */
  deleteEntries(firstIndex: number, lastIndex: number): void {
    for (let index = firstIndex; index <= lastIndex; index++) {
      this.changes.push({ type: 'delete', cf: FAMILY, key: bytesOf(entryKey(index)) });
    }
  }

  /** Calls `callback` when all changes so far survive a crash. */
  afterSync(callback: () => void): void {
    this.callbacks.push(callback);
  }

  /**
   * Call it at the end of each event. After a failed write, memory and disk may differ. So nothing
   * handles the error: the server crashes, and starts again from its disk.
   */
  async flush(): Promise<void> {
    if (this.isFlushing) return;
    this.isFlushing = true;
    while (this.changes.length > 0 || this.callbacks.length > 0) {
      const { changes, callbacks } = this;
      this.changes = [];
      this.callbacks = [];
      if (changes.length > 0) await this.engine.write(changes, { sync: true });
      for (const callback of callbacks) callback();
    }
    this.isFlushing = false;
  }

  private put(name: string, content: unknown): void {
    this.changes.push({
      type: 'put',
      cf: FAMILY,
      key: bytesOf(name),
      value: bytesOf(JSON.stringify(content)),
    });
  }
}

/** With leading zeros, the order of the keys is the order of the indexes. */
function entryKey(index: number): string {
  return `entry ${String(index).padStart(INDEX_DIGITS, '0')}`;
}
