/**
 * The sizes of padded cases. Each is above the largest that a cluster gives a handler. Nothing limits the records of a
 * key or the locks of other transactions, so their cases use `PADDING`.
 */
import { ONE_PHASE_KEYS_MAX } from '#cluster/client/transactions/one-phase-commit';
import { KEYS_PER_REQUEST_MAX } from '#cluster/client/transactions/requests-by-region';
import { RESOLVE_BYTES_MAX, SCAN_RECORDS_MAX, rollbackBytes } from '#cluster/transactions/work-limits';
import { above } from '#harness/scenario/padding';
import { EMPTY_BYTES } from '#kit/bytes';
import { MAX_TRANSACTION_KEY_BYTES } from '#kit/limits';
import { lockKey } from '#kit/mvcc/keys';

/** The keys of a prewrite. One-phase commit sends the largest ones. The plain cases of all requests have as many. */
export const PREWRITE_KEYS = above(ONE_PHASE_KEYS_MAX);

/** The keys of a commit or a rollback, and the limit of a client's scan. */
export const REQUEST_KEYS = above(KEYS_PER_REQUEST_MAX);

/** The keys that a scan passes before it reaches its limit. */
export const SCANNED_KEYS = above(SCAN_RECORDS_MAX);

/** The locks that one request resolves. Short keys give the most. */
export const RESOLVED_LOCKS = above(Math.floor(RESOLVE_BYTES_MAX / rollbackBytes(lockKey(EMPTY_BYTES))));

/** So many keys of the greatest length have more bytes than the locks that one request resolves. */
export const RESOLVED_LONG_KEYS = above(
  Math.ceil(RESOLVE_BYTES_MAX / rollbackBytes(lockKey(new Uint8Array(MAX_TRANSACTION_KEY_BYTES)))),
);

/** The bound of a test with padding. Plain code reads each key several times, and reports one error per attempt. */
export const PADDED_EVENTS_MAX = 1_000_000;
