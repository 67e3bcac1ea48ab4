/** Shows a solution the schema of a case among other tables, indexes and jobs. The case itself never sees them. */
import { equalValues } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, padding } from '#harness/scenario/padding';
import { numbersTable, valueIndex } from '#harness/scenario/sql/numbers-table';
import { frozen } from '#harness/simulation/own-data';
import type { Schema, SchemaJob } from '#kit/sql/schema';
import type { Index, Table } from '#kit/sql/table';

/** The ids of the other tables and indexes begin here. Those of the cases are lower. */
const FIRST_ID = 1_000;

/** MySQL allows 64 indexes. */
const INDEXES_MAX = 130;

/** The given code needs long to compare two jobs, so there are few of them. */
const JOBS_MAX = 33;

/** The other items come before those of the case. Each table of the case gets the other indexes. */
export class SchemaPadding {
  /** Live nodes that own no job. */
  readonly nodes: readonly string[];
  private readonly otherTables: readonly Table[];
  private readonly indexes: readonly Index[];
  private readonly jobs: readonly SchemaJob[];
  private readonly padded = new WeakMap<Schema, Schema>();

  /**
   * @param owner of the other jobs, which delete tables that are gone
   * @param largest limits the number of items of each kind
   */
  constructor(context: ScenarioContext, owner: string, largest = MANY) {
    const listOf = <Item>(name: string, max: number, itemOf: (id: number) => Item): readonly Item[] =>
      frozen(Array.from({ length: padding(context, name, Math.min(max, largest)) }, (_, i) => itemOf(FIRST_ID + i)));
    const table = numbersTable(1);
    this.nodes = listOf('other nodes', MANY, (id) => `other ${id}`);
    this.otherTables = listOf('other tables', MANY, (id) => ({ ...table, id, name: `other_${id}` }));
    this.indexes = listOf('other indexes', INDEXES_MAX, (id) => ({
      ...valueIndex('public', { id }),
      name: `other_${id}`,
    }));
    this.jobs = listOf('other jobs', JOBS_MAX, (id) => ({ kind: 'deleteTable', owner, tableId: MANY + id }));
  }

  get isEmpty(): boolean {
    return this.otherTables.length === 0;
  }

  add(schema: Schema): Schema {
    if (this.isEmpty) return schema;
    if (!this.padded.has(schema)) {
      const own = schema.tables.map((table) => ({
        ...table,
        indexes: Object.freeze([...this.indexes, ...table.indexes]),
        nextIndexId: table.nextIndexId + ID_ROOM,
      }));
      const tables = Object.freeze([...this.otherTables, ...frozen(own)]);
      const jobs = Object.freeze([...this.jobs, ...schema.jobs]);
      this.padded.set(schema, frozen({ ...schema, tables, jobs, nextTableId: schema.nextTableId + ID_ROOM }));
    }
    return this.padded.get(schema)!;
  }

  /** Applies an edit of the solution to the padded schema, checks that it keeps the padding, and removes that. */
  edit(schema: Schema, edit: (schema: Schema) => Schema): Schema {
    if (this.isEmpty) return edit(schema);
    const edited = edit(this.add(schema));
    if (edited === this.add(schema)) return schema;
    const tables = without('tables', this.otherTables, edited.tables, ({ id }) => id).map((table) => ({
      ...table,
      indexes: without('indexes', this.indexes, table.indexes, ({ id }) => id),
      nextIndexId: table.nextIndexId - ID_ROOM,
    }));
    const jobs = without('jobs', this.jobs, edited.jobs, ({ tableId }) => tableId);
    return { ...edited, tables, jobs, nextTableId: edited.nextTableId - ID_ROOM };
  }
}

/** The next free ids grow by this number, so that they are above those of the padding. */
const ID_ROOM = FIRST_ID + 2 * MANY;

/** Checks that `items` has all `others` unchanged, in any order, and returns the remaining items. */
function without<Item>(
  name: string,
  others: readonly Item[],
  items: readonly Item[],
  idOf: (item: Item) => number,
): Item[] {
  const found = items.filter((item) => idOf(item) >= FIRST_ID).sort((left, right) => idOf(left) - idOf(right));
  const isKept = (other: Item, i: number): boolean => other === found[i] || equalValues(other, found[i]);
  check(
    found.length === others.length && others.every(isKept),
    'steps of a job',
    () =>
      `The schema has other ${name}, ${others.length} in all. Expected that an edit keeps them as they are, found ` +
      `${found.length === others.length ? 'that it has changed one' : found.length}.`,
  );
  return items.filter((item) => idOf(item) < FIRST_ID);
}
