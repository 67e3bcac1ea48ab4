/** What an append must do to a follower's log. Both `maybeAppend` and `handleAppend` promise it. */
import type { Call, Clause } from '#grader/diagnosis/contracts/contract';
import type { LogState } from '#kit/raft/state';
import type { Entry } from '#kit/wire/raft';
import {
  type Position,
  entriesIn,
  expectEntries,
  knownTerm,
  lastPosition,
  showEntries,
} from '#grader/parts/scenarios/raft/log-facts';

import { type AppendMatch, matchAppend } from '../tests/scenarios/append-model';

const KEEPS_ENTRIES: Clause = {
  broken: 'changed the log, although this append must leave the log unchanged',
  hint: 'An append can be rejected, late or a duplicate. Which entries may a follower delete?',
  exam: {
    rule:
      'A follower changes its log only for an append that fits, and only from the first new or conflicting ' +
      'entry on.',
    question: 'Which entries does the log have afterwards?',
  },
};
const STORES_ENTRIES: Clause = {
  broken: 'left the wrong entries in the log',
  hint: 'Which entries of the append does the log have already? What must happen at the first entry that it lacks?',
  exam: {
    rule: 'A follower keeps the entries that match, and replaces everything from the first conflict on.',
    question: 'Which entries does the log have afterwards?',
  },
};
const MOVES_STABLE: Clause = {
  broken: 'left a wrong value in `stable`',
  hint: 'The log has changed. Up to which index does the disk still have the same entries?',
  exam: {
    rule: '`stable` falls to just before the first replaced entry, and an append never raises it.',
    harm:
      'If it is too high, new entries are acknowledged but never written, and a crash loses them. If too low, ' +
      'entries are written again.',
    question: 'What is `stable` afterwards?',
  },
};

export interface AppendOutcome extends AppendMatch {
  /** Only an earlier bug leads to such an append, so nothing is promised for it. */
  readonly conflictsWithCommitted: boolean;
  /** The log is compared after this index only, because a copy of the whole log would be too expensive. */
  readonly after: number;
  /** The entries after `after`, before the call. */
  readonly old: readonly Entry[];
  readonly stable: number;
  /** A sentence about the entries that the append meets, with a leading space. */
  describe(): string;
}

export function appendOutcome(log: LogState, previous: Position, entries: readonly Entry[]): AppendOutcome {
  const terms = { snapshotIndex: log.snapshotIndex, termAt: (index: number) => knownTerm(log, index) };
  const { proven, missing } = matchAppend(terms, previous, entries);
  const after = Math.max(log.snapshotIndex, Math.min(previous.index, lastPosition(log).index) - 1);
  const old = entriesIn(log, after, Infinity);
  return {
    proven,
    missing,
    conflictsWithCommitted: missing.some(({ index }) => index <= log.committed),
    after,
    old,
    stable: log.stable,
    describe: () => (old.length === 0 ? '' : ` From index ${after + 1} on, the log had ${showEntries(old)}.`),
  };
}

export function expectAppended(call: Call, log: LogState, outcome: AppendOutcome): void {
  const { after, old, missing, stable } = outcome;
  const yours = entriesIn(log, after, Infinity);
  const firstMissing = missing[0]?.index ?? Infinity;
  const expected = [...old.filter(({ index }) => index < firstMissing), ...missing];
  expectEntries(call, missing.length === 0 ? KEEPS_ENTRIES : STORES_ENTRIES, expected, yours, `entries after ${after}`);
  call.expect(MOVES_STABLE, { stable: [Math.min(stable, firstMissing - 1), log.stable, stable] });
}
