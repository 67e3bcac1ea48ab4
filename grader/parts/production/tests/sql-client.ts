import type { CallResult } from '#cluster/client/store-connection';
import type { Draws } from '#grader/parts/scenarios/draws';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { covered } from '#harness/scenario/store/store-group';
import {
  type ScriptResult,
  type SqlServerService,
  type TextRows,
  bootSqlServer,
} from '#harness/scenario/sql/sql-server';
import type { ClientOperation } from '#harness/verdict/verdict';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import type { SchemaTimes } from '#sql/catalogue/schema-times';
import { outcomeUnknown } from '#sql/session/error-for-client';

import type { ProductionCluster } from './production-cluster';

export type SqlServerNode = SimulatedNode<SqlServerService>;

/** Adds a SQL server to the cluster. The caller starts it. @param times default: those of a real server */
export function addSqlServer(context: ScenarioContext, cluster: ProductionCluster, times?: SchemaTimes): SqlServerNode {
  const { lockTtlMs, lifetimeMs } = cluster.options;
  const options = { scheduler: cluster.scheduler, lockTtlMs, lifetimeMs, ...(times && { times }) };
  return context.sqlNode((interfaces, code) => bootSqlServer(interfaces, covered(context, code), options));
}

/** MySQL's codes for a lock wait timeout, a conflict and a changed table. The transaction had no effect. */
const RETRYABLE_CODES = [1205, 1213, 1412];

const TIMEOUT_MS = 3_000;

export interface ScriptOptions {
  /**
   * Further MySQL error codes to accept for these statements. Such an error means that the transaction had no effect.
   */
  readonly refusals?: readonly number[];
  /** Called with the code of an error. */
  readonly onRefusal?: (code: number) => void;
  readonly timeoutMs?: number;
}

/** Sends statements to random SQL servers, over the simulated network. */
export class SimulatedSqlClient {
  private operations = 0;

  constructor(
    private readonly client: SimulatedClient,
    private readonly servers: readonly SqlServerNode[],
  ) {}

  get id(): number {
    return this.client.id;
  }

  /** Identifies the latest call of `run` in the trace. */
  get lastOperation(): ClientOperation {
    return { actor: this.client.actor, operation: this.operations };
  }

  /**
   * Runs one transaction.
   * @returns the result of each statement. An unexpected error is a violation
   */
  run(
    draws: Draws,
    statements: readonly string[],
    { refusals = [], onRefusal, timeoutMs = TIMEOUT_MS }: ScriptOptions = {},
  ): Promise<CallResult<readonly TextRows[]>> {
    const name = statements.join('; ');
    const server = draws.oneOf(this.servers);
    const script = { statements, pauseMs: draws.below(draws.oneIn(8) ? 300 : 10) };
    const run = async (): Promise<CallResult<readonly TextRows[]>> => {
      const result = await this.client.ask(server, name, 'runScript', script, timeoutMs);
      if (result.kind === 'answered' && result.response.error) onRefusal?.(result.response.error.code);
      return result.kind === 'answered' ? outcomeOf(statements, result.response, refusals) : result;
    };
    this.operations++;
    return this.client.operation(name, run, server.actor);
  }
}

function outcomeOf(
  statements: readonly string[],
  { results, error }: ScriptResult,
  refusals: readonly number[],
): CallResult<readonly TextRows[]> {
  if (error === undefined) return { kind: 'answered', response: results };
  // As in MySQL's protocol, an error has only a code and a message, and internal errors have the same code.
  if (error.message === outcomeUnknown().message) return { kind: 'unknown' };
  check(
    RETRYABLE_CODES.includes(error.code) || refusals.includes(error.code),
    'answers',
    () =>
      `${statements[results.length]}: expected a result, or an error after which clients retry. ` +
      `Found error ${error.code}: ${error.message}`,
  );
  return { kind: 'refused' };
}
