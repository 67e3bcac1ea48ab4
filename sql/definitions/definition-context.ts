import type { Schema } from '#kit/sql/schema';
import type { AutoIdAllocator } from '#sql/catalogue/auto-id-allocator';
import type { Block } from '#sql/catalogue/blocked-tables';
import type { ChangeOptions } from '#sql/catalogue/change-schema';
import type { SchemaNode } from '#sql/catalogue/schema-node';
import type { SchemaUpkeep } from '#sql/catalogue/schema-upkeep';
import type { Interruption } from '#sql/executor/interruption';
import type { TableName } from '#sql/parser/ast';
import type { Planner } from '#sql/planner/planner';
import type { SessionSettings } from '#sql/session/settings';

/** The context of a statement that changes the schema. */
export interface DefinitionContext {
  readonly node: SchemaNode;
  readonly ids: AutoIdAllocator;
  /** Resolves the database of a table name. An unqualified name is in the session's current database. */
  readonly databaseOf: (name: TableName) => string;
  readonly nowMs: number;
  /** Runs the jobs of multi-step schema changes. */
  readonly upkeep: SchemaUpkeep;
  readonly interruption: Interruption;
  /** Commits a version of the schema, unless a lock of the session has lapsed. */
  readonly commit: NonNullable<ChangeOptions['commit']>;
  /** Throws if the table locks of this schema do not allow the statement. */
  readonly checkLocks: (schema: Schema) => void;
  /** @throws SqlError ER_LOCK_WAIT_TIMEOUT after `lock_wait_timeout` */
  readonly untilUnblocked: (block: Block) => Promise<void>;
  readonly settings: SessionSettings;
  readonly planner: (schema: Schema) => Planner;
}
