import type { ChangeMerger } from '#labs/lab6c/change-merger';
import { printDistinctly } from '#grader/parts/scenarios/awkward-data';
import { compareValues } from '#harness/checkers/compare';
import { check } from '#harness/scenario/check';
import type { ModuleScope } from '#harness/simulation/code-source';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, padding } from '#harness/scenario/padding';
import type { Property } from '#harness/verdict/property';
import { SubjectNotes } from '#harness/scenario/subject-notes';
import { bytesOf } from '#kit/bytes';
import type { Change, ChangedTransaction, ResolvedChanges } from '#kit/changes/change';
import type { KeyRange } from '#kit/engine';
import { quantity } from '#kit/quantity';
import { printTimestamp } from '#kit/timestamp';
import { describeTransaction, isSameTransaction } from '#grader/parts/scenarios/changes/committed-changes';

import { describeChangeAt, listBriefly } from './compare-changes';
import { hasWrongTransactions } from './feed-harm';
import { type MergerPadding, otherChanges, otherRanges } from './padded-mergers';
import { loadCode } from './source-history';

/** The maximum number of transactions, and of changes per transaction, that a failure message shows. */
const LINES_MAX = 40;
const CHARACTERS_MAX = 1_000;

/** Each answer takes time for each range, so there are fewer ranges than other padding. */
export const RANGES_MAX = 550;

/** Wraps the solution's merger, and records its calls for reports. */
export class CheckedMerger {
  /** In a seed with padding, these mergers get each call too, and must give the same results. */
  private readonly padded: (readonly [CheckedMerger, MergerPadding])[] = [];

  private constructor(private readonly merger: ChangeMerger) {}

  static async start(context: ScenarioContext, range: KeyRange = {}, from = 0n): Promise<CheckedMerger> {
    const code = await loadCode(context);
    const merger = CheckedMerger.of(context, code, 'merger', range, from);
    const [ranges, changes] = [padding(context, 'other ranges', RANGES_MAX), padding(context, 'copies of keys', MANY)];
    for (const others of ranges === 0 ? [] : [otherRanges(range, ranges), otherChanges(range, changes)]) {
      const padded = CheckedMerger.of(
        context,
        code.fresh(),
        `padded merger ${merger.padded.length + 1}`,
        others.feed,
        from,
      );
      for (const answer of others.answers) padded.add(...answer);
      merger.padded.push([padded, others]);
      context.simulation.reportProgress();
    }
    return merger;
  }

  /**
   * Creates a merger from the modules in `code`, which other mergers may share.
   * @param name its name in reports. Each merger of a case needs its own
   */
  static of(
    context: ScenarioContext,
    code: ModuleScope,
    name = 'merger',
    range: KeyRange = {},
    from = 0n,
  ): CheckedMerger {
    const { ChangeMerger: Merger } = code.load('#labs/lab6c/change-merger');
    const notes = new SubjectNotes(context.simulation, name, name);
    const texts = {
      resolvedIn: { call: (asked: KeyRange) => `resolvedIn(${printKeys(asked)})`, result: printTimestamp },
      add: {
        call: (asked: KeyRange, found: { changes: readonly Change[]; resolved: bigint }) =>
          `add(${printKeys(asked)}): ${listBriefly(found.changes.map(describeChangeAt)) || 'no changes'}; ` +
          `resolved ${printTimestamp(found.resolved)}`,
      },
      take: { call: () => 'take()', result: describeTaken },
    };
    return new CheckedMerger(notes.traced(new Merger(range, from), texts as never));
  }

  resolvedIn(range: KeyRange): bigint {
    return this.merger.resolvedIn(range);
  }

  add(range: KeyRange, changes: readonly Change[], resolved: bigint): void {
    this.merger.add(range, { changes: changes.map((change) => ({ ...change })), resolved });
    for (const [each, others] of this.padded) each.add(others.range(range), others.changes(changes), resolved);
  }

  expectResolvedIn(range: KeyRange, expected: bigint, why: string): void {
    const found = this.merger.resolvedIn(range);
    check(
      found === expected,
      'ranges of regions',
      () =>
        `${why} Expected resolvedIn(${printKeys(range)}) = ${printTimestamp(expected)}, found ` +
        `${printTimestamp(found)}.`,
      () => ({ unsafe: found > expected, comparison: compareValues(printTimestamp(expected), printTimestamp(found)) }),
    );
    for (const [each, others] of this.padded)
      each.expectResolvedIn(others.range(range), expected, `${why} ${others.what}`);
  }

  expectTake(transactions: readonly ChangedTransaction[], resolved: bigint, property: Property, why: string): void {
    const taken = this.merger.take();
    const wrong = [...transactions, undefined].findIndex((each, i) => !isSameTransaction(each, taken.transactions[i]));
    check(
      wrong < 0 && taken.resolved === resolved,
      property,
      () => {
        const [expected, found] = [linesOf({ transactions, resolved }), linesOf(taken)];
        const different = wrong < 0 ? transactions.length : wrong;
        // A long sequence is shown from just before the first difference.
        const skipped = expected.length > LINES_MAX ? Math.max(0, different - 1) : 0;
        const print = (lines: readonly string[]): string =>
          [
            ...(skipped > 0 ? [`  … ${quantity(skipped, 'transaction')}`] : []),
            ...lines.slice(skipped, skipped + LINES_MAX).map(shortened),
          ].join('\n');
        return `${why}\nExpected from take():\n${print(expected)}\nFound:\n${print(found)}`;
      },
      () => ({ unsafe: taken.resolved > resolved || hasWrongTransactions(transactions, taken) }),
    );
    for (const [each, others] of this.padded) {
      const expected = transactions.map((own) => ({ ...own, changes: others.changes(own.changes) }));
      each.expectTake(expected, resolved, property, `${why} ${others.what}`);
    }
  }
}

function shortened(line: string): string {
  return line.length > CHARACTERS_MAX
    ? `${line.slice(0, CHARACTERS_MAX / 2)} … ${line.slice(-CHARACTERS_MAX / 2)}`
    : line;
}

function describeTaken(taken: ResolvedChanges): string {
  return linesOf(taken).join('\n');
}

function linesOf({ transactions, resolved }: ResolvedChanges): readonly string[] {
  return [...transactions.map(describeTransaction), `resolved ${printTimestamp(resolved)}`].map((line) => `  ${line}`);
}

/** The key range [`start`, `end`). An empty string means no bound. */
export function keys(start: string, end: string): KeyRange {
  return { ...(start !== '' && { start: bytesOf(start) }), ...(end !== '' && { end: bytesOf(end) }) };
}

export function printKeys({ start, end }: KeyRange): string {
  return (
    `${start === undefined ? 'the first key' : printDistinctly(start)} to ` +
    `${end === undefined ? 'the last key' : printDistinctly(end)}`
  );
}
