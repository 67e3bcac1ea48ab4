import type { SqlError } from '#kit/sql/errors';
import type { Value } from '#kit/sql/value';
import { DEFAULT_DATABASE, collationOfDatabase, isSameName } from '#sql/catalogue/schema';
import { Interruption } from '#sql/executor/interruption';
import type { SessionEffects, SessionContext } from '#sql/expressions/compile-context';
import type { Expression } from '#sql/expressions/expression';
import type { ServerInfo } from '#sql/introspection/server-info';
import { HeldValues } from '#sql/limits/held-values';
import { MemoryAccount } from '#sql/limits/memory-pool';
import { PlanningBudget, PlanningPaused } from '#sql/limits/planning-budget';
import { PlanCache } from '#sql/planner/plan-cache';
import { DEFAULT_COLLATION, collationNamed, collationOf } from '#sql/values/collations';
import type { SqlType } from '#sql/values/sql-type';

import { LockLease } from './lock-lease';
import { NamedLocks } from './named-locks';
import { SessionTransaction } from './session-transaction';
import type { ConnectionCharacterSets, SessionSettings, SqlMode } from './settings';
import type { SharedState } from './shared-state';
import { StatementEffects } from './statement-effects';
import { TableLocks } from './table-locks';
import { UserVariables } from './user-variables';
import { Variables } from './variables';
import { Warnings } from './warnings';

/** What the statements of one session read and change, besides tables. */
export class SessionState implements SessionContext, SessionSettings {
  database = DEFAULT_DATABASE;
  lastInsertId = 0n;
  /** The argument of `LAST_INSERT_ID(id)` in the running statement. */
  assignedInsertId: bigint | undefined;
  rowCount = 0n;
  foundRows = 0n;
  /** The rows that the running statement has found, if that is not the number that it sends. */
  countedRows: number | undefined;
  startedAtMs = 0;
  isStrict = false;
  rejectsInvalid: SessionContext['rejectsInvalid'];
  /** Ends the running statement. */
  interruption: Interruption;
  planning = new PlanningBudget<Expression>();
  readonly warnings = new Warnings();
  readonly plans: PlanCache;
  /** The rows that the running statement keeps. */
  readonly rowMemory: MemoryAccount;
  readonly userVariables: UserVariables;
  readonly variables: Variables;
  readonly transaction: SessionTransaction;
  readonly lockLease: LockLease;
  readonly tableLocks: TableLocks;
  readonly namedLocks: NamedLocks;
  /** The user variables and the savepoints. */
  private readonly stateMemory: MemoryAccount;
  private readonly planMemory: MemoryAccount;
  private insertIdAtStart = 0n;
  private readonly lockCalls = new StatementEffects();

  readonly effects: SessionEffects;
  readonly heldValues: HeldValues;

  readonly serverInfo: ServerInfo = {
    variables: (isGlobal) => this.variables.list(isGlobal),
    warnings: () => this.warnings.list,
    processes: () => [...this.shared.sessions.values()].map(({ activity }) => activity),
    nextId: (table) => this.shared.ids.peek(table),
  };

  constructor(
    readonly shared: SharedState,
    readonly user: string,
    readonly connectionId: number,
  ) {
    this.interruption = new Interruption(shared.node.runtime);
    this.plans = new PlanCache(shared.plans);
    this.rowMemory = new MemoryAccount(shared.memory.rows);
    this.planMemory = new MemoryAccount(shared.memory.rows);
    this.heldValues = new HeldValues(this.rowMemory);
    this.stateMemory = new MemoryAccount(shared.memory.sessionState);
    this.userVariables = new UserVariables(this.stateMemory);
    this.effects = this.createEffects();
    this.variables = new Variables(
      shared.globals,
      new Map<string, (isGlobal: boolean) => Value>([
        ['character_set_database', (isGlobal) => collationNamed(this.databaseCollation(isGlobal)).characterSet.name],
        ['collation_database', (isGlobal) => this.databaseCollation(isGlobal)],
        ['error_count', () => BigInt(this.warnings.list.filter(({ level }) => level === 'Error').length)],
        ['identity', () => this.lastInsertId],
        ['in_transaction', () => (this.transaction.isOpen ? 1n : 0n)],
        ['last_insert_id', () => this.lastInsertId],
        ['warning_count', () => BigInt(this.warnings.count)],
      ]),
    );
    this.lockLease = new LockLease(shared.node);
    this.tableLocks = new TableLocks(shared, connectionId, this.lockLease, () => ({
      interruption: this.interruption,
      timeoutMs: Number(this.variables.value('lock_wait_timeout')) * 1_000,
    }));
    this.namedLocks = new NamedLocks(shared, connectionId, this.lockLease);
    this.transaction = new SessionTransaction(shared.node, this.variables, this.stateMemory, (tracked) =>
      this.tableLocks.commit(tracked),
    );
  }

  private createEffects(): SessionEffects {
    return {
      setLastInsertId: (id) => void (this.lastInsertId = this.assignedInsertId = id),
      setFoundRows: (count) => void (this.countedRows = count),
      variables: this.userVariables,
      sleep: (ms) => this.interruption.sleep(ms),
      getLock: (name, timeoutMs) =>
        this.lockCalls.once(`get ${name}`, async () => {
          const isTaken = await this.namedLocks.acquire(name, timeoutMs, this.interruption);
          if (isTaken) this.transaction.renewUnusedSnapshot();
          return isTaken;
        }),
      releaseLock: (name) => this.lockCalls.once(`release ${name}`, () => this.namedLocks.release(name)),
      releaseAllLocks: () => this.lockCalls.once('all', () => this.namedLocks.releaseAll()),
      lockHolder: (name) => this.namedLocks.holderOf(name),
    };
  }

  get characterSets(): ConnectionCharacterSets {
    return this.variables.parsed.characterSets;
  }

  get checksForeignKeys(): boolean {
    return this.variables.isOn('foreign_key_checks');
  }

  get checksConstraints(): boolean {
    return this.variables.isOn('check_constraint_checks');
  }

  get hasSafeUpdates(): boolean {
    return this.variables.isOn('sql_safe_updates');
  }

  get serverCollation(): string {
    return this.variables.value('collation_server') as string;
  }

  get warningCount(): number {
    return this.warnings.countOfStatement;
  }

  hasMode(mode: SqlMode): boolean {
    return this.variables.parsed.modes.has(mode);
  }

  databaseCollation(isGlobal = false): string {
    const schema = this.shared.node.current;
    if (isGlobal || !schema.databases.some((name) => isSameName(name, this.database))) return DEFAULT_COLLATION.name;
    return collationOf({ collation: collationOfDatabase(schema, this.database) }).name;
  }

  variable(name: string, isSystem: boolean, isGlobal = false): Value | undefined {
    return isSystem ? this.variables.lookUp(name, isGlobal) : this.userVariables.get(name).value;
  }

  variableType(name: string): SqlType {
    return this.userVariables.get(name).type;
  }

  warn(warning: Pick<SqlError, 'code' | 'message'>, level: 'Warning' | 'Note' = 'Warning'): void {
    // A constant that warns when it is folded must warn in each execution.
    this.plans.markUncacheable();
    this.planning.noteWarning(warning);
    if (level === 'Warning' || this.variables.isOn('sql_notes')) this.warnings.add(warning, level);
  }

  startStatement(): Interruption {
    this.startedAtMs = this.shared.now();
    this.isStrict = false;
    this.rejectsInvalid = undefined;
    this.assignedInsertId = undefined;
    this.insertIdAtStart = this.lastInsertId;
    this.countedRows = undefined;
    this.userVariables.startStatement();
    this.warnings.startStatement();
    this.lockCalls.startStatement();
    this.interruption = new Interruption(this.shared.node.runtime);
    this.planning = new PlanningBudget(this.interruption, this.planMemory);
    return this.interruption;
  }

  /** Undoes the effects of earlier attempts of the statement. So a warning counts only once after a conflict. */
  startAttempt(): void {
    this.interruption.throwIfAborted();
    this.freeRows();
    this.planning.startAttempt();
    this.warnings.clearOwn();
    this.lockCalls.startAttempt();
    this.userVariables.startAttempt();
    this.lastInsertId = this.insertIdAtStart;
    this.assignedInsertId = undefined;
  }

  /** Calls `attempt` again after each pause of its planning. It must have no effect if it fails. */
  async withPlanningPauses<Result>(attempt: () => Result | Promise<Result>): Promise<Result> {
    const { planning, interruption } = this;
    planning.allowPauses();
    try {
      for (;;) {
        try {
          return await attempt();
        } catch (error) {
          if (!(error instanceof PlanningPaused)) throw error;
        }
        await interruption.sleep(0);
        this.startAttempt();
      }
    } finally {
      planning.forbidPauses();
    }
  }

  /** Gives the rows and values of the statement back to the server. */
  freeRows(): void {
    this.heldValues.clear();
    this.rowMemory.clear();
    this.planMemory.clear();
  }

  /** Gives the memory of a closed session back to the server. */
  freeMemory(): void {
    this.plans.clear();
    this.rowMemory.close();
    this.planMemory.close();
    this.stateMemory.close();
  }

  /** Rolls back, and releases all locks. */
  async release(): Promise<void> {
    this.transaction.rollback();
    await Promise.all([this.tableLocks.unlock(), this.namedLocks.releaseAll()]);
  }
}
