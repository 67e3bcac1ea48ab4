/** What the contracts of the store share: reading a batch, and printing its parts. */
import type { Call, Clause, Values } from '#grader/diagnosis/contracts/contract';
import { showPosition } from '#grader/diagnosis/contracts/show';
import { showList, showValue } from '#grader/diagnosis/contracts/values';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { shorten } from '#harness/verdict/verdict';
import type { WriteBatch, WriteOperation } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { describeCommand } from '#kit/store/describe-command';
import { describeKey, describeRecord } from '#kit/store/describe-record';
import { RAFT_COLUMN_FAMILY, type RecordKey, applyStateKey, parseRecordKey, raftStateKey } from '#kit/store/layout';
import { type DurableApplyState, type DurableRaftState, decodeApplyState, decodeRaftState } from '#kit/store/records';
import type { StorePeer } from '#kit/store/store-peer';

/** The index and term of an entry or a proposal. */
export interface Position {
  readonly index: number;
  readonly term: number;
}

export function showPositions(positions: readonly Position[]): string {
  return showList(positions.map(showPosition));
}

export function showPeer({ self, regionId }: StorePeer): string {
  return `Store ${self.storeId}, region ${regionId}`;
}

const COMMAND_TEXT_MAX = 90;

/** @param data an encoded command */
export function showCommand(data: Uint8Array): string {
  return shorten(describeCommand(data), COMMAND_TEXT_MAX);
}

const KEEPS_BATCH: Clause = {
  broken: 'changed operations that were already in the batch before the call',
  hint: 'Who else has added to this batch before your function got it?',
};

/** Call it before the function runs. @returns a function that gives the operations added to `batch` since then */
export function watchBatch(call: Call, batch: readonly WriteOperation[]): () => WriteBatch {
  const { length } = batch;
  const before = call.affords(length) ? [...batch] : undefined;
  return () => {
    const kept = before?.filter((operation, i) => operation === batch[i]) ?? batch;
    call.expect(KEEPS_BATCH, { 'unchanged operations': [length, Math.min(length, kept.length)] });
    return batch.slice(length);
  };
}

export const KEEPS_APPLY_STATE: Clause = {
  broken: 'changed `peer.applyState`, which is the job of another function',
  hint: 'The apply state says which entries have taken effect. Which function writes their effects, and when?',
};

/** Call it before the function runs. After such a change, `applyCommitted` promises nothing, and is not checked. */
export function keepsApplyState(call: Call, peer: StorePeer): void {
  const before = { ...peer.applyState };
  call.onReturn(() =>
    call.check(equalValues(before, peer.applyState), KEEPS_APPLY_STATE, () =>
      stateValues(before, peer.applyState, before),
    ),
  );
}

/** The record that an operation changes; `undefined` if it changes the data. */
export function recordIn({ cf, key }: WriteOperation): RecordKey | undefined {
  return cf === RAFT_COLUMN_FAMILY ? parseRecordKey(key) : undefined;
}

/** Prints operations without their values: `put entry 4, delete entry 5`. */
export function showOperations(operations: WriteBatch): string {
  return showList(operations.map((operation) => `${operation.type} ${showTarget(operation)}`));
}

function showTarget(operation: WriteOperation): string {
  const record = recordIn(operation);
  if (record === undefined) return describeKey(operation.cf, operation.key);
  return record.kind === 'entry' ? `entry ${record.index}` : `the ${record.kind.replace('raft', 'Raft')}`;
}

export function storedRaftState(tree: MemTree, regionId: number): DurableRaftState {
  return decodeRaftState(tree.shared(RAFT_COLUMN_FAMILY, raftStateKey(regionId)));
}

export function storedApplyState(tree: MemTree, regionId: number): DurableApplyState {
  return decodeApplyState(tree.shared(RAFT_COLUMN_FAMILY, applyStateKey(regionId)));
}

/** Compares states field by field. @param states expected, yours and before */
export function stateValues<State extends DurableRaftState | DurableApplyState>(
  ...states: [State, State, State]
): Values {
  const fields = states.map((state): Record<string, unknown> =>
    'hardState' in state ? { ...state.hardState, lastIndex: state.lastIndex, lastTerm: state.lastTerm } : { ...state },
  );
  return Object.fromEntries(
    Object.keys(fields[0]!).map((name) => [name, [fields[0]![name], fields[1]![name], fields[2]![name]]]),
  );
}

export type Key = Pick<WriteOperation, 'cf' | 'key'>;

/** A disk before a batch, and after it. */
export interface Disks {
  readonly before: MemTree;
  readonly expected: MemTree;
  readonly yours: MemTree;
}

/** The first of `keys` that does not have the expected value. */
export function findWrongKey(keys: readonly Key[], { expected, yours }: Disks): Key | undefined {
  return keys.find(({ cf, key }) => !equalValues(expected.shared(cf, key), yours.shared(cf, key)));
}

export function keyValues({ cf, key }: Key, { before, expected, yours }: Disks): Values {
  const show = (value: Uint8Array | undefined): string =>
    value !== undefined && cf === RAFT_COLUMN_FAMILY ? describeRecord(cf, key, value) : showValue(value);
  const both = printBoth(expected.shared(cf, key), yours.shared(cf, key), show);
  return { [describeKey(cf, key)]: [...both, show(before.shared(cf, key))] };
}
