/**
 * Goal: no loop over entries ends early.
 * Method: build a log with more entries than any plausible loop limit, and call each function that reads the log once.
 */
import { checkSame } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import { withSubject } from '#harness/verdict/subject';
import type { LogState } from '#kit/raft/state';
import type { Entry } from '#kit/wire/raft';
import type { ScriptedNode } from '#grader/parts/scenarios/raft/scripted-node';
import { quantity } from '#kit/quantity';

import { chosenBatch } from './scenarios/append-model';
import type { LogModule } from './log-model';
import { COMMITTED_PER_READY_MIN, READY, entries } from './ready-expectations';
import { printPosition } from './read-log';

const MANY = 1_200;
/** The length of the common prefix of two logs. Another leader replaces the entries after it. */
const COMMON = 1_050;

/**
 * Entries 1 to 10 are of term 1, and all others of term 3.
 * @param compacts whether most of the log is discarded at the end
 */
export function checkLongLog(log: LogModule, compacts = false): void {
  const whole = [...entries(1, 1, 10), ...entries(3, 11, MANY)];
  const state: LogState = { snapshotIndex: 0, snapshotTerm: 0, entries: [], committed: 0, applied: 0, stable: 0 };
  const expect = <Value>(
    call: string,
    found: Value,
    expected: Value,
    print: (value: Value) => string,
    property: Property,
  ): void =>
    checkSame(found, expected, property, {
      print,
      message: (wanted, yours) =>
        `A log has entries 1 to 10 of term 1 and 11 to ${MANY} of term 3. ${call}: expected ${wanted}, found ${yours}.`,
    });
  const expectWhole = (call: string, found: readonly Entry[]): void => expect(call, found, whole, summary, 'log');
  log.append(state, whole);
  expectWhole('append of all of them to the empty log', state.entries);
  const batch = log.entriesFrom(state, 1, Number.MAX_SAFE_INTEGER);
  expect(`entriesFrom(1, ${Number.MAX_SAFE_INTEGER})`, batch, chosenBatch(whole, batch), summary, 'log');
  expectWhole(`entriesBetween(0, ${MANY})`, log.entriesBetween(state, 0, MANY));
  const { index, term } = log.findConflictByTerm(state, MANY, 2);
  expect(`findConflictByTerm(${MANY}, 2)`, { index, term }, { index: 10, term: 1 }, printPosition, 'backtracking');
  state.stable = MANY;
  log.maybeAppend(state, 0, 0, whole);
  const again = 'maybeAppend of the same entries again, all of them stable';
  expect(`${again}. The stable index`, state.stable, MANY, String, 'log matching');
  const next = [...whole.slice(0, COMMON), ...entries(4, COMMON + 1, MANY)];
  log.maybeAppend(state, 0, 0, next);
  const what = `maybeAppend of entries that differ from ${COMMON + 1} on`;
  expect(what, state.entries, next, summary, 'appends');
  const skipsWrite = state.stable > COMMON;
  withSubject(
    () => ({ unsafe: skipsWrite }),
    () => expect(`${what}. The stable index`, state.stable, COMMON, String, 'log matching'),
  );
  if (!compacts) return;
  state.committed = state.applied = COMMON;
  log.compact(state, COMMON);
  expect(`${what}, and compact(${COMMON})`, state.entries, next.slice(COMMON), summary, 'log');
}

/** Checks a ready with many entries, the last of which are replaced before `advance` is called. */
export function checkLongReady(node: ScriptedNode): void {
  const first = entries(1, 1, MANY);
  const next = entries(2, COMMON + 1, COMMON + 2);
  const expect = (found: readonly Entry[], expected: readonly Entry[], what: string): void =>
    checkSame(found, expected, READY, {
      print: summary,
      message: (wanted, yours) => `${what}: expected ${wanted}; found ${yours}.`,
      about: () => ({ unsafe: node.skipsWrite() }),
    });
  node.append(1, [0, 0], first);
  const ready = node.ready();
  expect(ready.entries, first, `A follower appended ${MANY} entries. To persist`);
  node.append(2, [COMMON, 1], next, COMMON + 2);
  node.finish(ready);
  const readies = node.settle();
  const replacement = `a new leader replaced those from ${COMMON + 1} on by two others`;
  const what = `A ready had ${MANY} entries; before advance ${replacement}`;
  expect(readies[0]?.entries ?? [], next, `${what}. To persist then`);
  const stable = readies[0]?.committedEntries.slice(0, COMMON) ?? [];
  const length = Math.max(stable.length, COMMITTED_PER_READY_MIN);
  expect(stable, first.slice(0, length), `${what}, and all are committed. To apply then, of those that are stable`);
  const applied = [ready, ...readies].flatMap(({ committedEntries }) => committedEntries);
  expect(applied, [...first.slice(0, COMMON), ...next], `${what}, and all are committed. To apply in total`);
}

/** Summarizes a long list: `1200 entries, 1@1 to 1200@3`, plus the number of entries per term. */
function summary(list: readonly Entry[]): string {
  const terms = [...new Set(list.map(({ term }) => term))].map((term) => {
    const own = list.filter((entry) => entry.term === term);
    return `${own.length} of term ${term} (${own[0]!.index} to ${own.at(-1)!.index})`;
  });
  return `${quantity(list.length, 'entry', 'entries')}${terms.length === 0 ? '' : `: ${terms.join(', ')}`}`;
}
