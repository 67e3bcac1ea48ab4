import { Backoff } from '#cluster/client/backoff';
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import type { CommitOutcome } from '#cluster/client/transactions/commit-outcome';
import { OutcomeUnknown } from '#cluster/client/transactions/transaction-errors';
import { sqlError } from '#kit/sql/errors';
import type { Schema } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';
import { nodesBehind } from '#labs/lab6b/nodes-behind';
import type { Interruption } from '#sql/executor/interruption';

import {
  hasOverdue,
  isAnyBehind,
  liveLeases,
  startTimeMs,
  readLeases,
  readLeasesNow,
  reasonForWait,
  untilLoaded,
} from './leases';
import { nameChanges, unblocksNames } from './name-changes';
import { refuseOldServers } from './old-servers';
import { withFormat } from './row-format';
import { isSameValue } from './schema';
import type { SchemaNode } from './schema-node';
import { belongsInParts, storeSchema } from './schema-storage';

export interface ChangeOptions {
  /** Ends the wait for other nodes. */
  readonly interruption?: Interruption;
  /**
   * Whether the change begins a statement. Then it waits until no lease is overdue. Otherwise the statement could block
   * its tables, and be unable to unblock them for as long as any region is unavailable.
   */
  readonly isFirst?: boolean;
  /** Writes other keys in the transaction of the change. */
  readonly write?: (transaction: ClientTransaction, edited: Schema) => Promise<void>;
  /** Commits the transaction of the change, for example within a fence. Default: a plain commit. */
  readonly commit?: (transaction: ClientTransaction) => Promise<CommitOutcome>;
  /** Is called when the change has taken effect. An error after that does not undo it. */
  readonly onCommit?: () => void;
}

/**
 * Makes the next version of the schema.
 * @param edit returns the new schema, without its version; the same object if nothing changes. It may be called several
 *   times
 * @throws what `edit` throws; SqlError ER_LOCK_WAIT_TIMEOUT if a node keeps an old definition for too long;
 *   ER_NOT_SUPPORTED_YET if a running server is too old, or the schema too large
 */
export function changeSchema(
  node: SchemaNode,
  edit: (schema: Schema) => Schema,
  options: ChangeOptions = {},
): Promise<void> {
  return repeatUntil(node, () => attempt(node, edit, options), options.interruption);
}

/**
 * Waits until no node can write the tables with an older definition.
 * @throws SqlError ER_LOCK_WAIT_TIMEOUT if that takes too long
 */
export function untilNoneBehind(node: SchemaNode, tables: readonly Table[], interruption: Interruption): Promise<void> {
  const isReached = async (): Promise<boolean> => {
    const { leases, nowMs } = await readLeasesNow(node);
    const now = { nowMs, commitMs: node.times.commitMs };
    return tables.every((table) => nodesBehind(table, leases, now).length === 0);
  };
  return repeatUntil(node, isReached, interruption);
}

/** Calls `isDone` until it returns `true`. @throws SqlError ER_LOCK_WAIT_TIMEOUT after the time `changeMs` */
async function repeatUntil(
  node: SchemaNode,
  isDone: () => Promise<boolean>,
  interruption?: Interruption,
): Promise<void> {
  const deadline = node.runtime.now() + node.times.changeMs;
  const backoff = new Backoff(node.runtime);
  while (!(await isDone())) {
    if (node.runtime.now() > deadline)
      throw sqlError(
        'ER_LOCK_WAIT_TIMEOUT',
        'Lock wait timeout exceeded; try restarting transaction (another server or transaction still uses the table, ' +
          `or ${await reasonForWait(node)})`,
      );
    await node.refresh();
    await backoff.wait();
    interruption?.throwIfAborted();
  }
}

/**
 * @returns `false` if a node still uses an old definition of a changed table, or if a concurrent schema change
 *   committed first
 */
async function attempt(
  node: SchemaNode,
  edit: (schema: Schema) => Schema,
  { write, commit = (transaction) => transaction.commit(), onCommit, isFirst = false }: ChangeOptions,
): Promise<boolean> {
  const transaction = await node.client.begin();
  const loaded = await node.readSchema(transaction);
  const old = loaded.schema;
  const edited = edit(old);
  if (edited === old) {
    transaction.rollback();
    return true;
  }
  const tables = new Map(edited.tables.map((table) => [table.id, table]));
  const changed = old.tables.filter((table) => !isSameValue(table, tables.get(table.id)));
  const leases = await readLeases(transaction);
  const now = { nowMs: startTimeMs(transaction), commitMs: node.times.commitMs };
  // A statement that has begun must be able to end. Otherwise its tables would stay blocked or locked.
  if (isFirst) refuseOldServers(leases, now.nowMs);
  // For a node that is behind, a name may still mean a table or view from which an earlier version has taken it.
  const opensName = nameChanges(old, edited).given.length > 0 || unblocksNames(old, edited);
  const isNameUnsafe = opensName && isAnyBehind(leases, old.version, now.nowMs);
  const mayNotFinish = isFirst && hasOverdue(leases, now.nowMs);
  if (isNameUnsafe || mayNotFinish || changed.some((table) => nodesBehind(table, leases, now).length > 0)) {
    transaction.rollback();
    return false;
  }
  if (write !== undefined) await write(transaction, edited);
  const inParts = belongsInParts(loaded, liveLeases(leases, now.nowMs, now.commitMs));
  storeSchema(transaction, withFormat({ ...edited, version: old.version + 1 }), loaded, inParts);
  const outcome = await commit(transaction);
  if (outcome.kind === 'unknown')
    throw new OutcomeUnknown('the change of the schema has no answer: it may have taken effect');
  if (outcome.kind === 'aborted') return false;
  onCommit?.();
  await node.refresh();
  await untilLoaded(node, old.version + 1, node.pacing.pollMsMax);
  return true;
}
