/**
 * What an exam needs to know about the state of a Raft node. A scripted test may set only the fields that its function
 * reads, and leave a state that no run of Raft reaches. That is a valid test, but a confusing question.
 */
import type { Ready } from '#kit/raft/ready';
import type { RaftState } from '#kit/raft/state';
import type { Snapshot } from '#kit/wire/raft';

import type { ExamNote } from './contract';
import { showPosition } from './show';

/** What is known about a node. A trace may record only some of these fields. */
export interface NodeFacts {
  readonly role?: string;
  readonly term?: number;
  readonly lastIndex?: number;
  readonly lastTerm?: number;
  readonly commit?: number;
  readonly applied?: number;
}

/** Whether the known fields keep the invariants of one node's state. */
export function isPossible({ role = 'follower', term, lastIndex, lastTerm, commit, applied }: NodeFacts): boolean {
  if (term === 0 && (role === 'candidate' || role === 'leader')) return false;
  return ascends(lastTerm, term) && ascends(applied, commit, lastIndex);
}

function ascends(...numbers: readonly (number | undefined)[]): boolean {
  const known = numbers.filter((number) => number !== undefined);
  return known.every((number, i) => i === 0 || known[i - 1]! <= number);
}

export interface CallState {
  /** False if the call got a node in an impossible state. */
  readonly isPossible: boolean;
  /** The snapshots from before the call, by their labels. Few contracts mention them in `Call.given`. */
  readonly snapshots: readonly (readonly [label: string, value: string])[];
}

/** The note of a broken clause, with the state of the call that has broken it. */
export type NoteOfCall = ExamNote & CallState;

export const WITHOUT_NODE: CallState = { isPossible: true, snapshots: [] };

/** Reads the arguments of a call before it runs. */
export function readCallState(args: readonly unknown[]): CallState {
  const state = args.find((argument) => hasField<RaftState>(argument, 'pendingConfIndex'));
  if (state === undefined) return WITHOUT_NODE;
  const { role, term, log, pendingSnapshot } = state;
  const { index: lastIndex, term: lastTerm } = log.entries.at(-1) ?? {
    index: log.snapshotIndex,
    term: log.snapshotTerm,
  };
  const ready = args.find((argument) => hasField<Ready>(argument, 'committedEntries'));
  const ofReady = ready === undefined ? [] : [['snapshot of the ready', describe(ready.snapshot)] as const];
  const hasSnapshot = pendingSnapshot !== undefined || ready?.snapshot !== undefined;
  return {
    isPossible: isPossible({ role, term, lastIndex, lastTerm, commit: log.committed, applied: log.applied }),
    snapshots: hasSnapshot ? [['pending snapshot', describe(pendingSnapshot)], ...ofReady] : [],
  };
}

function hasField<Type>(value: unknown, field: keyof Type): value is Type {
  return typeof value === 'object' && value !== null && field in value;
}

function describe(snapshot: Snapshot | undefined): string {
  return snapshot?.metadata === undefined ? 'none' : `as of ${showPosition(snapshot.metadata)}`;
}
