import type { ScenarioContext } from '#harness/scenario/context';
import { loadPerSubject } from '#harness/scenario/node-code';
import type { Modules } from '#harness/simulation/modules';
import { makeEntry } from '#kit/raft/message';
import type { LogState } from '#kit/raft/state';
import type { Entry } from '#kit/wire/raft';

import { matchAppend } from './scenarios/append-model';
import { NO_ENTRY } from './log-settings';
import { copyEntries, printEntries } from './read-log';

export type LogModule = Modules['#labs/lab2a/log'];

/** Loads the solution's log.ts, in a store of its own. Each log gets its own instance. */
export async function loadLogModule(context: ScenarioContext): Promise<LogModule> {
  const store = context.store((_, code) => Promise.resolve(loadPerSubject(code, '#labs/lab2a/log')));
  await store.start();
  return store.service!;
}

/** A model of the Raft log. It keeps all entries, and tracks the window of them that the node has not compacted. */
export class LogModel {
  /** All entries after `origin`, including compacted ones. */
  whole: Entry[] = [];
  snapshotIndex: number;
  committed: number;
  applied: number;
  stable: number;

  constructor(readonly origin = NO_ENTRY) {
    this.snapshotIndex = this.committed = this.applied = this.stable = origin.index;
  }

  get lastIndex(): number {
    return this.origin.index + this.whole.length;
  }

  get lastTerm(): number {
    return this.wholeTermAt(this.lastIndex)!;
  }

  wholeTermAt(index: number): number | undefined {
    return index === this.origin.index ? this.origin.term : this.whole[index - this.origin.index - 1]?.term;
  }

  /** The entries with `after` < index ≤ `through`. */
  between(after: number, through = this.lastIndex): Entry[] {
    return this.whole.slice(after - this.origin.index, through - this.origin.index);
  }

  termAt(index: number): number | undefined {
    return index < this.snapshotIndex ? undefined : this.wholeTermAt(index);
  }

  /** The entry of the log with the same index and term. */
  find({ index, term }: Entry): Entry | undefined {
    return this.wholeTermAt(index) === term ? this.between(index - 1, index)[0] : undefined;
  }

  isUpToDate(index: number, term: number): boolean {
    if (term !== this.lastTerm) return term > this.lastTerm;
    return index >= this.lastIndex;
  }

  append(entries: readonly Entry[]): void {
    this.whole = this.whole.concat(copyEntries(entries));
  }

  maybeAppend(index: number, term: number, entries: readonly Entry[]): number | undefined {
    const { proven, missing } = matchAppend(this, { index, term }, entries);
    if (missing[0] === undefined) return proven;
    const lastKept = missing[0].index - 1;
    this.whole.length = lastKept - this.origin.index;
    this.append(missing);
    this.stable = Math.min(this.stable, lastKept);
    return proven;
  }

  /**
   * Returns the index of the last uncompacted entry whose index is at most `index` and whose term is at most `term`.
   */
  lastAtMost(index: number, term: number): number | undefined {
    for (let i = Math.min(index, this.lastIndex); i >= this.snapshotIndex; i--)
      if (this.wholeTermAt(i)! <= term) return i;
    return undefined;
  }

  entriesFrom(from: number, maxBytes: number): readonly Entry[] {
    const entries = this.between(from - 1);
    let bytes = 0;
    for (const [i, { data }] of entries.entries()) {
      bytes += data.length;
      if (bytes > maxBytes && i > 0) return entries.slice(0, i);
    }
    return entries;
  }

  commitTo(index: number): void {
    this.committed = Math.max(this.committed, index);
  }

  compact(index: number): void {
    this.snapshotIndex = index;
  }

  resetTo(index: number, term: number): void {
    const first = this.origin.index + 1;
    this.whole = Array.from({ length: index + 1 - first }, (_, i) => makeEntry(term, first + i));
    this.snapshotIndex = this.committed = this.applied = this.stable = index;
  }

  /** The state that a solution must have. */
  state(): LogState {
    const { snapshotIndex, committed, applied, stable } = this;
    const [snapshotTerm, entries] = [this.wholeTermAt(snapshotIndex)!, this.between(snapshotIndex)];
    return { snapshotIndex, snapshotTerm, entries, committed, applied, stable };
  }

  /** The fields of `state`, with the entries as a text. */
  describe(state = this.state()): Record<string, unknown> {
    return { ...state, entries: printEntries(state.entries) };
  }

  /** Formats the log's state as one line. */
  print(state = this.state()): string {
    return Object.entries(this.describe(state))
      .map(([field, value]) => `${field} ${String(value)}`)
      .join(', ');
  }
}
