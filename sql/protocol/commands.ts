import { setImmediate } from 'node:timers/promises';

import { sqlError, syntaxError, unsupported } from '#kit/sql/errors';
import { likePattern } from '#sql/expressions/like-pattern';
import { quotedName } from '#sql/introspection/quote';
import { MemoryAccount } from '#sql/limits/memory-pool';
import type { ServerMemory } from '#sql/limits/server-memory';
import type { ParsedStatement } from '#sql/parser/definition-nodes';
import { Lexer, type TextSettings } from '#sql/parser/lexer';
import { parse, parseInSteps } from '#sql/parser/parse';
import { decodeInSteps, decodeStatement } from '#sql/parser/raw-bytes';
import { STEP_LENGTH, type Steps } from '#sql/parser/steps';
import { TokenStream } from '#sql/parser/token-stream';
import { errorForClient } from '#sql/session/error-for-client';
import type { SqlSession } from '#sql/session/session';

import { CAPABILITY, COMMAND } from './capabilities';
import type { Packets } from './packets';
import { PayloadReader } from './payload';
import { type ParsedText, type PreparedStatement, PreparedStatements } from './prepared-statements';
import { Responses } from './responses';
import { binaryRow, textRow } from './result-rows';
import { decodeName, recode } from './wire-text';

/** Parses a statement, perhaps with a cache. */
export type Parse = (sql: string, settings: TextSettings) => ParsedStatement;

/** The memory of a long command: per byte, for its text, and per token, for the token and its part of the tree. */
const TEXT_BYTES = 2;
const TOKEN_BYTES = 160;

/** Answers the commands of a client that has logged in. */
export class CommandHandler {
  private readonly responses: Responses;
  private readonly prepared: PreparedStatements;
  /** The text or the parameters of the running command, and the tree of its statement. Short ones do not count. */
  private readonly textMemory: MemoryAccount;
  private readonly treeMemory: MemoryAccount;
  /** Whether a query can have several statements. Only a client that asks gets this: it makes SQL injection worse. */
  private allowsSeveral: boolean;

  constructor(
    private readonly packets: Packets,
    readonly session: SqlSession,
    capabilities: number,
    private readonly parseShort: Parse,
    memory: ServerMemory,
  ) {
    this.prepared = new PreparedStatements(memory);
    this.textMemory = new MemoryAccount(memory.rows);
    this.treeMemory = new MemoryAccount(memory.rows);
    this.responses = new Responses(packets, session, capabilities);
    this.allowsSeveral = (capabilities & CAPABILITY.multipleStatements) !== 0;
  }

  acknowledge(): void {
    this.responses.done();
  }

  /** Ends the session, and frees the prepared statements. No command may be running. */
  close(): void {
    this.session.close();
    this.prepared.clear();
  }

  /** @throws SqlError, MalformedPacket */
  async answer(payload: Buffer): Promise<void> {
    try {
      await this.runCommand(payload);
    } finally {
      this.textMemory.clear();
      this.treeMemory.clear();
    }
  }

  private runCommand(payload: Buffer): Promise<void> | void {
    const { responses } = this;
    const reader = new PayloadReader(payload);
    const command = reader.integer(1);
    switch (command) {
      case COMMAND.query:
        return this.query(reader.rest());
      case COMMAND.prepare:
        return this.prepare(reader.rest());
      case COMMAND.execute:
        return this.execute(this.statement(reader), payload);
      // The next two commands have no response, not even for an unknown statement.
      case COMMAND.sendLongData:
        return this.prepared.find(reader.integer(4))?.parameters.addPiece(reader.integer(2), reader.rest());
      case COMMAND.closeStatement:
        return this.prepared.delete(reader.integer(4));
      case COMMAND.resetStatement:
        this.statement(reader).parameters.reset();
        return responses.done();
      case COMMAND.useDatabase:
        return this.run(`USE ${quotedName(this.name(reader.rest()))}`);
      case COMMAND.kill:
        return this.run(`KILL ${reader.integer(4)}`);
      case COMMAND.fieldList:
        return this.listFields(this.name(reader.terminated()), this.name(reader.terminated()));
      case COMMAND.statistics:
        return this.packets.send(Buffer.from('TypeKV'));
      case COMMAND.setOption:
        return this.setOption(reader.integer(2));
      case COMMAND.resetConnection:
        return this.reset();
      case COMMAND.ping:
        return responses.done();
      default:
        throw sqlError('ER_UNKNOWN_COM_ERROR', `Unknown command (${command})`);
    }
  }

  private async execute(prepared: PreparedStatement, payload: Buffer): Promise<void> {
    const bytes = payload.length + prepared.parameters.longBytes;
    const values = prepared.parameters.read(payload, this.settings);
    if (bytes > STEP_LENGTH) this.textMemory.take(TEXT_BYTES * bytes);
    const cached = this.prepared.cached(prepared);
    const { sql, statement } = cached ?? (await this.parseAgain(prepared));
    // The cache can evict the tree while it is in use.
    if (cached !== undefined && sql.length > STEP_LENGTH) this.treeMemory.take(statement.bytes);
    await this.responses.result(await this.session.execute(statement, values, sql, prepared.database), binaryRow);
  }

  private async reset(): Promise<void> {
    await this.session.reset();
    this.prepared.clear();
    this.responses.done();
  }

  private get settings(): TextSettings {
    const { client, collation, isUtf8Mb4 } = this.session.characterSets;
    return { characterSet: client, collation, usesDefaultCollations: true, isUtf8Mb4 };
  }

  private name(bytes: Buffer): string {
    return decodeName(bytes, this.session.characterSets.client);
  }

  /** Runs the statements of a query, until one fails. Each is parsed after the one before it has run. */
  private async query(bytes: Buffer): Promise<void> {
    const { session } = this;
    let characterSet = session.characterSets.client;
    let rest = await this.decode(withoutLastSemicolons(bytes), characterSet);
    const hasSeveral = this.allowsSeveral && rest.includes(';');
    for (;;) {
      const { statement, sql } = await this.parseFirst(rest, hasSeveral, this.settings);
      if (statement.parameters > 0) throw syntaxError('? stands for a parameter only in a prepared statement');
      rest = rest.slice(sql.length);
      await this.responses.result(await session.execute(statement, [], sql), textRow, rest !== '');
      if (rest === '' || this.packets.isClosed) return;
      rest = recode(rest, characterSet, session.characterSets.client);
      characterSet = session.characterSets.client;
      await (this.packets.isFull ? this.packets.flushPart() : setImmediate());
    }
  }

  private async run(sql: string): Promise<void> {
    await this.responses.result(await this.session.execute(parse(sql), [], sql), textRow);
  }

  /** Parses the first statement of `text`, and returns it with its part of the text. */
  private async parseFirst(text: string, hasSeveral: boolean, settings: TextSettings): Promise<ParsedText> {
    try {
      // In V8, a part of a string keeps all of it in memory. So even the last of several statements is not cached.
      if (text.length <= STEP_LENGTH && !hasSeveral) return { statement: this.parseShort(text, settings), sql: text };
      const lexer = new Lexer(text, settings, hasSeveral);
      await this.withPauses(lexer.steps(), () => {
        this.treeMemory.clear();
        this.treeMemory.take(TOKEN_BYTES * lexer.tokenCount);
      });
      const statement = await this.withPauses(parseInSteps(new TokenStream(lexer)));
      return { statement, sql: text.slice(0, lexer.length) };
    } catch (error) {
      const found = errorForClient(error);
      this.session.recordError(found);
      throw found;
    }
  }

  private async parsePrepared(text: Buffer, settings: TextSettings): Promise<ParsedText> {
    return this.parseFirst(await this.decode(text, settings.characterSet), false, settings);
  }

  private async prepare(text: Buffer): Promise<void> {
    const { session, settings } = this;
    const parsed = await this.parsePrepared(text, settings);
    const columns = await session.describe(parsed.statement);
    const id = this.prepared.add({ text, settings, database: session.database }, parsed);
    this.responses.prepared(id, parsed.statement.parameters, columns);
  }

  /** The tree depends only on the text and on the settings, so it is the same as at `PREPARE`. */
  private async parseAgain(prepared: PreparedStatement): Promise<ParsedText> {
    const parsed = await this.parsePrepared(prepared.text, prepared.settings);
    this.prepared.cache(prepared, parsed);
    return parsed;
  }

  private statement(reader: PayloadReader): PreparedStatement {
    const id = reader.integer(4);
    const found = this.prepared.find(id);
    if (found === undefined)
      throw sqlError('ER_UNKNOWN_STMT_HANDLER', `Unknown prepared statement handler (${id}) given to EXECUTE`);
    return found;
  }

  private async listFields(table: string, wildcard: string): Promise<void> {
    const pattern = likePattern(wildcard.toLowerCase() || '%', '\\');
    const columns = await this.session.describe(parse(`SELECT * FROM ${quotedName(table)}`));
    this.responses.fields(columns.filter(({ name }) => pattern.test(name.toLowerCase())));
  }

  /** The option 0 allows several statements in one query, and 1 forbids them. */
  private setOption(option: number): void {
    if (option > 1) throw unsupported(`the connection option ${option}`);
    this.allowsSeveral = option === 0;
    this.responses.end();
  }

  /** Lets the other connections work between the steps. One of them can end the work with `KILL`. */
  private async withPauses<Result>(steps: Steps<Result>, afterStep?: () => void): Promise<Result> {
    const interruption = this.session.startParsing();
    let step = steps.next();
    for (; !step.done; step = steps.next()) {
      afterStep?.();
      await setImmediate();
      interruption.throwIfAborted();
    }
    return step.value;
  }

  private decode(bytes: Buffer, characterSet: string): string | Promise<string> {
    if (bytes.length <= STEP_LENGTH) return decodeStatement(bytes, characterSet);
    this.textMemory.take(TEXT_BYTES * bytes.length);
    return this.withPauses(decodeInSteps(bytes, characterSet));
  }
}

const SEMICOLON = 0x3b;
const BLANKS = new Set(Buffer.from(' \t\n\v\f\r'));

function withoutLastSemicolons(bytes: Buffer): Buffer {
  let end = bytes.length;
  while (bytes[end - 1] === SEMICOLON || BLANKS.has(bytes[end - 1]!)) end--;
  return bytes.subarray(0, end);
}
