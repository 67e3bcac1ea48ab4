/**
 * The state of a merger is private, so a mistake of `add` shows only in a later result. That result blames `add` if it
 * is exactly what one of its rules forbids: a repeated change, or the timestamp of a late answer.
 */
import type { Call, Clause, Contracts, Values } from '#grader/diagnosis/contracts/contract';
import {
  describeTransaction,
  isSameTransaction,
  transactionsOf,
} from '#grader/parts/scenarios/changes/committed-changes';
import { printBoth } from '#harness/checkers/difference';
import { EMPTY_BYTES, keyId } from '#kit/bytes';
import type { Change, ChangedTransaction } from '#kit/changes/change';
import type { RegionChanges } from '#kit/changes/region-feed-host';
import type { KeyRange } from '#kit/engine';
import { contains, intersection } from '#kit/store/key-range';
import { printTimestamp } from '#kit/timestamp';
import type * as ChangeMerger from '#labs/lab6c/change-merger';

import { printKeys } from '../tests/scenarios/checked-merger';
import { describeChangeAt, versionOf } from '../tests/scenarios/compare-changes';
import { minOf } from '../tests/scenarios/random-region';

const DROPS_REPEATS: Clause = {
  broken: 'kept a change that an earlier answer had added',
  hint: 'Up to which timestamp was the key of this change known before the call?',
};

const NEVER_LOWERS: Clause = {
  broken: 'let a late answer lower the timestamp of its keys',
  hint: 'Answers can overtake each other. What do you know about these keys after an answer that says less?',
};

const RETURNS_KNOWN: Clause = {
  broken: 'did not return the timestamp up to which all of its keys are known',
  hint: 'Which keys are the slowest? The mistake can also be in `add`: for which keys does an answer count?',
};

const TAKES_COMPLETE: Clause = {
  broken: 'did not return the complete transactions, each once and in order',
  hint: 'Which changes are complete, and not taken yet? Which belong together? How do you compare timestamps and keys?',
};

/** What the answers so far say. Keys are stored as their `keyId`, so that they can be compared as texts. */
class Answers {
  /** The bounds of all answers, each with the timestamp up to which the keys from there to the next bound are known. */
  private readonly bounds: { readonly key: string; resolved: bigint }[];
  /** The changes that were not taken yet, by `versionOf`. */
  readonly untaken = new Map<string, Change>();
  /** The last call of `add` that got a change again, by `versionOf`. */
  readonly repeats = new Map<string, Call>();
  /** The last call of `add` with each timestamp that was too old for some of its keys. */
  readonly late = new Map<bigint, Call>();
  lastAdd: Call | undefined;
  /** The changes up to this timestamp were taken. */
  taken: bigint;

  constructor(
    readonly range: KeyRange,
    from: bigint,
  ) {
    this.bounds = [{ key: '', resolved: from }];
    this.taken = from;
  }

  resolvedIn(range: KeyRange): bigint | undefined {
    const known = this.boundsIn(range).map(({ resolved }) => resolved);
    return known.length === 0 ? undefined : minOf(known);
  }

  add(call: Call, range: KeyRange, { changes, resolved }: RegionChanges): void {
    this.lastAdd = call;
    for (const change of changes.filter(({ key }) => contains(this.range, key))) {
      const version = versionOf(change);
      if (change.commitTimestamp <= this.taken || this.untaken.has(version)) this.repeats.set(version, call);
      else this.untaken.set(version, { ...change });
    }
    for (const bound of this.boundsIn(range)) {
      if (bound.resolved > resolved) this.late.set(resolved, call);
      else bound.resolved = resolved;
    }
  }

  private boundsIn(range: KeyRange): Answers['bounds'] {
    const { start = EMPTY_BYTES, end } = intersection(this.range, range);
    const first = this.positionOf(keyId(start));
    if (end !== undefined && keyId(end) <= keyId(start)) return [];
    return this.bounds.slice(first, end && this.positionOf(keyId(end)));
  }

  /** Adds the bound if it is new. */
  private positionOf(key: string): number {
    const before = this.bounds.findLastIndex((bound) => bound.key <= key);
    if (this.bounds[before]!.key === key) return before;
    this.bounds.splice(before + 1, 0, { ...this.bounds[before]!, key });
    return before + 1;
  }
}

const mergers = new WeakMap<object, Answers>();

export const CHANGE_MERGER: Contracts<typeof ChangeMerger> = {
  ChangeMerger: {
    construct(call, range, from) {
      const answers = new Answers({ ...range }, from);
      call.onReturn((merger) => mergers.set(merger, answers));
    },
    add(call, range, found) {
      const [asked, { resolved }] = [{ ...range }, found];
      call.given(() => `It got an answer up to ${printTimestamp(resolved)} for the keys from ${printKeys(asked)}.`);
      mergers.get(call.self as object)!.add(call, range, found);
    },
    resolvedIn(call, range) {
      const answers = mergers.get(call.self as object)!;
      const expected = answers.resolvedIn(range);
      // While `add` runs, it can ask for the timestamps from before its answer.
      const isChecked = expected !== undefined && (call.caller === undefined || call.caller !== answers.lastAdd);
      call.requires(isChecked);
      if (!isChecked) return;
      call.given(() => `It got the keys from ${printKeys(range)}.`);
      call.onReturn((yours) => checkResolved(call, answers, expected, yours));
    },
    take(call) {
      const answers = mergers.get(call.self as object)!;
      const resolved = answers.resolvedIn({})!;
      const complete = [...answers.untaken.values().filter(({ commitTimestamp }) => commitTimestamp <= resolved)];
      for (const change of complete) answers.untaken.delete(versionOf(change));
      answers.taken = resolved;
      call.given(() => `All keys are known up to ${printTimestamp(resolved)}.`);
      call.onReturn((yours) => {
        checkResolved(call, answers, resolved, yours.resolved);
        checkTransactions(call, answers, complete, yours.transactions);
      });
    },
  },
};

function checkResolved(call: Call, { late }: Answers, expected: bigint, yours: bigint): void {
  const values = (): Values => ({ resolved: [printTimestamp(expected), printTimestamp(yours)] });
  if (yours < expected) late.get(yours)?.check(false, NEVER_LOWERS, values);
  call.check(expected === yours, RETURNS_KNOWN, values);
}

function checkTransactions(
  call: Call,
  answers: Answers,
  complete: Change[],
  yours: readonly ChangedTransaction[],
): void {
  const expected = transactionsOf(complete);
  const at = [...expected, undefined].findIndex((each, i) => !isSameTransaction(each, yours[i]));
  if (at < 0) return;
  const due = new Set(complete.map(versionOf));
  const surplus = yours.flatMap(({ changes }) => changes).filter((change) => !due.delete(versionOf(change)));
  if (surplus.length > 0 && surplus.every((change) => answers.repeats.has(versionOf(change)))) {
    const values = (): Values => ({ [describeChangeAt(surplus[0]!)]: ['taken once', 'taken twice'] });
    answers.repeats.get(versionOf(surplus[0]!))!.check(false, DROPS_REPEATS, values);
  }
  const show = (transaction: ChangedTransaction | undefined): string =>
    transaction ? describeTransaction(transaction) : 'none';
  call.check(false, TAKES_COMPLETE, () => ({ [`transactions[${at}]`]: printBoth(expected[at], yours[at], show) }));
}
