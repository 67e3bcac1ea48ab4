import { INDEX_OFFSET, type Position, TERM_OFFSET } from '#grader/parts/lab2a/tests/log-settings';
import { MODULUS } from '#grader/parts/scenarios/raft/extremes';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, padding } from '#harness/scenario/padding';
import { makeEntry } from '#kit/raft/message';
import type { Entry } from '#kit/wire/raft';

const ENTRIES = new WeakMap<ScenarioContext, Map<string, readonly Entry[]>>();

/**
 * A case numbers its entries 1, 2, 3 and so on. With padding, each of them is the last of a long run of entries with
 * the same term. So every distance in the log is large: to the commit index, to a snapshot, and to both ends.
 */
export class StretchedLog {
  private readonly extra: number;

  /** @param terms the terms of the case's entries, before the offset is added */
  constructor(
    private readonly context: ScenarioContext,
    private readonly terms: readonly number[],
  ) {
    this.extra = padding(context, 'entries between those of the case', MANY);
  }

  /** Numbers that are `MODULUS` apart give indexes that are as far apart. */
  position(number: number, term = this.terms[number - 1]!): Position {
    const index = this.context.setting(INDEX_OFFSET) + number + this.extra * (number % MODULUS);
    return { index, term: this.context.setting(TERM_OFFSET) + term };
  }

  /** All entries after the case's entry `discarded`. They have no data, and the cases of a run share them. */
  entriesAfter(discarded: number): readonly Entry[] {
    const known = ENTRIES.get(this.context) ?? new Map<string, readonly Entry[]>();
    ENTRIES.set(this.context, known);
    const key = `${discarded} of ${this.terms.join()}`;
    if (!known.has(key)) known.set(key, this.createEntries(discarded));
    return known.get(key)!;
  }

  private createEntries(discarded: number): readonly Entry[] {
    const entries: Entry[] = [];
    for (let number = discarded + 1; number <= this.terms.length; number++) {
      const { index: last, term } = this.position(number);
      for (let index = last - this.extra; index <= last; index++) entries.push(Object.freeze(makeEntry(term, index)));
    }
    return entries;
  }
}
