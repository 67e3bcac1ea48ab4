import type { TransactionClient } from '#cluster/client/transactions/transaction-client';

import { IdAllocator } from './catalogue/id-allocator';
import { SchemaNode, type SqlRuntime } from './catalogue/schema-node';
import type { SchemaTimes } from './catalogue/schema-times';
import { SchemaUpkeep } from './catalogue/schema-upkeep';
import type { ParsedStatement } from './parser/definition-nodes';
import { DEFAULT_TEXT_SETTINGS } from './parser/lexer';
import { parse } from './parser/parse';
import { TokenStream } from './parser/token-stream';
import { Session } from './session/session';

export interface SqlNodeOptions {
  readonly client: TransactionClient;
  readonly runtime: SqlRuntime;
  /** Milliseconds since 1970. */
  readonly now: () => number;
  /** Receives the errors of background work. */
  readonly log: (message: string) => void;
  /** Default: `SCHEMA_TIMES`. */
  readonly times?: SchemaTimes;
}

const PARSED_MAX = 2_000;

/** One of the nodes that serve SQL over a cluster: its schema, its sessions, and its work in the background. */
export class SqlNode {
  private readonly schema: SchemaNode;
  private readonly ids: IdAllocator;
  private readonly parsed = new Map<string, ParsedStatement>();
  private readonly upkeep: SchemaUpkeep;
  private sessions = 0;

  constructor(private readonly options: SqlNodeOptions) {
    this.schema = new SchemaNode(options.client, options.runtime, options.times, 'production');
    this.upkeep = new SchemaUpkeep(this.schema, options.log);
    this.ids = new IdAllocator(options.client);
  }

  start(): Promise<void> {
    return this.upkeep.start();
  }

  stop(): Promise<void> {
    return this.upkeep.stop();
  }

  session(
    user = 'root',
    database?: string,
    connection?: { readonly id: number; readonly host?: string; disconnect(): void },
  ): Session {
    const { schema: node, upkeep, ids, options } = this;
    const shared = { node, upkeep, ids, now: options.now };
    return new Session(shared, {
      user: `${user}@localhost`,
      connectionId: connection?.id ?? ++this.sessions,
      database,
    });
  }

  /** Parses a statement, with a cache of recently parsed statements. */
  parse(sql: string, settings = DEFAULT_TEXT_SETTINGS): ParsedStatement {
    const key = `${settings.characterSet} ${settings.collation} ${sql}`;
    const known = this.parsed.get(key);
    if (known !== undefined) return known;
    const found = parse(new TokenStream(sql, settings));
    // Do not cache long statements. They are usually bulk inserts, which are not sent twice.
    if (sql.length > 2_000) return found;
    if (this.parsed.size >= PARSED_MAX) this.parsed.clear();
    this.parsed.set(key, found);
    return found;
  }
}
