import type { Ready } from '#kit/raft/ready';
import type { RaftStatus } from '#kit/raft/state';
import type { Entry, HardState } from '#kit/wire/raft';

import { NO_ENTRY } from './log-settings';
import { copyEntries } from './read-log';

/** A model of the readies of a follower. See the section "Ready" of the lesson. */
export class ReadyModel {
  /** The entries after `origin`. */
  log: Entry[] = [];
  /** The durable state. */
  disk: { entries: Entry[]; hardState: HardState };
  stable: number;
  applied: number;
  commit: number;
  /** The number of requests whose responses have not appeared in a ready yet. */
  unanswered = 0;

  constructor(readonly origin = NO_ENTRY) {
    this.disk = { entries: [], hardState: { term: origin.term, vote: 0, commit: origin.index } };
    this.stable = this.applied = this.commit = origin.index;
  }

  get lastIndex(): number {
    return this.origin.index + this.log.length;
  }

  get lastTerm(): number {
    return this.termAt(this.lastIndex)!;
  }

  termAt(index: number): number | undefined {
    return index === this.origin.index ? this.origin.term : this.log[index - this.origin.index - 1]?.term;
  }

  /** The entries with `after` < index ≤ `through`. */
  between(after: number, through = this.lastIndex): Entry[] {
    return this.log.slice(after - this.origin.index, through - this.origin.index);
  }

  append(entries: readonly Entry[], commit: number): void {
    for (const entry of copyEntries(entries)) {
      if (this.termAt(entry.index) === entry.term) continue;
      this.log.length = entry.index - 1 - this.origin.index;
      this.log.push(entry);
      this.stable = Math.min(this.stable, entry.index - 1);
    }
    this.commit = Math.max(this.commit, commit);
    this.unanswered++;
  }

  /** The hard state that a ready must have; `undefined` if it equals the hard state on disk. */
  hardStateOf({ term, vote, commit }: RaftStatus): HardState | undefined {
    const { hardState } = this.disk;
    const isSame = hardState.term === term && hardState.vote === vote && hardState.commit === commit;
    return isSame ? undefined : { term, vote, commit };
  }

  /** The entries that the next ready must contain, and the bounds for how far it applies the log. */
  expected(): { readonly entries: readonly Entry[]; readonly appliedMin: number; readonly appliedMax: number } {
    // A node may wait until an entry is stable before it hands it out as committed.
    const appliedMin = Math.max(this.applied, Math.min(this.commit, this.stable));
    return { entries: this.between(this.stable), appliedMin, appliedMax: this.commit };
  }

  persist({ entries, hardState }: Ready): void {
    const [first] = entries;
    if (first !== undefined)
      this.disk.entries = [...this.disk.entries.filter(({ index }) => index < first.index), ...copyEntries(entries)];
    if (hardState !== undefined) this.disk.hardState = { ...hardState };
  }

  advance({ entries, committedEntries }: Ready): void {
    const stillThere = entries.findLast(({ index, term }) => this.termAt(index) === term);
    this.stable = Math.max(this.stable, stillThere?.index ?? 0);
    this.applied = committedEntries.at(-1)?.index ?? this.applied;
  }

  restart(): void {
    this.log = [...this.disk.entries];
    this.stable = this.lastIndex;
    this.commit = Math.max(this.disk.hardState.commit, this.applied);
    this.unanswered = 0;
  }
}
