import { sqlError } from '#kit/sql/errors';
import { BoundedCache } from '#sql/limits/bounded-cache';
import { MemoryAccount } from '#sql/limits/memory-pool';
import type { ServerMemory } from '#sql/limits/server-memory';
import type { ParsedStatement } from '#sql/parser/definition-nodes';
import type { TextSettings } from '#sql/parser/lexer';

import { Parameters } from './parameters';

/** The prepared statements of one connection: MySQL's default of `max_prepared_stmt_count`. */
const PREPARED_MAX = 16_382;
/** The protocol counts the parameters in two bytes. */
const PARAMETERS_MAX = 0xffff;
/** The memory of a prepared statement besides its text and the types of its parameters. */
const STATEMENT_BYTES = 1024;

/** A statement as the client has sent it, with the session's settings and current database at that time. */
export interface StatementSource {
  readonly text: Buffer;
  readonly settings: TextSettings;
  readonly database: string;
}

export interface PreparedStatement extends StatementSource {
  readonly parameters: Parameters;
  readonly bytes: number;
}

export interface ParsedText {
  readonly sql: string;
  readonly statement: ParsedStatement;
}

/**
 * The prepared statements of one connection. A syntax tree is about 50 times as large as its text, and drivers keep
 * thousands of statements open. So a statement only owns its text, and is parsed again if its tree was evicted.
 */
export class PreparedStatements {
  private readonly statements = new Map<number, PreparedStatement>();
  private readonly trees: BoundedCache<PreparedStatement, ParsedText>;
  private readonly memory: MemoryAccount;
  private readonly longData: MemoryAccount;
  private lastId = 0;

  constructor({ preparedTrees, prepared, longData }: ServerMemory) {
    this.trees = new BoundedCache(preparedTrees);
    this.memory = new MemoryAccount(prepared);
    this.longData = new MemoryAccount(longData);
  }

  /** @returns the id of the new statement. @throws SqlError if it exceeds a limit */
  add({ text, settings, database }: StatementSource, parsed: ParsedText): number {
    if (this.statements.size >= PREPARED_MAX)
      throw sqlError(
        'ER_MAX_PREPARED_STMT_COUNT_REACHED',
        `Can't create more than ${PREPARED_MAX} prepared statements: close some`,
      );
    const count = parsed.statement.parameters;
    if (count > PARAMETERS_MAX) throw sqlError('ER_PS_MANY_PARAM', 'Prepared statement contains too many placeholders');
    const bytes = STATEMENT_BYTES + text.length + 2 * count;
    this.memory.take(bytes);

    // The text is copied, because it can be a small part of the socket's buffer.
    const copy = Buffer.from(new Uint8Array(text).buffer);
    const prepared = { text: copy, settings, database, parameters: new Parameters(count, this.longData), bytes };
    this.statements.set(++this.lastId, prepared);
    this.cache(prepared, parsed);
    return this.lastId;
  }

  find(id: number): PreparedStatement | undefined {
    return this.statements.get(id);
  }

  /** @returns `undefined` if the syntax tree was evicted */
  cached(prepared: PreparedStatement): ParsedText | undefined {
    return this.trees.get(prepared);
  }

  cache(prepared: PreparedStatement, parsed: ParsedText): void {
    this.trees.set(prepared, parsed, parsed.statement.bytes);
  }

  delete(id: number): void {
    const prepared = this.statements.get(id);
    if (prepared === undefined) return;
    prepared.parameters.reset();
    this.memory.adjust(-prepared.bytes);
    this.trees.delete(prepared);
    this.statements.delete(id);
  }

  clear(): void {
    for (const id of this.statements.keys()) this.delete(id);
  }
}
