import { leaderFirstRegionsOf } from '#cluster/client/region-cache';
import type { TransactionOptions } from '#cluster/client/transactions/transaction-options';
import { REQUEST_OPTIONS, SQL_CLIENT_OPTIONS } from '#cluster/profiles';
import type { ModuleScope } from '#harness/simulation/code-source';
import type { SchedulerClients } from '#harness/scenario/scheduler/scheduler-access';
import { clientClasses } from '#harness/scenario/store/client-classes';
import { connectionOf } from '#harness/scenario/store/simulated-connection';
import type { NodeInterfaces } from '#harness/simulation/simulated-node';
import { SqlError } from '#kit/sql/errors';
import type { SchemaTimes } from '#sql/catalogue/schema-times';
import { constant } from '#sql/expressions/expression';
import type { SqlSession, StatementResult } from '#sql/session/session';
import { INTEGER } from '#sql/values/sql-type';

import { untilAnswered } from './until-answered';

export interface SqlServerOptions extends Pick<TransactionOptions, 'lockTtlMs' | 'lifetimeMs'> {
  readonly scheduler: SchedulerClients;
  /** Default: those of a real server. */
  readonly times?: SchemaTimes;
}

/** Statements that run one after the other in one session. They must not change its settings. */
export interface SqlScript {
  readonly statements: readonly string[];
  /** The pause between two statements, in milliseconds. */
  readonly pauseMs: number;
}

/**
 * Result rows, with their values as text. For a statement that returns no rows, the only value is the number of
 * affected rows.
 */
export type TextRows = readonly (readonly string[])[];

export interface ScriptResult {
  /** The results of the statements that succeeded. */
  readonly results: readonly TextRows[];
  /** The error of the statement that failed, if any. It ends the script. */
  readonly error?: { readonly code: number; readonly message: string };
}

export interface SqlServerService {
  runScript(script: SqlScript): Promise<ScriptResult>;
}

/** Starts a complete SQL server except for the MySQL protocol, with the same options as on a real cluster. */
export async function bootSqlServer(
  interfaces: NodeInterfaces,
  code: ModuleScope,
  { scheduler, times, ...lifetimes }: SqlServerOptions,
): Promise<SqlServerService> {
  const { runtime } = interfaces;
  const { RegionRequests, TransactionClient } = clientClasses(code);
  const { SqlNode } = code.load('#sql/sql-node');
  const calls = scheduler.clientOf(interfaces);
  const connection = connectionOf(interfaces, scheduler.directoryOf?.(interfaces));
  const requests = new RegionRequests({
    ...REQUEST_OPTIONS,
    connection,
    regions: leaderFirstRegionsOf(calls),
    runtime,
  });
  const timestamp = (): Promise<bigint> => calls.timestamp();
  const safePoint = (): Promise<bigint> => calls.gcSafePoint();
  const client = new TransactionClient({
    requests,
    timestamp,
    safePoint,
    runtime,
    ...lifetimes,
    ...SQL_CLIENT_OPTIONS,
  });
  const node = new SqlNode({ client, runtime, times, now: () => runtime.now(), log: (line) => runtime.log(line) });
  await untilAnswered(runtime, () => node.start());
  // As a program with a pool of connections does, scripts share sessions, and so the plans that these keep.
  const idle: SqlSession[] = [];
  return {
    async runScript({ statements, pauseMs }) {
      const session = idle.pop() ?? node.session();
      const results: TextRows[] = [];
      try {
        for (const statement of statements) {
          if (results.length > 0) await runtime.sleep(pauseMs);
          const { sql, numbers } = withParameters(statement);
          const parameters = numbers.map((value) => constant(value, INTEGER));
          results.push(await readTextRows(await session.execute(node.parse(sql), parameters)));
        }
        return { results };
      } catch (error) {
        if (!(error instanceof SqlError)) throw error;
        return { results, error: { code: error.code, message: error.message } };
      } finally {
        session.rollback();
        idle.push(session);
      }
    },
  };
}

/** Makes a prepared statement of a query or a change: each number that a column is compared with becomes a `?`. */
function withParameters(statement: string): { readonly sql: string; readonly numbers: readonly bigint[] } {
  const numbers: bigint[] = [];
  const at = /^(SELECT|UPDATE|DELETE) /.test(statement) ? statement.indexOf(' WHERE ') : -1;
  if (at < 0) return { sql: statement, numbers };
  const where = statement.slice(at).replace(/(?<=(?:[=<>]|BETWEEN|AND) )-?\d+/g, (digits) => {
    numbers.push(BigInt(digits));
    return '?';
  });
  return { sql: statement.slice(0, at) + where, numbers };
}

async function readTextRows(result: StatementResult): Promise<TextRows> {
  if (result.kind === 'done') return [[String(result.affectedRows)]];
  const found: string[][] = [];
  for await (const rows of result.rows)
    for (const row of rows) found.push(row.slice(0, result.columns.length).map((value) => String(value ?? 'NULL')));
  return found;
}
