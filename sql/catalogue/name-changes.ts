/**
 * Nodes load a version of the schema at different times. If a name has another meaning in that version, a client could
 * see the new table on one server, and afterwards the old one on another. So the version **blocks** the name:
 * statements wait for the next version, which comes when no node can use the old meaning any more.
 */
import { type Schema, type UndoJob, type View, findJob } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';

import type { Block } from './blocked-tables';
import { isSameValue } from './schema';
import { lockNameOf } from './tracked-transaction';

/** The names that have another meaning in a later schema, in the form of `lockNameOf`. A name can be in both lists. */
export interface NameChanges {
  /** The names that a table or view has lost. */
  readonly taken: readonly string[];
  /** The names that a table or view has got. */
  readonly given: readonly string[];
}

export function nameChanges(before: Schema, after: Schema): NameChanges {
  const [old, next] = [meaningsOnlyIn(before, after), meaningsOnlyIn(after, before)];
  const hasChanged = (name: string): boolean => !isSameValue(old.get(name), next.get(name));
  return { taken: [...old.keys()].filter(hasChanged), given: [...next.keys()].filter(hasChanged) };
}

/** A table is identified by its id, and a view by its definition. It skips the objects that both schemas share. */
function meaningsOnlyIn(schema: Schema, other: Schema): Map<string, number | View> {
  const shared = new Set(tablesAndViews(other));
  const own = tablesAndViews(schema).filter((named) => !shared.has(named));
  return new Map(own.map((named) => [lockNameOf(named), 'query' in named ? named : named.id]));
}

function tablesAndViews({ tables, views = [] }: Schema): readonly (Table | View)[] {
  return [...tables, ...views];
}

/** Whether the later schema ends the block of a name. */
export function unblocksNames(before: Schema, after: Schema): boolean {
  return before.jobs.some((job) => job.kind === 'undo' && job.names !== undefined && !findJob(after, job));
}

/** A statement has met a blocked name. Wait until the block is over, and repeat the statement. */
export class NameBlocked extends Error implements Block {
  override readonly name = 'NameBlocked';
  readonly reason: string;

  constructor(
    blocked: string,
    private readonly job: UndoJob,
  ) {
    super(`${blocked} is blocked`);
    this.reason = `another statement is renaming or replacing ${blocked}`;
  }

  isOver(current: Schema): boolean {
    return findJob(current, this.job) === undefined;
  }
}

/**
 * Call it before a statement uses a table or view. A transaction with an earlier schema does not wait, because the
 * block may be waiting for its commit.
 * @param used the schema of the statement
 * @param current the newest schema that the node knows
 * @throws NameBlocked
 */
export function checkUnblocked(named: Pick<Table, 'database' | 'name'>, used: Schema, current: Schema): void {
  for (const job of used.jobs)
    if (job.kind === 'undo' && job.names?.includes(lockNameOf(named)) && findJob(current, job) !== undefined)
      throw new NameBlocked(lockNameOf(named), job);
}
