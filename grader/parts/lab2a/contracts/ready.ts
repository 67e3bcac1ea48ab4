import { type Call, type Clause, type Contracts, underCourseRule } from '#grader/diagnosis/contracts/contract';
import { showPosition } from '#grader/diagnosis/contracts/show';
import { COMMITTED_BYTES_PER_READY_MIN, COMMITTED_PER_READY_MIN } from '#grader/parts/lab2a/tests/ready-expectations';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { ascending } from '#kit/raft/conf-state';
import type { Ready } from '#kit/raft/ready';
import type { LogState, RaftState } from '#kit/raft/state';
import type { HardState, Message, Snapshot } from '#kit/wire/raft';
import type * as ReadyFunctions from '#labs/lab2a/ready';
import {
  describeMarks,
  entriesIn,
  expectEntries,
  isConsistent,
  knownTerm,
  lastPosition,
  showEntries,
} from '#grader/parts/scenarios/raft/log-facts';

import { type Before, describeNode, onNode, showSent } from './node-call';

const SEES_WORK: Clause = {
  broken: 'returned false, although there was work for a ready',
  hint: 'A ready has five fields. Can each of them alone make `hasReady` true?',
  exam: {
    rule: 'A node has a ready if it has messages, a snapshot, entries to persist or to apply, or a changed hard state.',
    harm: 'The host does not ask for this work, so it is not persisted, sent or applied until something else happens.',
  },
};
const SEES_NO_WORK: Clause = {
  broken: 'returned true, although there was no work for a ready',
  hint: 'What would the next ready contain now?',
};
const ONLY_LOOKS: Clause = {
  broken: 'removed messages from `state.messages`',
  hint: 'The host asks first, and calls `ready` afterwards. What must still be there by then?',
};
const HARD_STATE: Clause = {
  broken: 'returned the wrong hard state',
  hint: 'Which three values must survive a crash, and when is there no need to write them?',
  exam: {
    rule:
      'If the term, the vote or the commit index differs from its persisted value, a ready has the hard state. ' +
      'Otherwise it has none.',
    question: 'Compared with the persisted hard state below, which one does the ready have, if any?',
  },
};
const UNSTABLE_ENTRIES: Clause = {
  broken: 'returned a ready with the wrong `entries`',
  hint: 'Which entries of the log are not on the disk yet?',
};
const COMMITTED_ENTRIES: Clause = {
  broken: 'returned a ready with the wrong `committedEntries`',
  hint: 'Which entries may the host apply now, and what must it do first if a snapshot is pending?',
  exam: {
    rule: 'A ready hands out the committed entries after `applied`, and none while a snapshot is pending.',
    harm:
      'Otherwise the host skips or repeats a command, applies an uncommitted one, or applies it to data that lack ' +
      'the snapshot.',
    question: 'Which entries does the ready hand out for applying?',
  },
};
const PENDING_SNAPSHOT: Clause = {
  broken: 'did not return the pending snapshot',
  hint: 'How does the host learn that it has a snapshot to install?',
};
const TAKES_MESSAGES: Clause = {
  broken: 'did not move the messages from the state into the ready',
  hint: 'Each message must be in exactly one ready. If a message is added after this call, where does it go?',
};
const COPIES_ENTRIES: Clause = {
  broken: 'returned the array `log.entries` itself instead of a copy',
  hint: 'The log can change before `advance`. What happens to the ready then?',
};
const ADVANCES_STABLE: Clause = {
  broken: 'left a wrong value in `stable`',
  hint: 'The log may have changed since `ready`. Which entries of the current log has the host written?',
  exam: {
    rule:
      '`advance` never lowers `stable`. It raises `stable` only over written entries that are still in the log, ' +
      'with the same term.',
    harm:
      'If it is too high, an entry that replaced a written one is never persisted, and a crash loses it. If too low, ' +
      'entries are written again.',
  },
};
const ADVANCES_APPLIED: Clause = {
  broken: 'left a wrong value in `applied`',
  hint: 'The state may have changed since `ready`. Which entries has the host applied, or got from a snapshot?',
  exam: {
    rule:
      '`applied` rises to the last entry that the host has applied. It never falls, even if a snapshot has arrived ' +
      'meanwhile.',
    harm: 'Otherwise commands are applied twice or skipped, or the node looks for entries that are gone.',
    question: 'What is `applied` afterwards?',
  },
};
const ADVANCES_PERSISTED: Clause = {
  broken: 'left a wrong value in `persisted`',
  hint: 'The state may have changed since `ready`. Which hard state is on the disk now?',
};
const ADVANCES_SNAPSHOT: Clause = {
  broken: 'left a wrong value in `pendingSnapshot`',
  hint: 'Which snapshot has the host installed, and is that the one that is pending now?',
  exam: {
    rule: '`advance` clears only the snapshot that its ready had. A newer one that has arrived since stays pending.',
    harm:
      'If a snapshot is dropped, the host applies later entries to old data. If it stays, it is installed again and ' +
      'again.',
  },
};

export function showSnapshot(snapshot: Snapshot | undefined): string | undefined {
  return snapshot && (snapshot.metadata ? `as of ${showPosition(snapshot.metadata)}` : 'without metadata');
}

/** Compares two snapshots in all fields, except for the order of the members. */
export function expectSnapshot(
  call: Call,
  clause: Clause,
  label: string,
  expected: Snapshot | undefined,
  yours: Snapshot | undefined,
): void {
  const [wanted, found] = [expected, yours].map((snapshot) => {
    const { confState } = snapshot?.metadata ?? {};
    if (confState === undefined) return snapshot;
    return {
      ...snapshot!,
      metadata: { ...snapshot!.metadata!, confState: { ...confState, nodes: ascending(confState.nodes) } },
    };
  });
  call.check(equalValues(wanted, found), clause, () => ({
    [label]: printBoth(wanted, found, (snapshot) => showSnapshot(snapshot) ?? 'nothing'),
  }));
}

function hardStateToWrite({ term, vote, log, persisted }: RaftState): HardState | undefined {
  const current = { term, vote, commit: log.committed };
  return equalValues(current, persisted) ? undefined : current;
}

/** The first field of the next ready that is not empty. */
function pendingWork(state: RaftState): keyof Ready | undefined {
  const { log } = state;
  if (state.messages.length > 0) return 'messages';
  if (state.pendingSnapshot !== undefined) return 'snapshot';
  if (log.stable < lastPosition(log).index) return 'entries';
  if (log.applied < log.committed) return 'committedEntries';
  return hardStateToWrite(state) && 'hardState';
}

export const READY: Contracts<typeof ReadyFunctions> = {
  hasReady(call, state) {
    call.requires(isConsistent(state.log));
    const [work, { length }] = [pendingWork(state), state.messages];
    call.given(() => `${describeNode(state.config.id, state)}${work ? ` The next ready would have \`${work}\`.` : ''}`);
    call.onReturn((result) => {
      if (Boolean(result) !== (work !== undefined))
        call.expect(work ? SEES_WORK : SEES_NO_WORK, { result: [work !== undefined, result] });
      call.check(state.messages.length === length, ONLY_LOOKS, () => ({
        'messages.length': [length, state.messages.length],
      }));
    });
  },

  ready(call, state) {
    const [messages, hardState] = [[...state.messages], hardStateToWrite(state)];
    onNode(call, state, {
      got: ({ log, vote, pendingSnapshot }) =>
        `${describeMarks(log)} It had vote ${vote}, stable ${log.stable}, committed ${log.committed} and applied ` +
        `${log.applied}${pendingSnapshot ? ', and a pending snapshot' : ''}.`,
      changes: ['queue'],
      ensure(before, _, ready) {
        call.expect(HARD_STATE, { hardState: [hardState, ready.hardState, before.persisted] });
        expectSnapshot(call, PENDING_SNAPSHOT, 'snapshot', before.pendingSnapshot, ready.snapshot);
        expectReadyEntries(call, state, before, ready);
        const isMoved = equalValues(messages, ready.messages) && state.messages.length === 0;
        call.check(isMoved && ready.messages !== state.messages, TAKES_MESSAGES, () => ({
          'ready.messages': printBoth<readonly Message[]>(messages, ready.messages ?? [], showSent),
          'state.messages': ['none', ready.messages === state.messages ? 'the same array' : showSent(state.messages)],
        }));
      },
    });
  },

  advance(call, state, done) {
    const { log } = state;
    const written = done.entries.findLast(({ index, term }) => knownTerm(log, index) === term)?.index ?? 0;
    const pending = state.pendingSnapshot;
    const remaining = pending?.metadata?.index === done.snapshot?.metadata?.index ? undefined : pending;
    onNode(call, state, {
      got: (before) =>
        `The host has persisted ${showEntries(done.entries)}, and applied ${showEntries(done.committedEntries)}. ` +
        describeMarks(before.log),
      changes: ['stable', 'applied', 'persisted'],
      ensure({ log: { stable, applied }, persisted }) {
        // A snapshot that arrived after `ready` has replaced the log, so its entries may count as not written.
        if (remaining === undefined || log.stable !== stable)
          call.expect(ADVANCES_STABLE, { stable: [Math.max(stable, written), log.stable, stable] });
        const lastApplied = done.committedEntries.at(-1)?.index ?? 0;
        call.expect(ADVANCES_APPLIED, { applied: [Math.max(applied, lastApplied), log.applied, applied] });
        call.expect(ADVANCES_PERSISTED, { persisted: [done.hardState ?? persisted, state.persisted, persisted] });
        expectSnapshot(call, ADVANCES_SNAPSHOT, 'pendingSnapshot', remaining, state.pendingSnapshot);
      },
    });
  },
};

/** Whether a ready with the committed entries `after` < index ≤ `through` may leave the others for the next ready. */
function isFull(log: LogState, after: number, through: number): boolean {
  const withNext = entriesIn(log, after, through + 1).reduce((bytes, { data }) => bytes + data.length, 0);
  return through - after >= COMMITTED_PER_READY_MIN || (through > after && withNext > COMMITTED_BYTES_PER_READY_MIN);
}

function expectReadyEntries(call: Call, { log }: RaftState, before: Before, ready: Ready): void {
  const { stable, applied, committed } = before.log;
  expectEntries(call, UNSTABLE_ENTRIES, entriesIn(log, stable, Infinity), ready.entries);
  // Committed entries that are not stable may wait for the next ready.
  const yours = applied + (ready.committedEntries?.length ?? 0);
  const mayStop = yours >= Math.min(stable, committed) || isFull(log, applied, yours);
  const through = mayStop && yours <= committed ? yours : committed;
  const expected = before.pendingSnapshot === undefined ? entriesIn(log, applied, through) : [];
  const clause = underCourseRule(COMMITTED_ENTRIES, 'snapshotAlone', before.pendingSnapshot !== undefined);
  expectEntries(call, clause, expected, ready.committedEntries, 'committedEntries');
  call.check(ready.entries !== log.entries && ready.committedEntries !== log.entries, COPIES_ENTRIES, () => ({
    [ready.entries === log.entries ? 'entries' : 'committedEntries']: ['a copy', '`log.entries` itself'],
  }));
}
