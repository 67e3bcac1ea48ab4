/**
 * Writes rows, and enforces foreign keys row by row, as InnoDB does. `guard-keys.ts` explains why the result also holds
 * beside other transactions.
 */
import { FreshTimestampNeeded, PrefetchedTransaction } from '#cluster/client/transactions/prefetched-transaction';
import { equalBytes } from '#kit/bytes';
import { sqlError } from '#kit/sql/errors';
import type { RowChange, RowConflict } from '#kit/sql/row-change';
import type { Table } from '#kit/sql/table';
import type { Row } from '#kit/sql/value';
import type { StatementContext } from '#sql/statements/statement-context';

import {
  type ParentChange,
  changeOfChild,
  checkCascade,
  checkOwnReference,
  addsKey,
  isMatch,
  removesKey,
  restricts,
} from './actions';
import { lockExclusive, lockShared } from './guard-keys';
import {
  type Reference,
  type References,
  type TableColumns,
  isReferenced,
  missingParent,
  referencesOf,
} from './references';
import { type RowFinder, encodeMatch, indexFor } from './row-finder';
import { StatementRows } from './statement-rows';

/** How many rows are prefetched in one batch of reads. */
export const BATCH_ROWS = 256;

const NO_REFERENCES: References = { toParents: [], fromChildren: [] };

/** The possible reasons why a change fails. It has a missing parent, a conflict, or both. */
interface Obstacles {
  /** The foreign keys through which a child may forbid the change. */
  readonly fromChildren: readonly Reference[];
  /** The foreign keys for which the new row has no parent. */
  readonly withoutParent: readonly Reference[];
  readonly conflict: RowConflict | undefined;
}

/** The writer of one statement. After an error, the caller must roll the statement back. */
export class ForeignKeyWriter {
  readonly rows: StatementRows;

  constructor(private readonly context: StatementContext) {
    this.rows = new StatementRows(context.tracked.transaction);
  }

  referencesOf(table: Table): References {
    const { settings, tracked } = this.context;
    return settings.checksForeignKeys ? referencesOf(tracked.schema, table) : NO_REFERENCES;
  }

  /**
   * Prefetches the keys, parents and children that the changes will read.
   * @param isSequence whether the changes insert rows with ascending handles
   */
  async prepare(table: Table, changes: readonly RowChange[], isSequence = false): Promise<void> {
    const references = this.referencesOf(table);
    const writer = this.rows.writerOf(table);
    const own = (): Promise<void> =>
      isSequence ? writer.prepareSequence(changes.map(({ next }) => next!)) : writer.prepare(changes);
    if (isEmpty(references)) return own();
    await Promise.all([
      own(),
      ...references.toParents.map((reference) => this.prepareParents(reference, changes)),
      ...references.fromChildren.map((reference) => this.prepareChildren(reference, changes)),
    ]);
  }

  private async prepareParents({ child, parent }: Reference, changes: readonly RowChange[]): Promise<void> {
    if (parent === undefined) return;
    const children = changes.filter((change) => addsKey(change, child));
    const matches = children.flatMap(({ next }) => encodeMatch(next!.row, child, parent) ?? []);
    if (matches.length > 0) await this.parentFinder(parent).findAll(matches);
  }

  private async prepareChildren(reference: Reference, changes: readonly RowChange[]): Promise<void> {
    const { child, parent } = reference;
    const parents = changes.filter((change) => removesKey(change, parent!));
    if (parents.length === 0) return;
    const matches = parents.flatMap(({ old }) => encodeMatch(old!.row, parent!, child) ?? []);
    const handles = await this.childFinder(reference, parents[0]!).findAll(matches);
    if (!restricts(reference, parents[0]!)) await this.rows.load(child.table, handles.slice(0, BATCH_ROWS));
  }

  /** One of the parents can be the old version of the written row itself, so two are needed. */
  private parentFinder(parent: TableColumns): RowFinder {
    return this.finder(parent, 2);
  }

  private childFinder(reference: Reference, change: RowChange): RowFinder {
    return this.finder(reference.child, restricts(reference, change) ? 1 : Infinity);
  }

  private finder(target: TableColumns, limit: number): RowFinder {
    const { tracked, node } = this.context;
    // The commit would refuse the statement, because it reads keys that it does not write. Refuse it before the reads.
    if (tracked.transaction instanceof PrefetchedTransaction)
      throw new FreshTimestampNeeded('a foreign key is checked');
    tracked.willDependOn(target.table, node.current);
    return this.rows.finderOf(target, limit);
  }

  /** @throws SqlError ER_DUP_ENTRY if another row has the same unique key, and what `tryToWrite` throws */
  async write(table: Table, change: RowChange): Promise<void> {
    const conflict = await this.tryToWrite(table, change);
    if (conflict !== undefined) throw this.rows.writerOf(table).duplicate(conflict, change.next!.row);
  }

  /**
   * Writes a change with its cascades, unless it would duplicate a unique key.
   * @param causes the chain of cascades that led to this change
   * @returns the first conflicting row, in which case nothing is written
   * @throws SqlError ER_ROW_IS_REFERENCED_2, ER_NO_REFERENCED_ROW_2, ER_FOREIGN_DUPLICATE_KEY_WITH_CHILD_INFO or
   *   ER_GET_ERRMSG. If the change is an insert, nothing is written
   */
  async tryToWrite(
    table: Table,
    change: RowChange,
    causes: readonly ParentChange[] = [],
  ): Promise<RowConflict | undefined> {
    const { interruption } = this.context.execution;
    if (interruption.isDue) await interruption.pause();

    const references = this.referencesOf(table);
    if (isEmpty(references)) return this.rows.tryToWrite(table, change);
    const { toParents, fromChildren } = affectedReferences(references, change, causes.at(-1));
    for (const reference of fromChildren) checkOwnReference(reference, change);

    const withoutParent: Reference[] = [];
    for (const reference of toParents) {
      if (!(await this.hasParent(reference, change))) withoutParent.push(reference);
    }
    if (withoutParent.length > 0) {
      // The row must not be written. But it may also be a duplicate, and InnoDB may report that first.
      const conflict = await this.rows.findConflict(table, change);
      return this.firstFailure(change, { fromChildren, withoutParent, conflict });
    }

    const conflict = await this.rows.tryToWrite(table, change);
    if (conflict !== undefined) return this.firstFailure(change, { fromChildren, withoutParent, conflict });

    // The row is written. Keep its new parents from being removed, and update the children of its old key.
    for (const reference of toParents) this.guardParent(reference, change.next!.row);
    for (const reference of fromChildren) await this.applyAction({ reference, change }, causes);
    return undefined;
  }

  /**
   * A change can fail for several reasons. InnoDB goes index by index, and checks references before duplicates.
   * @returns the conflict, if it comes first
   * @throws SqlError if a violated foreign key comes first
   */
  private async firstFailure(change: RowChange, obstacles: Obstacles): Promise<RowConflict> {
    const { fromChildren, withoutParent, conflict } = obstacles;
    for (const reference of fromChildren) {
      if (!restricts(reference, change) || !isCheckedBefore(reference.parent!, conflict)) continue;
      const children = await this.childrenOf({ reference, change });
      if (children.length > 0) throw isReferenced(reference);
    }

    const violated = withoutParent.find(({ child }) => isCheckedBefore(child, conflict));
    if (violated !== undefined) throw missingParent(violated);
    return conflict!;
  }

  private async hasParent({ child, parent }: Reference, { old, next }: RowChange): Promise<boolean> {
    const match = parent && encodeMatch(next!.row, child, parent);
    if (parent === undefined || match === undefined) return false;
    const isOwnTable = parent.table.id === child.table.id;
    if (isOwnTable && isMatch(next!.row, parent, match)) return true;
    const handles = await this.parentFinder(parent).find(match);
    return handles.some((handle) => !(isOwnTable && old !== undefined && equalBytes(handle, old.handle)));
  }

  private guardParent({ child, parent }: Reference, row: Row): void {
    const { tracked, node, planner } = this.context;
    const choice = planner.environment.session.connectionId + parseInt(node.id.slice(-2), 16);
    lockShared(tracked.transaction, parent!, encodeMatch(row, child, parent)!, choice);
  }

  private async childrenOf({ reference, change }: ParentChange): Promise<readonly Uint8Array[]> {
    const match = encodeMatch(change.old!.row, reference.parent!, reference.child);
    return match === undefined ? [] : this.childFinder(reference, change).find(match);
  }

  /** Applies `ON DELETE` or `ON UPDATE` to the children, after the parent was written. */
  private async applyAction(cause: ParentChange, earlier: readonly ParentChange[]): Promise<void> {
    const { tracked, node } = this.context;
    const { reference, change } = cause;
    const { child, parent } = reference;
    lockExclusive(tracked.transaction, parent!, encodeMatch(change.old!.row, parent!)!);
    const handles = await this.childrenOf(cause);
    if (handles.length === 0) return;
    const causes = [...earlier, cause];
    checkCascade(causes);
    tracked.willWrite(child.table, node.current);
    for (let i = 0; i < handles.length; i += BATCH_ROWS) await this.cascade(causes, handles.slice(i, i + BATCH_ROWS));
  }

  private async cascade(causes: readonly ParentChange[], handles: readonly Uint8Array[]): Promise<void> {
    const cause = causes.at(-1)!;
    const { child, parent } = cause.reference;
    const { table } = child;
    const match = encodeMatch(cause.change.old!.row, parent!, child)!;
    await this.rows.load(table, handles);
    const found = (await Promise.all(handles.map((handle) => this.rows.read(table, handle)))).flatMap(
      (old) => old ?? [],
    );
    await this.prepare(
      table,
      found.map((old) => changeOfChild(cause, old)),
    );
    for (const handle of handles) {
      // The cascade of an earlier child may have changed or deleted this one.
      const old = await this.rows.read(table, handle);
      if (old === undefined || !isMatch(old.row, child, match)) continue;
      const change = changeOfChild(cause, old);
      const conflict = await this.tryToWrite(table, change, causes);
      if (conflict === undefined) continue;
      const shown = this.rows.writerOf(table).shownKey(conflict, change.next!.row);
      throw sqlError(
        'ER_FOREIGN_DUPLICATE_KEY_WITH_CHILD_INFO',
        `Foreign key constraint for table '${parent!.table.name}', record '${shown}' would lead to a duplicate entry ` +
          `in table '${table.name}', key '${conflict.index?.name ?? 'PRIMARY'}'`,
      );
    }
  }
}

function isEmpty({ toParents, fromChildren }: References): boolean {
  return toParents.length === 0 && fromChildren.length === 0;
}

/**
 * The foreign keys through which the changed row needs a new parent, and those through which it may leave children.
 * @param cause the change of a parent that has cascaded to this row. That parent is known to exist
 */
function affectedReferences(all: References, change: RowChange, cause: ParentChange | undefined): References {
  return {
    toParents: all.toParents.filter(({ key, child }) => key !== cause?.reference.key && addsKey(change, child)),
    fromChildren: all.fromChildren.filter(({ parent }) => removesKey(change, parent!)),
  };
}

/** Whether a violated foreign key on these columns is reported instead of the conflict. */
function isCheckedBefore(columns: TableColumns, conflict: RowConflict | undefined): boolean {
  const index = indexFor(columns);
  return conflict === undefined || index === undefined || index.id === conflict.index?.id;
}
