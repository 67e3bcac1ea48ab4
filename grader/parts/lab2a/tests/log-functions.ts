/**
 * Goal: the functions of log.ts return and change exactly what their descriptions say, however far the log is
 * compacted. Method: make random calls on one log, and compare each with a model that keeps the whole log. Compare the
 * results again at the end, because a message in flight must not change when the log changes.
 */
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { Draws } from '#grader/parts/scenarios/draws';
import { largeRunsCase, drawPadding } from '#grader/parts/scenarios/raft/drawn-padding';
import { possibleEnd } from '#grader/parts/scenarios/raft/fake-messages';
import { VALUE_PREFIX } from '#grader/parts/scenarios/settings';
import { paper } from '#grader/parts/scenarios/references';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { SubjectNotes } from '#harness/scenario/subject-notes';
import { describeLog, logFacts } from '#harness/trace/describe-state';
import { purpose } from '#harness/simulation/choices/choices';
import { appliesWrongEntry, harmsLog, hasWrongEntry } from '#harness/checkers/raft/harm';
import type { DescribeSubject } from '#harness/verdict/subject';
import type { LogState } from '#kit/raft/state';
import type { Entry } from '#kit/wire/raft';

import { chosenBatch } from './scenarios/append-model';
import { KeptArrays } from './log-kept-arrays';
import { type LogModule, LogModel, loadLogModule } from './log-model';
import { LONG_ENTRIES, callsOnPaddedLog } from './log-padded';
import { INDEX_OFFSET, LOG_SETTINGS, type Position, drawnEntry, logOrigin, tinyEntry } from './log-settings';
import { checkLongLog } from './long-log';
import { areSameEntries, copyEntries, printEntries as print, printPosition } from './read-log';

const PROPERTY: Property = 'log';
const LOG_CALLS = purpose('log functions');
const CALLS = 250;
const LARGE_CALLS = 70;
/** In a long log, `termAt` is called for about this many indexes, and around both ends. */
const TERMS_READ = 50;
const CALL_WEIGHTS = { append: 3, maybeAppend: 6, commitTo: 2, advance: 2, compact: 1, reset: 1 };

export const logFunctions = gradedTest('lab2ab', 'log-functions', {
  title: 'The functions of log.ts are correct for any log, even a compacted log',
  points: 1,
  seeds: 10,
  settings: LOG_SETTINGS,
  recordsName: true,
  references: paper('section 5.3, and figure 2, AppendEntries'),
  docsAnchor: 'log',
  casesAreParts: false,
  cases: async (context) => {
    const log = await loadLogModule(context);
    const compacts = context.setting(INDEX_OFFSET) > 0;
    return [
      testCase('After each random call, log.ts agrees with a model of the log', () => randomCalls(context, log)),
      testCase('The functions of log.ts handle all of 1,200 entries', () => checkLongLog(log, compacts)),
      testCase(
        'The hard cases of log.ts have the same results in a huge log',
        (_, long) => callsOnPaddedLog(context, log, long),
        { each: LONG_ENTRIES, onlyWith: PADDING },
      ),
      largeRunsCase('After each random call with many entries, log.ts agrees with the model', 5, largeCalls),
    ];
  },
});

/**
 * Each step draws a call that changes the log, and makes it on your log and on `LogModel` (log-model.ts), whose method
 * of the same name is the rule. Then all fields of the two logs must be equal, and so must the results of the functions
 * that read them. Only `entriesFrom` has a choice: it may return fewer entries than fit, but at least one.
 */
function randomCalls(context: ScenarioContext, log: LogModule): void {
  const draws = new Draws(context, LOG_CALLS);
  const calls = new LogCalls(context, log, draws);
  for (const _ of draws.steps('calls', CALLS)) {
    calls.changeLog();
    calls.expectState();
    calls.expectReads();
  }
  calls.expectKept();
}

/** As `randomCalls`, but any list of entries, and any distance between two indexes, may be large. */
async function largeCalls(context: ScenarioContext, draws: Draws): Promise<void> {
  const calls = new LogCalls(context, await loadLogModule(context), draws, true);
  for (const _ of draws.steps('calls', LARGE_CALLS)) {
    calls.changeLog();
    calls.expectState();
    calls.expectReads();
  }
  calls.expectKept();
}

class LogCalls {
  private readonly model: LogModel;
  private readonly state: LogState;
  private readonly kept = new KeptArrays();
  private readonly usedTerms = new Set<number>();
  private call = '';
  /** The log before the current call, for failure messages. */
  private before: LogState | undefined;
  /** The property that the last call checks. */
  private property: Property = PROPERTY;
  /** The index up to which the log must have the entries of the model. After a rejection it may delete a conflict. */
  private promised = Infinity;
  private readonly notes: SubjectNotes;

  constructor(
    private readonly context: ScenarioContext,
    private readonly log: LogModule,
    private readonly draws: Draws,
    private readonly isLarge = false,
  ) {
    this.model = new LogModel(logOrigin(context));
    this.state = this.model.state();
    this.notes = new SubjectNotes(context.simulation, 'store 1', 'log.ts');
  }

  /** Records the start of a call, for failure messages and the report. */
  private begin(call: string, property: Property = PROPERTY): void {
    this.call = call;
    this.before = this.model.state();
    this.property = property;
    this.promised = Infinity;
    this.notes.call(() => call);
  }

  private draw(bound: number): number {
    return this.draws.below(bound);
  }

  private drawExtra(): number {
    return this.isLarge ? drawPadding(this.context, this.draws, 'entries of a call', 4) : 0;
  }

  /** Draws the index and term of another node's entry. */
  private drawPosition(termMin: number): Position {
    const { origin, lastIndex, lastTerm } = this.model;
    const { index, logTerm } = possibleEnd({
      index: this.draws.between(origin.index, lastIndex + 2),
      logTerm: this.draws.between(termMin, lastTerm + 1),
    });
    return { index, term: logTerm };
  }

  /** Draws `max` itself in half of the calls, and otherwise any index from `min` up to it. */
  private drawIndexNear(max: number, min = this.model.origin.index): number {
    return max - this.draw(2) * this.draw(max + 1 - min);
  }

  /** Most appends begin near the window. One that was delayed can begin anywhere before it, even at the very start. */
  private drawPreviousIndex(): number {
    const { origin, snapshotIndex, lastIndex } = this.model;
    const kind = this.draws.weighted({ recent: 14, delayed: 1, first: 1 });
    if (kind === 'first') return origin.index;
    if (kind === 'delayed') return this.draws.between(origin.index, snapshotIndex);
    const anywhere = this.draws.between(Math.max(origin.index, snapshotIndex - 3), lastIndex + 3);
    if (!this.isLarge) return anywhere;
    // In a long log, chance alone would seldom meet the places where conflicts begin.
    const { committed, stable } = this.model;
    return this.draws.oneOf([anywhere, committed, Math.max(committed, stable - 2), lastIndex]);
  }

  changeLog(): void {
    const call = this.draws.weighted(CALL_WEIGHTS);
    if (call === 'append') this.append();
    else if (call === 'maybeAppend') this.maybeAppend();
    else if (call === 'commitTo') this.commitTo();
    else if (call === 'advance') this.advance();
    else if (call === 'compact') this.compact();
    else if (this.draws.oneIn(4)) this.resetTo();
  }

  /** Draws a term that no entry has had. Each term thus begins at one place, as Log Matching demands. */
  private newTerm(after: number): number {
    let term = after + 1 + this.draw(2);
    while (this.usedTerms.has(term)) term++;
    this.usedTerms.add(term);
    return term;
  }

  /** Creates random entries that follow an entry of `previousTerm`. */
  private entries(first: number, previousTerm: number, count: number): Entry[] {
    let term = previousTerm;
    const extra = count === 0 ? 0 : this.drawExtra();
    const hasManyTerms = extra > 0 && this.draws.oneIn(3);
    const fillers = Array.from({ length: extra }, (_, i) => {
      if (hasManyTerms || i === 0) term = this.newTerm(term);
      return tinyEntry({ index: first + i, term });
    });
    const others = Array.from({ length: count }, (_, i) => {
      if (this.draws.oneIn(3) || term === 0) term = this.newTerm(term);
      const data = new Uint8Array(this.draw(6)).fill(this.draw(256));
      return drawnEntry(this.context, { index: first + extra + i, term }, data);
    });
    return fillers.concat(others);
  }

  private append(): void {
    const entries = this.entries(this.model.lastIndex + 1, this.model.lastTerm, this.draw(4));
    this.begin(`append of ${print(entries)}`);
    this.kept.add('passed to append', entries);
    this.model.append(entries);
    this.log.append(this.state, entries);
  }

  /**
   * Calls `maybeAppend` with some entries that the log already has, followed by new ones. None conflicts with a
   * committed entry.
   */
  private maybeAppend(): void {
    const { model } = this;
    const index = this.drawPreviousIndex();
    const termThere = model.wholeTermAt(index) ?? (model.lastTerm || this.newTerm(0));
    // Even the last committed entry can differ from a deposed leader's: see `conflictsWithCommitted`.
    const differs = this.draws.oneIn(3) && index > 0 && index >= model.committed;
    const term = differs ? this.newTerm(termThere) : termThere;
    const drawEnd = (): number => Math.max(this.draw(2) * model.committed, index + this.draw(4) + this.drawExtra());
    const same = differs ? [] : model.between(index, drawEnd());
    const next = index + same.length + 1;
    const others = this.entries(next, same.at(-1)?.term ?? term, next > model.committed ? this.draw(4) : 0);
    // If the log already has an entry with the same index and term, reuse its data: in Raft such entries are identical.
    const entries = copyEntries([...same, ...others].map((entry) => model.find(entry) ?? entry));
    this.begin(`maybeAppend of ${print(entries)} after ${index}@${term}`, 'appends');
    this.kept.add('passed to maybeAppend', entries);
    const expected = model.maybeAppend(index, term, entries);
    const found = this.log.maybeAppend(this.state, index, term, entries);
    // Committed entries match those of every leader, so a node may always acknowledge them.
    const promised = Math.max(found ?? 0, model.committed);
    const acknowledgesTooMuch = promised > Math.max(expected ?? 0, model.committed);
    const isHarmful = (): boolean => acknowledgesTooMuch || harmsLog(this.state, model.state(), promised);
    this.expectEqual(found, expected, 'the result', String, () => ({ unsafe: isHarmful() }));
    this.promised = found === undefined ? promised : Infinity;
  }

  private commitTo(): void {
    const { lastIndex } = this.model;
    const index = Math.min(lastIndex, this.drawIndexNear(lastIndex + 3));
    this.begin(`commitTo(${index})`);
    this.log.commitTo(this.state, index);
    this.model.commitTo(index);
  }

  /** Changes the state as `advance` does. */
  private advance(): void {
    const { model, state } = this;
    this.begin('advance');
    // A slow host persists entries long before it applies them.
    if (this.isLarge && this.draws.oneIn(2)) {
      state.stable = model.stable = model.lastIndex;
      return;
    }
    state.applied = model.applied = this.draws.oneIn(2)
      ? model.committed
      : model.applied + this.draw(model.committed - model.applied + 1);
    state.stable = model.stable = this.draws.between(Math.max(model.stable, model.applied), model.lastIndex);
  }

  private compact(): void {
    const { model } = this;
    if (model.applied === model.snapshotIndex) return;
    const index = this.drawIndexNear(model.applied, model.snapshotIndex + 1);
    this.begin(`compact(${index})`);
    this.log.compact(this.state, index);
    model.compact(index);
  }

  /** A snapshot replaces the log only if the log lacks the snapshot's last entry. */
  private resetTo(): void {
    const { committed, lastIndex, lastTerm } = this.model;
    const index = committed + 1 + this.draw(5) + this.drawExtra();
    const continuesTerm = this.draws.oneIn(2) && index > lastIndex && lastTerm > 0;
    const term = continuesTerm ? lastTerm : this.newTerm(lastTerm);
    this.begin(`resetTo(${index}, ${term})`);
    this.log.resetTo(this.state, index, term);
    this.model.resetTo(index, term);
  }

  expectState(): void {
    const { committed, applied, stable } = this.state;
    const log = () => ({ log: describeLog(this.state), logFacts: logFacts(this.state.entries, this.state) });
    this.notes.show(() => ({ ...log(), commit: committed, applied, stable }));
    const property = this.property;
    for (const [field, expected] of Object.entries(this.model.state())) {
      // An entry that an append replaces must be persisted again, so a wrong `stable` index after an append violates
      // log matching.
      this.property = field === 'stable' && property === 'appends' ? 'log matching' : property;
      const printField = (value: unknown): string => (Array.isArray(value) ? print(value) : String(value));
      if (field === 'entries' && areSameEntries(this.state.entries, expected)) continue;
      this.expectEqual(this.state[field as keyof LogState], expected, `${field} of the log`, printField, () => ({
        unsafe: harmsLog(this.state, this.model.state(), this.promised),
      }));
    }
  }

  expectReads(): void {
    const { log, state, model } = this;
    this.call = `${this.call}, and then`;
    this.property = PROPERTY;
    this.expectEqual(log.lastIndex(state), model.lastIndex, 'lastIndex');
    this.expectEqual(log.lastTerm(state), model.lastTerm, 'lastTerm');
    const stride = Math.ceil((1 + model.lastIndex - model.snapshotIndex) / TERMS_READ);
    for (let index = Math.max(0, model.snapshotIndex - 2); index <= model.lastIndex + 2; index++) {
      const isNearEnd = index <= model.snapshotIndex + 2 || index >= model.lastIndex - 2;
      if (!isNearEnd && index % stride !== 0) continue;
      this.expectEqual(log.termAt(state, index), model.termAt(index), `termAt(${index})`);
    }
    const { index, term } = this.drawPosition(model.lastTerm - 1);
    const allowsVote = log.isUpToDate(state, index, term);
    // Too strict a comparison only delays an election. Too lax a one elects a node that lacks committed entries.
    this.expectEqual(allowsVote, model.isUpToDate(index, term), `isUpToDate(${index}, ${term})`, String, () => ({
      unsafe: allowsVote,
    }));
    this.expectHint(this.drawPosition(model.origin.term));
    // A rejection has term 0 if its sender has discarded the entry.
    if (this.draws.oneIn(8) && model.origin.term === 0) this.expectHint({ index, term: 0 });
    this.property = PROPERTY;
    const from = model.snapshotIndex + 1 + this.draw(model.lastIndex - model.snapshotIndex + 1);
    const maxBytes = 1 + this.draw(15) + 2 * this.drawExtra() + 2 * this.context.setting(VALUE_PREFIX);
    const batch = log.entriesFrom(state, from, maxBytes);
    const expected = chosenBatch(model.entriesFrom(from, maxBytes), batch);
    this.expectEntries(batch, expected, `entriesFrom(${from}, ${maxBytes})`, hasWrongEntry);
    const after = model.snapshotIndex + this.draw(model.lastIndex - model.snapshotIndex + 1);
    const through = after + this.draw(model.lastIndex - after + 1);
    this.expectEntries(
      log.entriesBetween(state, after, through),
      model.between(after, through),
      `entriesBetween(${after}, ${through})`,
      appliesWrongEntry,
    );
  }

  /** Checks the conflict hint. The terms of compacted entries are unknown, so any of them could match. */
  private expectHint({ index, term }: Position): void {
    const { index: found, term: foundTerm } = this.log.findConflictByTerm(this.state, index, term);
    const expected = this.model.lastAtMost(index, term);
    const call = `findConflictByTerm(${index}, ${term})`;
    this.property = 'backtracking';
    if (expected !== undefined) {
      const entry = { index: expected, term: this.model.termAt(expected)! };
      return this.expectEqual<Position>({ index: found, term: foundTerm }, entry, call, printPosition);
    }
    const isBefore = found < this.model.snapshotIndex && found <= index && found >= 0;
    this.check(
      isBefore,
      () => `${call} to return an index before ${this.model.snapshotIndex} and at most ${index}`,
      `${found}`,
    );
    this.expectEqual(foundTerm, 0, `the term of ${call}`);
  }

  private expectEntries(
    found: readonly Entry[],
    expected: readonly Entry[],
    what: string,
    isHarmful: typeof hasWrongEntry,
  ): void {
    if (!areSameEntries(found, expected))
      this.expectEqual(found, expected, what, print, () => ({ unsafe: isHarmful(found, expected) }));
    this.kept.add(`returned by ${what}`, found);
  }

  expectKept(): void {
    this.kept.check(this.notes);
  }

  private expectEqual<Value>(
    found: Value,
    expected: Value,
    what: string,
    show: (value: Value) => string = String,
    about?: DescribeSubject,
  ): void {
    if (equalValues(found, expected)) return;
    const [wanted, yours] = printBoth(expected, found, show);
    this.check(false, () => `${what} to be ${wanted}`, yours, about);
  }

  private logs(): string {
    const after = this.model.print();
    return equalValues(this.before, this.model.state())
      ? ` The log is: ${after}.`
      : `\nThe log before was: ${this.model.print(this.before)}.\nIt should now be: ${after}.`;
  }

  private check(isRight: boolean, expected: () => string, found: string, about?: DescribeSubject): void {
    if (!isRight) this.notes.result(() => `expected ${expected()}, found ${found}`);
    check(isRight, this.property, () => `${this.call}: expected ${expected()}, found ${found}.${this.logs()}`, about);
  }
}
