/** The facts of a store's records. Data that cannot be decoded count as those of a raw request. */
import type { WriteBatch } from '#kit/engine';
import { describeMvccKey } from '#kit/mvcc/describe-mvcc';
import { decodeLockKey, decodeVersionKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import { WriteKind, decodeWrite } from '#kit/mvcc/write';
import { printEnds } from '#kit/print-ends';
import { decodeCommand } from '#kit/store/command';
import { batchItems } from '#kit/store/describe-record';
import { RAFT_COLUMN_FAMILY, parseRecordKey } from '#kit/store/layout';
import { decodeApplyState, decodeEntry, decodeRaftState } from '#kit/store/records';
import { printTimestamp } from '#kit/timestamp';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

import { attempt } from './attempt';
import type { DataFacts, OperationFacts, RecordFacts, ResultNote } from './facts';
import { PLAIN_PRINTERS, keyValueFacts, printBatch, putValue } from './printers';

export function recordFacts(family: string, key: Uint8Array, value: Uint8Array | undefined): RecordFacts {
  const decode = family === RAFT_COLUMN_FAMILY ? ofRaft : ofTransaction;
  return attempt(() => decode(family, key, value)) ?? PLAIN_PRINTERS.recordFacts(family, key, value);
}

export function batchFacts(batch: WriteBatch): OperationFacts[] {
  return batchItems(batch).map(({ operation, count, text }) => ({
    ...recordFacts(operation.cf, operation.key, putValue(operation)),
    verb: operation.type,
    text,
    ...(count > 1 && { count }),
  }));
}

export function addsToBatch(added: WriteBatch): ResultNote {
  const batch = batchFacts(added);
  const content = printBatch(batch);
  return { what: `adds to the batch: ${content}`, deed: 'adds to the batch', content, batch };
}

/** The keys and the values of a command. */
export function commandFacts({ requests, adminRequest }: RaftCmdRequest): DataFacts {
  const records = requests.flatMap(({ put, delete: removed }) => {
    const place = put ?? removed;
    return place === undefined ? [] : recordFacts(place.cf, place.key, put?.value);
  });
  return joinData(adminRequest?.split === undefined ? records : [keyValueFacts(adminRequest.split.splitKey)]);
}

export function joinData(all: readonly DataFacts[]): DataFacts {
  return { keys: [...new Set(all.flatMap(({ keys = [] }) => keys))], values: all.flatMap(({ values = [] }) => values) };
}

function ofRaft(family: string, key: Uint8Array, value: Uint8Array | undefined): RecordFacts | undefined {
  const { kind: record, index, regionId } = parseRecordKey(key) ?? {};
  if (record === 'raft state' && value) return { record, family, index: decodeRaftState(value).lastIndex };
  if (record === 'apply state' && value) return { record, family, index: decodeApplyState(value).appliedIndex };
  const data = record === 'entry' && value && attempt(() => commandFacts(decodeCommand(decodeEntry(value).data)));
  return record && { record, family, index, ...(record === 'entry' && { region: regionId }), ...data };
}

const CHANGES: Readonly<Record<WriteKind, RecordFacts['change']>> = {
  [WriteKind.Put]: 'put',
  [WriteKind.Delete]: 'delete',
  [WriteKind.Lock]: 'no change',
  [WriteKind.Rollback]: 'rollback',
};

function ofTransaction(family: string, key: Uint8Array, value: Uint8Array | undefined): RecordFacts | undefined {
  if (describeMvccKey(family, key) === undefined) return undefined;
  if (family === 'lock') {
    const transaction = value && printTimestamp(decodeLock(value).startTimestamp);
    return { record: 'lock', family, keys: [printEnds(decodeLockKey(key))], transaction };
  }
  const { userKey, timestamp } = decodeVersionKey(key);
  if (family !== 'write')
    return { record: 'value', family, ...keyValueFacts(userKey, value), transaction: printTimestamp(timestamp) };
  const write = value && decodeWrite(value);
  const content = write && { transaction: printTimestamp(write.startTimestamp), change: CHANGES[write.kind] };
  return { record: 'write', family, keys: [printEnds(userKey)], at: printTimestamp(timestamp), ...content };
}
