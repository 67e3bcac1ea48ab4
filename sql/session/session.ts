import { SqlError } from '#kit/sql/errors';
import type { IdAllocator } from '#sql/catalogue/id-allocator';
import { DEFAULT_DATABASE, isSameName } from '#sql/catalogue/schema';
import type { SchemaNode } from '#sql/catalogue/schema-node';
import type { SchemaUpkeep } from '#sql/catalogue/schema-upkeep';
import type { TransactionUse } from '#sql/catalogue/transaction-use';
import { MemoryBudget } from '#sql/executor/memory-budget';
import { type Execution, collectRows, maxKeysOf } from '#sql/executor/plan-node';
import { singleRead } from '#sql/executor/read-table';
import type { SessionFacts } from '#sql/expressions/compile-context';
import { compile } from '#sql/expressions/compile';
import type { Expression } from '#sql/expressions/expression';
import { Scope } from '#sql/expressions/scope';
import type { QueryNode, TableName, WriteNode } from '#sql/parser/ast';
import type { DefinitionNode, ParsedStatement, SessionNode, SetNode } from '#sql/parser/definition-nodes';
import type { PlannedQuery, Planner, ResultColumn } from '#sql/planner/planner';
import { QueryPlanner } from '#sql/planner/query-planner';
import { define } from '#sql/statements/definitions';
import { deleteRows } from '#sql/statements/delete';
import { planRowsToChange } from '#sql/statements/found-rows';
import { INFORMATION_SCHEMA, informationTable } from '#sql/statements/information-schema';
import { insert } from '#sql/statements/insert';
import { planKnownTable } from '#sql/statements/known-table';
import { explain, planShow } from '#sql/statements/show';
import type { StatementContext, WriteResult } from '#sql/statements/statement-context';
import { update } from '#sql/statements/update';
import type { Row, Value } from '#kit/sql/value';

import { errorForClient } from './error-for-client';
import { SessionTransaction } from './session-transaction';
import type { ConnectionCharacterSets, SessionSettings, SqlMode } from './settings';
import { Variables } from './variables';
import { writeAlone } from './write-alone';
import { writeEarly } from './write-early';

/** The state that all sessions of a server share. */
export interface SharedState {
  readonly node: SchemaNode;
  readonly ids: IdAllocator;
  /** Milliseconds since 1970. */
  readonly now: () => number;
  readonly upkeep: SchemaUpkeep;
}

export type StatementResult =
  | (WriteResult & { readonly kind: 'done' })
  /**
   * A row can have extra values after the result columns. The caller must read `rows` to the end, or call its `return`.
   */
  | { readonly kind: 'rows'; readonly columns: readonly ResultColumn[]; readonly rows: AsyncGenerator<readonly Row[]> };

const DONE: StatementResult = { kind: 'done', affectedRows: 0 };

/** One connection: its transaction, its variables, and the statements that it runs, one after the other. */
export class Session implements SessionFacts, SessionSettings {
  readonly user: string;
  readonly connectionId: number;
  database = DEFAULT_DATABASE;
  lastInsertId = 0n;
  rowCount = 0n;
  warningCount = 0;
  characterSets: ConnectionCharacterSets = { client: 'utf8mb4', results: 'utf8mb4', collation: 'utf8mb4_0900_bin' };
  readonly checksConstraints = true;
  startedAtMs = 0;
  private readonly variables = new Variables();
  private readonly transaction: SessionTransaction;

  constructor(
    private readonly shared: SharedState,
    {
      user,
      connectionId,
      database,
    }: { readonly user: string; readonly connectionId: number; readonly database?: string | undefined },
  ) {
    this.user = user;
    this.connectionId = connectionId;
    this.transaction = new SessionTransaction(shared.node);
    if (database !== undefined) this.useDatabase(database);
  }

  get isInTransaction(): boolean {
    return this.transaction.isOpen;
  }

  get isAutocommit(): boolean {
    return this.variables.isAutocommit;
  }

  get checksForeignKeys(): boolean {
    return this.variables.get('foreign_key_checks', true) !== 0n;
  }

  hasMode(mode: SqlMode): boolean {
    return String(this.variables.get('sql_mode', true)).toUpperCase().split(',').includes(mode);
  }

  warn(_: Pick<SqlError, 'code' | 'message'>, __?: 'Warning' | 'Note'): void {
    this.warningCount++;
  }

  /** Sets the character sets that the client named at its login. */
  setNames(characterSet: string, collation = 'utf8mb4_0900_bin'): void {
    this.characterSets = { client: characterSet, results: characterSet, collation };
  }

  /** Records an error that occurred before `execute`, such as a syntax error, for `SHOW WARNINGS`. */
  recordError(_: SqlError): void {
    this.warningCount = 1;
  }

  /** Returns to the state after the login, except for the current database. */
  async reset(): Promise<void> {
    this.rollback();
  }

  /** Ends the running statement, rolls back, and releases all locks. */
  close(): void {
    this.rollback();
  }

  variable(name: string, isSystem: boolean): Value | undefined {
    return this.variables.get(name, isSystem);
  }

  /**
   * Executes a statement. A failed statement has no effect, and its transaction continues. Only a conflict (1213) or a
   * schema change (1412) rolls the transaction back.
   * @throws SqlError
   */
  async execute(
    { node }: ParsedStatement,
    parameters: readonly Expression[] = [],
    _text?: string,
  ): Promise<StatementResult> {
    this.warningCount = 0;
    this.startedAtMs = this.shared.now();
    try {
      const result = await this.run(node, parameters);
      this.rowCount = result.kind === 'done' ? BigInt(result.affectedRows) : -1n;
      if (result.kind === 'done' && result.insertId !== undefined) this.lastInsertId = result.insertId;
      return result;
    } catch (error) {
      this.rowCount = -1n;
      const found = errorForClient(error);
      if (found.code === 1213 || found.code === 1412) this.rollback();
      throw found;
    }
  }

  private async run(node: ParsedStatement['node'], parameters: readonly Expression[]): Promise<StatementResult> {
    switch (node.kind) {
      case 'select':
      case 'union':
        return this.query(parameters, (planner) => planner.plan(node));
      case 'insert':
      case 'update':
      case 'delete':
        return { kind: 'done', ...(await this.write(node, parameters)) };
      case 'createTable':
      case 'alterTable':
      case 'dropTable':
      case 'truncate':
      case 'createDatabase':
      case 'dropDatabase':
        return this.define(node);
      default:
        return this.runSession(node, parameters);
    }
  }

  private async runSession(node: SessionNode, parameters: readonly Expression[]): Promise<StatementResult> {
    switch (node.kind) {
      case 'begin':
        await this.transaction.begin();
        return DONE;
      case 'commit':
        await this.transaction.commit();
        return DONE;
      case 'rollback':
        this.transaction.rollback(node.savepoint);
        return DONE;
      case 'savepoint':
        this.transaction.setSavepoint(node.name);
        return DONE;
      case 'release':
        this.transaction.releaseSavepoint(node.name);
        return DONE;
      case 'use':
        this.useDatabase(node.database);
        return DONE;
      case 'set':
        return this.set(node, parameters);
      case 'show':
        await this.shared.node.refresh();
        return this.query(parameters, (planner) => planShow(planner, node, () => this.variables.all()));
      case 'explain':
        return this.query(parameters, (planner) => explainStatement({ planner }, node.statement));
      case 'nothing':
        return DONE;
    }
  }

  /**
   * Returns the result columns of a prepared statement without executing it. The list is empty if the statement returns
   * no rows.
   */
  describe({ node }: ParsedStatement): readonly ResultColumn[] {
    try {
      const planner = this.planner(this.shared.node.current, []);
      if (node.kind === 'select' || node.kind === 'union') return planner.plan(node).columns;
      if (node.kind === 'show') return planShow(planner, node, () => this.variables.all()).columns;
      return node.kind === 'explain' ? explainStatement({ planner }, node.statement).columns : [];
    } catch (error) {
      throw errorForClient(error);
    }
  }

  private useDatabase(name: string): void {
    const found = [...this.shared.node.current.databases, INFORMATION_SCHEMA].find((database) =>
      isSameName(database, name),
    );
    if (found === undefined) throw new SqlError(1049, '42000', `Unknown database '${name}'`);
    this.database = found;
  }

  private planner(
    schema: TransactionUse['schema'],
    parameters: readonly Expression[],
    execution?: () => Execution,
  ): QueryPlanner {
    const virtualTable = (database: string, name: string): PlannedQuery | undefined => {
      if (!isSameName(database, INFORMATION_SCHEMA)) return undefined;
      const table = informationTable(schema, name);
      if (table === undefined) throw new SqlError(1109, '42S02', `Unknown table '${name}' in information_schema`);
      return planKnownTable(table);
    };
    return new QueryPlanner({ schema, session: this, parameters, virtualTable, execution: execution! });
  }

  private contextFor(use: TransactionUse, parameters: readonly Expression[]): StatementContext {
    const execution = { transaction: use.transaction, memory: new MemoryBudget() };
    const { node, ids } = this.shared;
    return {
      node,
      ids,
      use,
      execution,
      settings: this,
      planner: this.planner(use.schema, parameters, () => execution),
    };
  }

  private async query(
    parameters: readonly Expression[],
    plan: (planner: Planner) => PlannedQuery,
  ): Promise<StatementResult> {
    const open = await this.transaction.forStatement(this.isAutocommit);
    if (open === undefined) return this.queryAlone(parameters, plan);
    const { planner, execution } = this.contextFor(open, parameters);
    const { columns, node } = plan(planner);
    return { kind: 'rows', columns, rows: streamed(node.rows(execution)) };
  }

  /**
   * Runs a query in autocommit mode. A query that reads at most one key needs no snapshot, so it skips fetching a
   * timestamp from the scheduler.
   */
  private queryAlone(
    parameters: readonly Expression[],
    plan: (planner: Planner) => PlannedQuery,
  ): Promise<StatementResult> {
    const { node: schemaNode } = this.shared;
    return schemaNode.withSchema(async (schema) => {
      // The execution is created after planning. Subqueries need it only when the plan runs.
      const started: { execution?: Execution } = {};
      const planner = this.planner(schema, parameters, () => started.execution!);
      const { columns, node } = plan(planner);
      const memory = new MemoryBudget();
      if (!planner.hasSubqueries && maxKeysOf(node) <= 1) {
        // Read the rows now instead of streaming them, so that `withSchema` checks the schema after the read.
        const found = await collectRows(node, { transaction: singleRead(schemaNode.client), memory });
        return { kind: 'rows', columns, rows: inOneBatch(found) };
      }
      const transaction = await schemaNode.client.begin();
      started.execution = { transaction, memory };
      return { kind: 'rows', columns, rows: streamed(node.rows(started.execution), () => transaction.rollback()) };
    });
  }

  private async write(node: WriteNode, parameters: readonly Expression[]): Promise<WriteResult> {
    const run = (use: TransactionUse): Promise<WriteResult> => runWrite(this.contextFor(use, parameters), node);
    const use = await this.transaction.forStatement(this.isAutocommit);
    if (use !== undefined) return this.transaction.write(use, run);
    return (await writeEarly(this.shared.node, node, run)) ?? writeAlone(this.shared, run);
  }

  private async define(node: DefinitionNode): Promise<StatementResult> {
    await this.transaction.commit();
    const { ids, upkeep, node: schemaNode } = this.shared;
    const databaseOf = ({ database }: TableName): string => database ?? this.database;
    await define({ node: schemaNode, ids, databaseOf, nowMs: this.startedAtMs, upkeep }, node);
    return DONE;
  }

  private async set({ assignments }: SetNode, parameters: readonly Expression[]): Promise<StatementResult> {
    for (const { name, isSystem, value } of assignments) {
      const isWord = value.kind === 'column' && value.table === undefined;
      const context = this.planner(this.shared.node.current, parameters).context(new Scope([]));
      // In `SET sql_mode = ANSI`, the bare word is a text, not a column.
      this.variables.set(name, isSystem, isWord ? value.name : compile(value, context).evaluate([]));
    }
    if (this.isAutocommit && assignments.some(({ name }) => name === 'autocommit')) await this.transaction.commit();
    return DONE;
  }

  /** Rolls back the open transaction. Also called when the connection closes. */
  rollback(): void {
    this.transaction.rollback();
  }
}

/** @param end is called after the last row, or when no more rows are needed */
async function* streamed(
  rows: AsyncGenerator<readonly Row[]>,
  end = (): void => undefined,
): AsyncGenerator<readonly Row[]> {
  try {
    yield* rows;
  } catch (error) {
    throw errorForClient(error);
  } finally {
    end();
  }
}

async function* inOneBatch(rows: readonly Row[]): AsyncGenerator<readonly Row[]> {
  if (rows.length > 0) yield rows;
}

function runWrite(context: StatementContext, node: WriteNode): Promise<WriteResult> {
  return node.kind === 'insert'
    ? insert(context, node)
    : node.kind === 'update'
      ? update(context, node)
      : deleteRows(context, node);
}

function explainStatement(context: Pick<StatementContext, 'planner'>, node: QueryNode | WriteNode): PlannedQuery {
  if (node.kind === 'update' || node.kind === 'delete') return explain(planRowsToChange(context, node).node);
  if (node.kind !== 'insert') return explain(context.planner.plan(node).node);
  return node.query === undefined
    ? planKnownTable({ columns: ['step', 'table', 'access'], rows: [['insert', node.table.name, null]] })
    : explain(context.planner.plan(node.query).node);
}
