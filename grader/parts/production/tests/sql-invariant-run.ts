/**
 * Checks an invariant that snapshot isolation alone would break, on two SQL servers. A run begins with scripted races,
 * so that no seed misses them. Then clients write under faults, and check the invariant in their snapshots.
 */
import { Draws } from '#grader/parts/scenarios/draws';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { ScriptResult, TextRows } from '#harness/scenario/sql/sql-server';
import type { Purpose } from '#harness/simulation/choices/choices';

import { hasSql, startProduction } from './production-cluster';
import { SETTLED_WITHIN_MS, nowMs } from './production-run';
import { type ScriptOptions, SimulatedSqlClient, type SqlServerNode, addSqlServer } from './sql-client';

export interface SqlInvariant {
  readonly purpose: Purpose;
  /** The statements that create the tables. */
  readonly setup: readonly string[];
  /** The scripted part, without faults. */
  races(run: SqlInvariantRun): Promise<void>;
  /** Draws the statements of one transaction of a client. */
  write(draws: Draws): readonly string[];
  readonly writeOptions?: ScriptOptions;
  /** The statements that read a snapshot. */
  readonly audit: readonly string[];
  /** @param results those of `audit` */
  check(results: readonly TextRows[]): void;
}

const CLIENTS = 3;
const BUSY_MS = 2_000;
/** Each operation has its own stream of random numbers, so it stays the same when shrinking removes others. */
const OPERATIONS_MAX = 100_000;

export async function runSqlInvariant(context: ScenarioContext, invariant: SqlInvariant): Promise<void> {
  if (!hasSql(context)) return;
  const cluster = await startProduction(context, { stores: 3 });
  context.describe = () => cluster.group.describe();
  const servers = [addSqlServer(context, cluster), addSqlServer(context, cluster)] as const;
  const run = new SqlInvariantRun(context, servers, invariant);
  await context.within(SETTLED_WITHIN_MS, 'Transactions that race with each other end', run.start());
  const untilMs = nowMs(context) + BUSY_MS;
  context.injectFaults([...cluster.group.nodes, ...servers], { untilMs, longestMs: 700 });
  const clients = Array.from({ length: CLIENTS }, () => new SimulatedSqlClient(context.client(), servers));
  const healed = context.simulation.sleep(BUSY_MS).then(() => context.heal());
  await Promise.all([healed, ...clients.map((client) => run.work(client, untilMs))]);
  await context.within(SETTLED_WITHIN_MS, 'A query is answered after all faults have ended', run.finish(clients[0]!));
}

export class SqlInvariantRun {
  constructor(
    private readonly context: ScenarioContext,
    private readonly servers: readonly [SqlServerNode, SqlServerNode],
    private readonly invariant: SqlInvariant,
  ) {}

  async start(): Promise<void> {
    await this.servers[0].start();
    await this.run(this.invariant.setup);
    await this.servers[1].start();
    await this.invariant.races(this);
  }

  /** Runs statements that must succeed. */
  async run(statements: readonly string[]): Promise<readonly TextRows[]> {
    const { results, error } = await this.servers[0].service!.runScript({ statements, pauseMs: 0 });
    check(
      error === undefined,
      'answers',
      () => `${statements[results.length]}: expected a result, found: ${error!.message}`,
    );
    return results;
  }

  /**
   * Runs one transaction on each server. Both read their snapshots before either commits.
   * @param pausesMs how long each of them pauses between its statements
   */
  race(transactions: readonly (readonly string[])[], pausesMs: readonly number[]): Promise<ScriptResult[]> {
    const scripts = transactions.map((statements, side) =>
      this.servers[side]!.service!.runScript({
        statements: ['BEGIN', ...statements, 'COMMIT'],
        pauseMs: pausesMs[side]!,
      }),
    );
    return Promise.all(scripts);
  }

  async checkInvariant(): Promise<void> {
    this.invariant.check(await this.run(this.invariant.audit));
  }

  async work(client: SimulatedSqlClient, untilMs: number): Promise<void> {
    const { context, invariant } = this;
    for (let number = 1; nowMs(context) < untilMs; number++) {
      const draws = new Draws(context, invariant.purpose, client.id * OPERATIONS_MAX + number);
      const pauseMs = draws.between(1, 60);
      if (context.shouldRun(client.id, number)) {
        await context.untilDue(client.id, number);
        if (draws.oneIn(5)) await this.audit(client, draws);
        else await client.run(draws, invariant.write(draws), invariant.writeOptions);
      }
      await context.simulation.sleep(pauseMs);
    }
  }

  private async audit(client: SimulatedSqlClient, draws: Draws): Promise<boolean> {
    const result = await client.run(draws, this.invariant.audit);
    if (result.kind === 'answered') this.invariant.check(result.response);
    return result.kind === 'answered';
  }

  async finish(client: SimulatedSqlClient): Promise<void> {
    const draws = new Draws(this.context, this.invariant.purpose);
    while (!(await this.audit(client, draws))) await this.context.simulation.sleep(100);
  }
}
