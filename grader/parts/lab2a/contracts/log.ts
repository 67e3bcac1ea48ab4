import type { Call, Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import * as notes from '#grader/diagnosis/contracts/exam-notes';
import { nameEntries, showPosition } from '#grader/diagnosis/contracts/show';
import type { LogState } from '#kit/raft/state';
import type { Entry } from '#kit/wire/raft';
import type * as Log from '#labs/lab2a/log';
import {
  type LogMarks,
  continues,
  describeMarks,
  entriesIn,
  expectConsistent,
  expectEntries,
  expectSamePosition,
  findLastKnown,
  fittingEntries,
  isAsRecent,
  isConsistent,
  knownTerm,
  lastPosition,
  logMarks,
  requiresUnlessTolerated,
  showEntries,
} from '#grader/parts/scenarios/raft/log-facts';

import { chosenBatch } from '../tests/scenarios/append-model';
import { appendOutcome, expectAppended } from './appended';

const LAST_ENTRY: Clause = {
  broken: 'returned the wrong index or term for the last entry',
  hint: 'What is the last entry if the window is empty? What if the window does not begin at index 1?',
};
const TERM_AT: Clause = {
  broken: 'returned the wrong term',
  hint: 'For which indexes does a compacted log know the term, and where does it keep each of them?',
};
const UP_TO_DATE: Clause = {
  broken: 'decided wrongly whether another log is at least as up to date as `log`',
  hint: 'Which counts first, the last term or the last index? And what if both are equal?',
  exam: {
    rule:
      'The log with the later last term is more up to date. If the last terms are equal, the length decides, and ' +
      'equal length is enough.',
    harm:
      'If an outdated log passes, a leader can lack committed entries. If a current one fails, elections can fail ' +
      'forever.',
    question: 'Does the other log count as up to date?',
  },
};
const ENTRIES_FROM: Clause = {
  broken: 'returned the wrong entries',
  hint: 'Where in the window is the first entry? What if it exceeds the limit, and what if a later entry does?',
};
const ENTRIES_BETWEEN: Clause = {
  broken: 'returned the wrong entries',
  hint: 'Which of the two bounds is included, and how does an index differ from a position in the window?',
};
const COPIES_ARRAYS: Clause = {
  broken: 'shared an array with its caller instead of copying the array',
  hint: 'A message may still hold this array. What happens to the message when the log changes?',
};
const KEEPS_ARGUMENT: Clause = {
  broken: 'changed the array that it received as an argument',
  hint: 'A message may still hold this array, and may be delivered again. Who may change it?',
};
const APPENDS: Clause = {
  broken: 'did not put the entries at the end of the log',
  hint: 'What does the window hold afterwards, for any number of entries?',
};
const ACCEPTS: Clause = {
  broken: 'decided wrongly whether the append matches the log',
  hint: 'When does the log have the previous entry? Consider indexes before, at and after `snapshotIndex`.',
  exam: notes.APPEND_FITS,
};
const PROVEN_INDEX: Clause = {
  broken: 'returned the wrong index',
  hint: 'Up to which index are the logs known to match? Consider both this append and the discarded entries.',
  exam: notes.PROVES_ONLY_SENT,
};
const FINDS_CONFLICT: Clause = {
  broken: 'returned the wrong entry',
  hint: 'Which entries could still match? Consider an index after the end of the log, and the discarded entries.',
  exam: notes.FINDS_MATCH,
};
const COMMITS: Clause = {
  broken: 'left a wrong value in the commit index',
  hint: 'The index can be lower than the commit index. What happens then?',
  exam: notes.COMMIT_BOUNDS,
};
const COMPACTS: Clause = {
  broken: 'left a wrong value in `entries`, `snapshotIndex` or `snapshotTerm`',
  hint: 'Which entries remain, and what must the log still know about the last discarded one?',
};
const RESETS: Clause = {
  broken: 'did not reset the whole log',
  hint: 'Which fields of `LogState` still describe the old log?',
};
const KEEPS_LOG: Clause = {
  broken: 'changed a part of the log that it must not change',
  hint: 'Which fields does the comment of this function allow it to change?',
};
const READS_WINDOW: Clause = {
  broken: 'asked for entries that were discarded',
  hint: 'What can you do if the entry that you need is before the window?',
};
const COMPACTS_APPLIED: Clause = {
  broken: 'tried to discard entries that were not applied yet',
  hint: 'Who still needs an entry that is not applied yet?',
};

const MARKS = ['snapshotIndex', 'snapshotTerm', 'lastIndex', 'lastTerm', 'committed', 'applied', 'stable'] as const;

/** Checks a call with `ensure`, and then that only the marks in `changes` have changed. */
function onLog<Result>(
  call: Call<Result>,
  log: LogState,
  got: () => string,
  ensure: (result: Result, before: LogMarks) => void,
  changes: readonly (keyof LogMarks)[] = [],
): void {
  if (!isConsistent(log)) return;
  const before = logMarks(log);
  call.given(() => `${got()} ${describeMarks(before)}`.trim());
  call.onReturn((result) => {
    ensure(result, before);
    const after = logMarks(log);
    for (const mark of MARKS)
      if (after[mark] !== before[mark] && !changes.includes(mark))
        call.expect(KEEPS_LOG, { [mark]: [before[mark], after[mark]] });
    expectConsistent(call, log);
  });
}

/** Checks a function that returns one value, and changes nothing. */
function returns(call: Call, log: LogState, got: () => string, clause: Clause, expected: unknown): void {
  onLog(call, log, got, (result) => call.check(result === expected, clause, () => ({ result: [expected, result] })));
}

function returnsEntries(
  call: Call<Entry[]>,
  log: LogState,
  got: () => string,
  clause: Clause,
  all: Entry[],
  mayStopEarly = false,
): void {
  onLog(call, log, got, (result) => {
    expectEntries(call, clause, mayStopEarly ? chosenBatch(all, result) : all, result);
    call.check(result !== log.entries, COPIES_ARRAYS, () => ({ result: ['a copy', '`log.entries` itself'] }));
  });
}

function expectArgumentKept(call: Call, log: LogState, entries: readonly Entry[], copy: readonly Entry[]): void {
  expectEntries(call, KEEPS_ARGUMENT, copy, entries);
  call.check(log.entries !== entries, COPIES_ARRAYS, () => ({ 'log.entries': ['a copy', 'the argument itself'] }));
}

export const LOG: Contracts<typeof Log> = {
  lastIndex: (call, log) => returns(call, log, () => '', LAST_ENTRY, lastPosition(log).index),

  lastTerm: (call, log) => returns(call, log, () => '', LAST_ENTRY, lastPosition(log).term),

  termAt(call, log, index) {
    if (Number.isInteger(index)) returns(call, log, () => `It got index ${index}.`, TERM_AT, knownTerm(log, index));
  },

  isUpToDate(call, log, index, term) {
    if (!Number.isInteger(index + term)) return;
    returns(call, log, () => `The other log ends with ${index}@${term}.`, UP_TO_DATE, isAsRecent({ index, term }, log));
  },

  entriesFrom(call, log, from, maxBytes) {
    const values = () => ({ from: [`more than ${log.snapshotIndex}`, from] as const });
    if (!requiresUnlessTolerated(call, from > log.snapshotIndex, READS_WINDOW, values) || !(maxBytes >= 0)) return;
    const got = (): string => {
      const sizes = entriesIn(log, from - 1, from + 5).map(({ data }) => data.length);
      const next = sizes.length === 0 ? '' : ` Bytes per entry from there on: ${sizes.join(', ')}.`;
      return `It got \`from\` ${from} and \`maxBytes\` ${maxBytes}.${next}`;
    };
    returnsEntries(call, log, got, ENTRIES_FROM, fittingEntries(log, from, maxBytes), true);
  },

  entriesBetween(call, log, after, through) {
    const values = () => ({ after: [`at least ${log.snapshotIndex}`, after] as const });
    if (!requiresUnlessTolerated(call, Math.min(after, through) >= log.snapshotIndex, READS_WINDOW, values)) return;
    const got = (): string => `It got \`after\` ${after} and \`through\` ${through}.`;
    returnsEntries(call, log, got, ENTRIES_BETWEEN, entriesIn(log, after, through));
  },

  append(call, log, entries) {
    const last = lastPosition(log);
    if (!continues(entries, last.index)) return;
    const copy = [...entries];
    const ensure = (): void => {
      expectEntries(call, APPENDS, copy, entriesIn(log, last.index, Infinity), `entries after ${last.index}`);
      expectSamePosition(call, APPENDS, 'last entry', copy.at(-1) ?? last, lastPosition(log));
      expectArgumentKept(call, log, entries, copy);
    };
    onLog(call, log, () => `It got ${nameEntries(copy, showEntries)}.`, ensure, ['lastIndex', 'lastTerm']);
  },

  maybeAppend(call, log, index, term, entries) {
    if (!Number.isInteger(index + term) || !continues(entries, index)) return;
    const [copy, outcome] = [[...entries], appendOutcome(log, { index, term }, entries)];
    if (outcome.conflictsWithCommitted) return;
    const got = (): string => `It got ${nameEntries(copy, showEntries)} after ${index}@${term}.${outcome.describe()}`;
    const ensure = (result: number | undefined): void => {
      const values = () => ({ result: [outcome.proven, result] as const });
      call.check((result === undefined) === (outcome.proven === undefined), ACCEPTS, values);
      expectAppended(call, log, outcome);
      call.check(result === outcome.proven, PROVEN_INDEX, values);
      expectArgumentKept(call, log, entries, copy);
    };
    onLog(call, log, got, ensure, ['lastIndex', 'lastTerm', 'stable']);
  },

  findConflictByTerm(call, log, index, term) {
    if (!(index >= 0 && term >= 0)) return;
    const found = findLastKnown(log, (entry) => entry.index <= index && entry.term <= term);
    const indexMax = Math.min(index, log.snapshotIndex - 1);
    const ensure = (result: { index: number; term: number }): void => {
      const yours = result && showPosition(result);
      if (found !== undefined) return expectSamePosition(call, FINDS_CONFLICT, 'result', found, result);
      call.check(result?.term === 0 && result.index >= 0 && result.index <= indexMax, FINDS_CONFLICT, () => ({
        result: [`term 0, index 0 to ${indexMax}`, yours],
      }));
    };
    onLog(call, log, () => `It got index ${index} and term ${term}.`, ensure);
  },

  commitTo(call, log, index) {
    // Nothing is promised for an index beyond the log. The caller's contract checks the commit index that results.
    if (typeof index !== 'number' || !(index <= log.snapshotIndex + log.entries.length)) return;
    const ensure = (_: void, { committed }: LogMarks): void =>
      call.expect(COMMITS, { committed: [Math.max(committed, index), log.committed, committed] });
    onLog(call, log, () => `It got index ${index}.`, ensure, ['committed']);
  },

  compact(call, log, index) {
    const values = () => ({ index: [`at most ${log.applied}`, index] as const });
    if (!requiresUnlessTolerated(call, index <= log.applied, COMPACTS_APPLIED, values)) return;
    if (index <= log.snapshotIndex) return;
    const [term, remaining] = [knownTerm(log, index), entriesIn(log, index, Infinity)];
    const ensure = (_: void, before: LogMarks): void => {
      call.expect(COMPACTS, {
        snapshotIndex: [index, log.snapshotIndex, before.snapshotIndex],
        snapshotTerm: [term, log.snapshotTerm, before.snapshotTerm],
      });
      expectEntries(call, COMPACTS, remaining, log.entries);
    };
    onLog(call, log, () => `It got index ${index}.`, ensure, ['snapshotIndex', 'snapshotTerm']);
  },

  resetTo(call, log, index, term) {
    if (!Number.isInteger(index + term)) return;
    const ensure = (_: void, before: LogMarks): void => expectReset(call, log, before, index, term);
    onLog(call, log, () => `It got ${index}@${term}.`, ensure, MARKS);
  },
};

/** The log is empty, and begins after the entry with this index and term. */
export function expectReset(call: Call, log: LogState, before: LogMarks, index: number, term: number): void {
  call.expect(RESETS, {
    snapshotIndex: [index, log.snapshotIndex, before.snapshotIndex],
    snapshotTerm: [term, log.snapshotTerm, before.snapshotTerm],
    'entries.length': [0, log.entries.length],
    committed: [index, log.committed, before.committed],
    applied: [index, log.applied, before.applied],
    stable: [index, log.stable, before.stable],
  });
}
