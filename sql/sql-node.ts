import { WAITERS_MAX } from '#cluster/client/fair-window';
import { KeyTurns } from '#cluster/client/transactions/key-turns';
import type { TransactionClient } from '#cluster/client/transactions/transaction-client';

import { AutoIdAllocator } from './catalogue/auto-id-allocator';
import { SchemaNode, type SqlRuntime } from './catalogue/schema-node';
import type { SchemaTimes } from './catalogue/schema-times';
import { SchemaUpkeep } from './catalogue/schema-upkeep';
import { PARTS_LEVEL } from './catalogue/stored-schema';
import { BoundedCache } from './limits/bounded-cache';
import { type MemoryLimits, ServerMemory, memoryLimits } from './limits/server-memory';
import type { ParsedStatement } from './parser/definition-nodes';
import { DEFAULT_TEXT_SETTINGS } from './parser/lexer';
import { parse } from './parser/parse';
import { TokenStream } from './parser/token-stream';
import { PlanSpace } from './planner/plan-cache';
import { productionPacing } from './production/production-pacing';
import { SqlSession, type SessionConnection } from './session/session';
import { LockReleases, type SharedState } from './session/shared-state';

export interface SqlNodeOptions {
  readonly client: TransactionClient;
  readonly runtime: SqlRuntime;
  /** Milliseconds since 1970. */
  readonly now: () => number;
  /** Receives the errors of background work. */
  readonly log: (message: string) => void;
  /** The version of TypeKV, for the lease. Default: none, as in a simulation. */
  readonly release?: string;
  /** Default: `SCHEMA_TIMES`. */
  readonly times?: SchemaTimes;
  /** Default: `memoryLimits()`. */
  readonly limits?: MemoryLimits;
}

/** One of the nodes that serve SQL over a cluster: its schema, its sessions, and its work in the background. */
export class SqlNode {
  readonly memory: ServerMemory;
  private readonly shared: SharedState;
  private readonly parsed: BoundedCache<string, ParsedStatement>;
  private lastId = 0;

  constructor({ client, runtime, times, now, log, release, limits = memoryLimits() }: SqlNodeOptions) {
    this.memory = new ServerMemory(limits);
    this.parsed = new BoundedCache(this.memory.recentTrees);
    const node = new SchemaNode(client, runtime, times, productionPacing(runtime), {
      featureLevel: PARTS_LEVEL,
      release,
    });
    const [upkeep, ids] = [new SchemaUpkeep(node, log), new AutoIdAllocator(client)];
    this.shared = {
      node,
      upkeep,
      ids,
      now,
      memory: this.memory,
      plans: new PlanSpace(this.memory.plans),
      sessions: new Map(),
      globals: new Map(),
      releases: new LockReleases(runtime),
      turns: new KeyTurns(runtime, WAITERS_MAX),
      lockWaiters: new Map(),
    };
    node.onNewTerm = () => this.shared.sessions.forEach((session) => session.endIfLockLapsed());
  }

  start(): Promise<void> {
    return this.shared.upkeep.start();
  }

  /** Ends all sessions and their statements, and gives up the lease. */
  async stop(): Promise<void> {
    const { sessions, releases, upkeep } = this.shared;
    const released = releases.stop();
    for (const session of sessions.values()) session.close();
    await released;
    await upkeep.stop();
  }

  /** See `SchemaNode.confirmSchema`. */
  confirmSchema(): Promise<void> {
    return this.shared.node.confirmSchema();
  }

  /** @param connection default: one with the next id */
  session(user = 'root', database?: string, connection?: SessionConnection): SqlSession {
    return new SqlSession(this.shared, { user, database }, connection ?? { id: ++this.lastId });
  }

  /** Parses a statement, with a cache of recently parsed statements. */
  parse(sql: string, settings = DEFAULT_TEXT_SETTINGS): ParsedStatement {
    const key = `${settings.characterSet} ${settings.collation} ${settings.isUtf8Mb4} ${sql}`;
    const known = this.parsed.get(key);
    if (known !== undefined) return known;
    const found = parse(new TokenStream(sql, settings));
    // Do not cache long statements. They are usually bulk inserts, which are not sent twice.
    if (sql.length > 2_000) return found;
    this.parsed.set(key, found, found.bytes);
    return found;
  }
}
