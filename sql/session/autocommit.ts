import { Backoff } from '#cluster/client/backoff';
import type { CommitOutcome } from '#cluster/client/transactions/commit-outcome';
import type { KeyTurns, Turn } from '#cluster/client/transactions/key-turns';
import { TableBlocked } from '#sql/catalogue/blocked-tables';
import type { SchemaNode } from '#sql/catalogue/schema-node';
import type { TrackedTransaction } from '#sql/catalogue/tracked-transaction';
import type { Interruption } from '#sql/executor/interruption';
import { withAdviceForLoser } from '#cluster/client/transactions/transaction-errors';
import { conflict, isSqlError } from '#kit/sql/errors';

import { notCommitted, outcomeUnknown } from './error-for-client';

/** How long a statement is retried after its first conflict, in milliseconds. */
const RETRY_MS = 20_000;

export interface AutocommitEnvironment {
  readonly node: SchemaNode;
  /** Milliseconds since 1970. */
  readonly now: () => number;
  readonly commit: (tracked: TrackedTransaction) => Promise<CommitOutcome>;
  readonly turns: KeyTurns;
  readonly interruption: Interruption;
}

/** Runs an autocommit statement in its own transaction. After a conflict, the statement is retried transparently. */
export function runAutocommit<Result>(
  environment: AutocommitEnvironment,
  work: (tracked: TrackedTransaction) => Promise<Result>,
): Promise<Result> {
  const turn = new StatementTurn(environment);
  return untilCommitted(environment, work, turn).finally(() => turn.end());
}

async function untilCommitted<Result>(
  { node, now, commit, turns }: AutocommitEnvironment,
  work: (tracked: TrackedTransaction) => Promise<Result>,
  turn: StatementTurn,
): Promise<Result> {
  // The first attempt does not count, so that a statement is retried however long it works.
  let deadline = Infinity;
  let workMs = 0;
  const backoff = new Backoff(node.runtime);
  for (;;) {
    const beganAt = node.runtime.now();
    const tracked = await node.begin();
    try {
      const result = await work(tracked);
      workMs = node.runtime.now() - beganAt;
      // A retry has waited already, so only the first attempt gives way.
      if (deadline !== Infinity || !mustGiveWay(turns, tracked)) {
        const outcome = await commit(tracked);
        if (outcome.kind === 'committed') return result;
        if (outcome.kind === 'unknown') throw outcomeUnknown();
        // A retry after a full queue would add to the overload.
        if (outcome.isQueued === true) throw notCommitted(outcome.reason, true);
        if (now() > deadline)
          throw outcome.isUnanswered === true
            ? notCommitted(outcome.reason, true)
            : conflict(withAdviceForLoser(outcome.reason));
      }
    } catch (error) {
      const isRetryable = isSqlError(error, 'ER_TABLE_DEF_CHANGED') && now() <= deadline;
      if (!isRetryable || error instanceof TableBlocked) throw error;
      await node.refresh();
    } finally {
      node.end(tracked);
    }
    deadline = Math.min(deadline, now() + RETRY_MS);
    const attempt = { tracked, workMs, totalMs: node.runtime.now() - beganAt };
    await backoff.wait();
    await turn.take(attempt, deadline);
  }
}

/** Whether another statement has the turn for a key that the transaction writes, or for one of its tables. */
export function mustGiveWay(turns: KeyTurns, tracked: TrackedTransaction): boolean {
  const { hasMutations, mutatedKeyIds } = tracked.transaction;
  return hasMutations && (turns.busiest(mutatedKeyIds) ?? turns.busiest(tableTurnIds(tracked))) !== undefined;
}

function tableTurnIds({ tableIds }: TrackedTransaction): string[] {
  return tableIds.map((id) => `table ${id}`);
}

/** An attempt that has not committed. */
interface Attempt {
  readonly tracked: TrackedTransaction;
  /** How long it took without its commit, and with it. */
  readonly workMs: number;
  readonly totalMs: number;
}

/**
 * A session that writes a row without a pause would win every conflict. So a statement that is retried takes the turn
 * for its keys, and the other statements of this server queue behind it. The turn can run out during a commit, because
 * the commit may wait for a table lock whose holder needs the same turn.
 *
 * A statement with protected reads also conflicts with the writers of other keys, so it takes the turn for its tables.
 */
class StatementTurn {
  private turn: Turn | undefined;

  constructor(private readonly environment: AutocommitEnvironment) {}

  /** Keeps the turn for another attempt, or waits for it. If it does not come in time, that attempt runs without it. */
  async take({ tracked, workMs, totalMs }: Attempt, deadline: number): Promise<void> {
    if (this.turn?.renew() === true) return;
    const { node, interruption } = this.environment;
    const { hasProtectedReads, mutatedKeyIds } = tracked.transaction;
    const tables = tableTurnIds(tracked);
    // The other writers wait for at most `RETRY_MS`, so a slower statement would delay them in vain.
    if (hasProtectedReads && totalMs < RETRY_MS) {
      this.turn = await this.wait([...tables, ...mutatedKeyIds], totalMs, deadline);
    } else {
      // Writers of different keys do not conflict, so each one passes the turn for the table on at once.
      if (this.environment.turns.busiest(tables) !== undefined) (await this.wait(tables, 0, deadline))?.end();
      this.turn = await this.wait(mutatedKeyIds, workMs, deadline);
    }
    // The attempt that begins first wins. Without a gap between our turns, no other server could ever begin first.
    if (this.turn !== undefined) await interruption.sleep(node.runtime.random(1 + Math.floor(workMs / 2)));
  }

  private wait(ids: string[], attemptMs: number, deadline: number): Promise<Turn | undefined> | undefined {
    const { turns, interruption, now } = this.environment;
    const id = turns.busiest(ids) ?? ids[0];
    if (id === undefined) return undefined;
    const waiting = turns.wait(id, attemptMs, deadline - now(), ids);
    return interruption.wait(waiting).catch((error: unknown) => {
      void waiting.then((turn) => turn?.end());
      throw error;
    });
  }

  end(): void {
    this.turn?.end();
  }
}
