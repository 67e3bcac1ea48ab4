// Part lab4c: write what throws NotImplemented, then run `npx typekv grade lab4c`. `npx typekv docs lab4c` opens the page.
/** Part 4c: finds out what became of a transaction, and ends it if its client has probably crashed. */

import { NotImplemented } from '#kit/errors';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import type { CheckTxnStatusRequest, CheckTxnStatusResponse } from '#kit/wire/kvrpc';

/**
 * The status of the transaction `request.lockTs`, whose primary key is `request.primaryKey`. Clients that meet a lock of the transaction ask
 * for it. The lock and the records of the primary key decide:
 *
 * | the primary key has | response | written |
 * | --- | --- | --- |
 * | a lock of the transaction that is not expired | its TTL as `lockTtl` | nothing |
 * | a lock of the transaction that is expired | `TTLExpireRollback` | rollback of the key |
 * | a commit of the transaction | its commit timestamp as `commitVersion` | nothing |
 * | a rollback of the transaction | nothing but zeros | nothing |
 * | none of these | `LockNotExistRollback` | rollback of the key |
 *
 * All other fields of the response are 0 and `NoAction`. In the last case the prewrite of the primary key was lost or is late; after the
 * rollback it cannot succeed any more.
 *
 * A lock is **expired** if more milliseconds than its TTL have passed between the physical parts of its start timestamp and of
 * `request.currentTs`.
 */
export function kvCheckTxnStatus(store: MvccStore, request: CheckTxnStatusRequest): Promise<CheckTxnStatusResponse> {
  throw new NotImplemented('lab4c: kvCheckTxnStatus');
}
