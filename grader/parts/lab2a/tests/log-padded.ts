/**
 * Goal: the functions of log.ts are right in the hard cases, even if the log or the append is huge. Method: make each
 * call on a `PaddedLog`. All indexes in this file are its numbers.
 */
import { checkManyEntries } from '#grader/parts/scenarios/raft/extremes';
import { fittingEntries } from '#grader/parts/scenarios/raft/log-facts';
import { PaddedLog, describeRuns } from '#grader/parts/scenarios/raft/padded-log';
import { appliesWrongEntry, harmsLog, hasWrongEntry } from '#harness/checkers/raft/harm';
import { checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { MAX_BATCH_BYTES } from '#kit/limits';
import type { LogState } from '#kit/raft/state';

import type { LogModule } from './log-model';
import { printPosition } from './read-log';
import { chosenBatch } from './scenarios/append-model';

/** The padding is among the discarded entries, the matching ones, the conflicting ones, or the new ones. */
export const LONG_ENTRIES = [2, 4, 5, 7];

/** Each call starts from the log 3@1 4@1 5@3 6@3, which is compacted up to 2@1 and committed up to 3. */
const WINDOW = [1, 1, 3, 3];

/** A call of `maybeAppend`. `window` and `stable` are given if they change. */
interface Append {
  readonly after: readonly [index: number, term: number];
  readonly terms: readonly number[];
  readonly result: number | undefined;
  readonly window?: readonly number[];
  readonly stable?: number;
}

const APPENDS: readonly Append[] = [
  { after: [0, 0], terms: [1], result: 2 },
  { after: [0, 0], terms: [1, 1, 1, 1, 3], result: 5 },
  { after: [1, 1], terms: [1, 1, 1, 4], result: 5, window: [1, 1, 4], stable: 4 },
  { after: [3, 1], terms: [4], result: 4, window: [1, 4], stable: 3 },
  { after: [4, 1], terms: [3, 4, 4], result: 7, window: [1, 1, 3, 4, 4], stable: 5 },
  { after: [5, 3], terms: [3, 3], result: 7, window: [1, 1, 3, 3, 3] },
  { after: [4, 2], terms: [2, 2, 4], result: undefined },
  { after: [7, 3], terms: [3], result: undefined },
];

export function callsOnPaddedLog(context: ScenarioContext, functions: LogModule, long: number): void {
  const log = new PaddedLog(context, long, { hasLargeEntries: long === 4 });
  const calls = new PaddedCalls(functions, log);
  for (const append of APPENDS) {
    calls.maybeAppend(append);
    // With a linear `termAt`, one call can take more than a second.
    context.simulation.reportProgress();
  }
  calls.read();
  calls.change();
}

class PaddedCalls {
  private readonly start: LogState;
  private readonly described: string;

  constructor(
    private readonly functions: LogModule,
    private readonly log: PaddedLog,
  ) {
    const [snapshotIndex, committed, stable] = [log.index(2), log.index(3), log.index(6)];
    const entries = log.entries(WINDOW, 3);
    this.start = { snapshotIndex, snapshotTerm: 1, entries, committed, applied: snapshotIndex, stable };
    this.described = `A log is compacted up to ${snapshotIndex}@1, and has ${describeRuns(entries)}`;
  }

  maybeAppend({ after, terms, result, window, stable = 6 }: Append): void {
    const { log, start } = this;
    const state = this.newState();
    const entries = log.entries(terms, after[0] + 1);
    const call = `maybeAppend of ${describeRuns(entries)} after ${log.index(after[0])}@${after[1]}`;
    const found = this.functions.maybeAppend(state, log.index(after[0]), after[1], entries);
    const expected = { ...start, entries: window ? log.entries(window, 3) : start.entries, stable: log.index(stable) };
    this.expectState(state, expected, call, 'log matching');
    const wanted = result === undefined ? undefined : log.index(result);
    checkEqual(found, wanted, 'appends', `${this.described}. ${call}: expected the result`, undefined, () => ({
      unsafe: (found ?? 0) > Math.max(wanted ?? 0, start.committed),
    }));
  }

  read(): void {
    const { functions, log, start, described } = this;
    const state = this.newState();
    const [first, last] = [start.snapshotIndex + 1, log.index(6)];
    for (const [term, number] of [
      [2, 4],
      [3, 6],
    ] as const) {
      const found = printPosition(functions.findConflictByTerm(state, log.index(7), term));
      const expected = printPosition({ index: log.index(number), term: WINDOW[number - 3]! });
      checkEqual(
        found,
        expected,
        'backtracking',
        `${described}. findConflictByTerm(${log.index(7)}, ${term}): expected`,
      );
    }
    for (const [i, term] of [1, ...WINDOW, undefined].entries()) {
      const index = log.index(2 + i);
      checkEqual(functions.termAt(state, index), term, 'log', `${described}. termAt(${index}): expected`);
    }
    const between = functions.entriesBetween(state, first, last - 1);
    const inner = start.entries.slice(1, -1);
    checkManyEntries(between, inner, 'log', `${described}. entriesBetween(${first}, ${last - 1})`, () => ({
      unsafe: appliesWrongEntry(between, inner),
    }));
    const batch = functions.entriesFrom(state, first, MAX_BATCH_BYTES);
    const fitting = chosenBatch(fittingEntries(start, first, MAX_BATCH_BYTES), batch);
    checkManyEntries(batch, fitting, 'log', `${described}. entriesFrom(${first}, ${MAX_BATCH_BYTES})`, () => ({
      unsafe: hasWrongEntry(batch, fitting),
    }));
  }

  /** Appends, commits, compacts and resets one log. */
  change(): void {
    const { functions, log } = this;
    const state = this.newState();
    functions.append(state, log.entries([4], 7));
    const appended = { ...this.start, entries: log.entries([...WINDOW, 4], 3) };
    this.expectState(state, appended, `append up to ${log.index(7)}@4`);
    const committed = log.index(6);
    for (const index of [committed, this.start.committed]) functions.commitTo(state, index);
    const commits = `It gets more entries. Then commitTo(${committed}) and commitTo(${this.start.committed})`;
    this.expectState(state, { ...appended, committed }, commits);
    state.applied = committed;
    const snapshotIndex = log.index(4);
    functions.compact(state, snapshotIndex);
    const compacted = { ...appended, committed, applied: committed, snapshotIndex, entries: log.entries([3, 3, 4], 5) };
    this.expectState(state, compacted, `It gets more entries. Then compact(${snapshotIndex})`);
    const index = committed + 1;
    functions.resetTo(state, index, 5);
    const indexes = { snapshotIndex: index, committed: index, applied: index, stable: index };
    this.expectState(
      state,
      { ...indexes, snapshotTerm: 5, entries: [] },
      `It gets more entries. Then resetTo(${index}, 5)`,
    );
  }

  private newState(): LogState {
    return { ...this.start, entries: [...this.start.entries] };
  }

  private expectState(found: LogState, expected: LogState, call: string, property: Property = 'log'): void {
    const what = `${this.described}. ${call}`;
    const about = () => ({ unsafe: harmsLog(found, expected) });
    checkManyEntries(found.entries, expected.entries, property, `${what}. Its entries`, about);
    for (const field of ['snapshotIndex', 'snapshotTerm', 'committed', 'applied', 'stable'] as const)
      checkEqual(found[field], expected[field], property, `${what}: expected ${field}`, undefined, about);
  }
}
