import { check } from '#harness/scenario/check';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { printTimestamp } from '#kit/timestamp';

import type { NumberRow } from './numbers-table';
import type { NumberChange } from './table-transaction';

/** A committed change of a row. */
export interface LoggedChange extends NumberChange {
  /** The node that made the change: `SQL node 2`. */
  readonly node: string;
  /** The state of the index in the schema of the transaction. */
  readonly state: string;
  readonly commitTimestamp: bigint;
}

const SHOWN = 6;

/** The committed changes of all rows, for messages and for the check of lost updates. */
export class WriteLog {
  private readonly changes: LoggedChange[] = [];
  private readonly uncertain = new Set<number>();

  add(change: LoggedChange): void {
    this.changes.push(change);
  }

  /** Records that a change of these rows has an unknown outcome. */
  addUncertain(ids: readonly number[]): void {
    for (const id of ids) this.uncertain.add(id);
  }

  /** Checks for lost updates: each transaction must have changed the version of the row that its predecessor wrote. */
  checkUpdates(): void {
    const ids = new Set(this.changes.map(({ id }) => id).filter((id) => !this.uncertain.has(id)));
    for (const id of ids) {
      const changes = this.of(id);
      const lost = changes.findIndex(({ before }, i) => i > 0 && before?.written !== changes[i - 1]!.after?.written);
      check(
        lost < 0,
        'lost updates',
        () =>
          `Two transactions have changed the same version of row ${id}, and both have committed. ` +
          `Its last changes:\n${this.describe(id)}`,
        alwaysUnsafe,
      );
    }
  }

  /** The changes of a row, in commit order. */
  of(id: number): readonly LoggedChange[] {
    return this.changes
      .filter((change) => change.id === id)
      .sort((left, right) =>
        left.commitTimestamp < right.commitTimestamp ? -1 : left.commitTimestamp > right.commitTimestamp ? 1 : 0,
      );
  }

  /** The last changes of a row, one per line: `1204.0  SQL node 2 (write-only): v = 1 → v = 2`. */
  describe(id: number): string {
    const lines = this.of(id).map(
      ({ node, state, before, after, commitTimestamp }) =>
        `  ${printTimestamp(commitTimestamp)}  ${node} (${state}): ${describeRow(before)} → ${describeRow(after)}`,
    );
    return lines.slice(-SHOWN).join('\n') || '  none';
  }
}

export function describeRow(row: NumberRow | undefined): string {
  return row === undefined ? 'no row' : `v = ${row.v ?? 'NULL'}`;
}
