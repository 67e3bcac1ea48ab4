import { Backoff } from '#cluster/client/backoff';
import type { KeyTurns } from '#cluster/client/transactions/key-turns';
import type { Value } from '#kit/sql/value';
import type { AutoIdAllocator } from '#sql/catalogue/auto-id-allocator';
import type { SchemaNode } from '#sql/catalogue/schema-node';
import type { SchemaUpkeep } from '#sql/catalogue/schema-upkeep';
import type { ServerMemory } from '#sql/limits/server-memory';
import type { PlanSpace } from '#sql/planner/plan-cache';

/** A line of `SHOW PROCESSLIST`. */
export interface SessionActivity {
  readonly id: number;
  readonly user: string;
  readonly host: string;
  readonly database: string;
  readonly command: 'Query' | 'Sleep';
  /** Since the last statement began or ended. */
  readonly seconds: number;
  readonly state: string;
  readonly sql: string | undefined;
}

/** What a session can do with the other sessions of its server. */
export interface OpenSession {
  readonly activity: SessionActivity;
  kill(target: 'query' | 'connection'): void;
  endIfLockLapsed(): void;
  close(): void;
}

/** The state that all sessions of a server share. */
export interface SharedState {
  readonly node: SchemaNode;
  readonly ids: AutoIdAllocator;
  /** Milliseconds since 1970. */
  readonly now: () => number;
  readonly upkeep: SchemaUpkeep;
  readonly memory: ServerMemory;
  readonly plans: PlanSpace;
  /** By the id of the connection. */
  readonly sessions: Map<number, OpenSession>;
  /** The system variables that `SET GLOBAL` has changed. New sessions begin with these values. */
  readonly globals: Map<string, Value>;
  readonly releases: LockReleases;
  /** The turns of autocommit statements that write the same rows. */
  readonly turns: KeyTurns;
  /** The connections that wait in `GET_LOCK`, in the order of their calls, by the name of the lock. */
  readonly lockWaiters: Map<string, Set<number>>;
}

/**
 * Repeats the releases of locks until the cluster has answered. A lock is valid for as long as its server has a lease,
 * so a release that is given up would block other sessions forever.
 */
export class LockReleases {
  private readonly pending = new Map<Promise<void>, number>();
  private isStopped = false;

  constructor(private readonly runtime: SchemaNode['runtime']) {}

  /** @returns the result of the first attempt. If that fails, the release continues in the background */
  run<Result>(connection: number, release: () => Promise<Result>): Promise<Result | undefined> {
    if (this.isStopped) return Promise.resolve(undefined);
    const first = release();
    const done: Promise<void> = this.repeat(first, release).finally(() => this.pending.delete(done));
    this.pending.set(done, connection);
    return first;
  }

  private async repeat(first: Promise<unknown>, release: () => Promise<unknown>): Promise<void> {
    const backoff = new Backoff(this.runtime);
    for (let attempt = first; ; attempt = release()) {
      try {
        return void (await attempt);
      } catch {
        await backoff.wait();
        if (this.isStopped) return;
      }
    }
  }

  /** A connection waits for this before it takes a lock. Otherwise, a late release could remove the new lock. */
  async untilDone(connection: number): Promise<void> {
    for (const [done, owner] of this.pending) if (owner === connection) await done;
  }

  /** The server gives up its lease next, which ends all of its locks. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all(this.pending.keys());
  }
}
