import type { KeyState, TransactionEvidence } from '#harness/checkers/snapshot-isolation/explain/evidence';
import type { Transaction } from '#harness/checkers/snapshot-isolation/transaction';
import type { StoreGroup } from '#harness/scenario/store/store-group';
import { bytesOf, equalBytes } from '#kit/bytes';
import type { MemTree } from '#kit/engines/mem-tree';
import { lockKey, versionKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import { WriteKind, decodeWrite } from '#kit/mvcc/write';

import type { LoggedRequest, RequestLog } from './request-log';

/**
 * Finds facts that explain a violation of snapshot isolation, in the logged requests of a run and on the disks of its
 * stores.
 */
export class RunEvidence implements TransactionEvidence {
  constructor(
    private readonly transactions: readonly Transaction[],
    private readonly requests: RequestLog,
    private readonly group: StoreGroup,
    readonly nameOf: (transaction: Transaction) => string,
  ) {}

  foundBy(other: Transaction, request: 'read' | 'prewrite', key: string, writer: Transaction): KeyState | undefined {
    // A request is retried until it succeeds, so the last attempt is the relevant one.
    const last = (request === 'read' ? this.readsOf(other, key) : this.prewritesOf(other, key).filter(hasLocked)).at(
      -1,
    );
    const states = new Set(last && this.requests.dataSeenBy(last).map((data) => stateIn(data, writer, key)));
    const [state, ...others] = states;
    if (state !== 'nothing' || others.length > 0) return others.length === 0 ? state : undefined;
    const wasLocked = this.prewritesOf(writer, key).some(
      (prewrite) => hasLocked(prewrite) && prewrite.answered!.at <= last!.sentAt,
    );
    return wasLocked ? 'removed' : 'nothing';
  }

  private readsOf({ startTimestamp }: Transaction, key: string): LoggedRequest[] {
    const gets = this.requests
      .of('kvGet')
      .filter(({ request }) => request.version === startTimestamp && isKey(request.key, key));
    const scans = this.requests.of('kvScan').filter(({ request }) => request.version === startTimestamp);
    return gets.length > 0 ? gets : scans;
  }

  private prewritesOf({ startTimestamp }: Transaction, key: string): LoggedRequest<'kvPrewrite'>[] {
    return this.requests
      .of('kvPrewrite')
      .filter(
        ({ request }) =>
          request.startVersion === startTimestamp && request.mutations.some((mutation) => isKey(mutation.key, key)),
      );
  }

  removedBy(writer: Transaction, key: string): Transaction | undefined {
    const prewrites = this.prewritesOf(writer, key);
    if (prewrites.length === 0 || writer.commitTimestamp === undefined || this.isStored(writer, key)) return undefined;
    const regions = new Set(prewrites.map(({ request }) => request.context?.regionId));
    const rollbacks = [
      ...this.requests.of('kvBatchRollback').filter(({ request }) => request.keys.some((bytes) => isKey(bytes, key))),
      ...this.requests
        .of('kvResolveLock')
        .filter(({ request }) => request.commitVersion === 0n && regions.has(request.context?.regionId)),
    ];
    const others = rollbacks.filter(
      ({ request, sentAt }) => request.startVersion !== writer.startTimestamp && sentAt > prewrites[0]!.sentAt,
    );
    const first = others.sort((left, right) => left.sentAt - right.sentAt)[0];
    return first && this.transactions.find(({ startTimestamp }) => startTimestamp === first.request.startVersion);
  }

  /**
   * Whether the leader's disk has any record of the transaction on the key: its committed write, its lock, or its own
   * rollback record.
   */
  private isStored(writer: Transaction, key: string): boolean {
    const leader = this.group.leader(this.group.regionOf(lockKey(bytesOf(key))).id);
    return leader === undefined || stateIn(leader.disk.tree, writer, key) !== 'nothing';
  }
}

function stateIn(data: MemTree, { startTimestamp, commitTimestamp }: Transaction, key: string): KeyState {
  const userKey = bytesOf(key);
  const lock = data.get('lock', lockKey(userKey));
  if (lock !== undefined && decodeLock(lock).startTimestamp === startTimestamp) return 'lock';
  if (commitTimestamp !== undefined && data.get('write', versionKey(userKey, commitTimestamp)) !== undefined)
    return 'version';
  // The record at this timestamp may be another transaction's commit, if a scheduler bug has reused the timestamp.
  const record = data.get('write', versionKey(userKey, startTimestamp));
  return record !== undefined && decodeWrite(record).kind === WriteKind.Rollback ? 'rollback' : 'nothing';
}

function hasLocked({ answered }: LoggedRequest<'kvPrewrite'>): boolean {
  return answered !== undefined && answered.response.regionError === undefined && answered.response.errors.length === 0;
}

function isKey(bytes: Uint8Array, key: string): boolean {
  return equalBytes(bytes, bytesOf(key));
}
