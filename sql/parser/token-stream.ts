import { syntaxError, unsupported } from '#kit/sql/errors';

import type { TableName } from './ast';
import { Lexer, type Token } from './lexer';

/** The reserved words. They need quotes to be used as names, and are never taken for an alias. */
const RESERVED = new Set(
  `
  ADD ALL ALTER AND AS ASC BETWEEN BY CASE COLLATE COLUMN CONSTRAINT CREATE CROSS DEFAULT DELETE DESC DISTINCT DIV
  DROP ELSE EXCEPT EXISTS FALSE FOR FORCE FOREIGN FROM GROUP HAVING IGNORE IN INDEX INNER INSERT INTERSECT INTERVAL
  INTO IS JOIN KEY LEFT LIKE LIMIT LOCK MOD NATURAL NOT NULL ON OR ORDER OUTER PRIMARY REFERENCES REGEXP RIGHT RLIKE
  SELECT SET STRAIGHT_JOIN TABLE THEN TO TRUE UNION UNIQUE UPDATE USE USING VALUES WHEN WHERE WINDOW WITH XOR
`
    .trim()
    .split(/\s+/),
);

/** The tokens of a statement, and the position of the parser in them. */
export class TokenStream {
  private readonly tokens: readonly Token[];
  private position = 0;
  parameters = 0;

  constructor(readonly sql: string) {
    this.tokens = new Lexer(sql).tokens();
  }

  get next(): Token {
    return this.tokens[this.position]!;
  }

  get isAtEnd(): boolean {
    return this.next.kind === 'end';
  }

  peek(distance: number): Token {
    return this.tokens[Math.min(this.position + distance, this.tokens.length - 1)]!;
  }

  take(): Token {
    const token = this.next;
    if (token.kind !== 'end') this.position++;
    return token;
  }

  /** The offset in the statement at which the last consumed token ends. */
  get lastEnd(): number {
    return this.tokens[this.position - 1]?.end ?? 0;
  }

  /** Whether the next tokens are these keywords and symbols. */
  isNext(...words: readonly string[]): boolean {
    return words.every((word, i) => {
      const token = this.peek(i);
      return token.word === word || (token.kind === 'symbol' && token.text === word);
    });
  }

  /** Takes the keywords and symbols if they come next. */
  accept(...words: readonly string[]): boolean {
    const found = this.isNext(...words);
    if (found) this.position += words.length;
    return found;
  }

  /** Takes the next token if it is one of `words`, and returns that word. */
  acceptOneOf(...words: readonly string[]): string | undefined {
    return words.find((word) => this.accept(word));
  }

  expect(...words: readonly string[]): void {
    if (!this.accept(...words)) throw this.error(`expected ${words.join(' ')}`);
  }

  /** Parses the name of a table, a column or an alias. */
  name(what = 'a name'): string {
    const token = this.next;
    if (token.kind === 'quoted' || (token.kind === 'word' && !RESERVED.has(token.word))) return this.take().text;
    throw this.error(`expected ${what}`);
  }

  /** Parses the name after a dot, as in `t.order`. Reserved words are allowed there. */
  nameAfterPoint(): string {
    return this.next.kind === 'word' || this.next.kind === 'quoted' ? this.take().text : this.name();
  }

  tableName(): TableName {
    const name = this.name('the name of a table');
    return this.accept('.') ? { database: name, name: this.nameAfterPoint() } : { name };
  }

  alias(): string | undefined {
    if (this.accept('AS')) return this.next.kind === 'text' ? this.take().text : this.name('an alias');
    const { kind, word } = this.next;
    return kind === 'quoted' || (kind === 'word' && !RESERVED.has(word)) ? this.take().text : undefined;
  }

  text(): string {
    if (this.next.kind !== 'text') throw this.error('expected a text in quotes');
    return this.take().text;
  }

  wholeNumber(): number {
    if (this.next.kind !== 'number' || !/^\d{1,15}$/.test(this.next.text)) throw this.error('expected a whole number');
    return Number(this.take().text);
  }

  /** Parses one or more items, separated by commas. */
  list<Item>(item: () => Item): Item[] {
    const found = [item()];
    while (this.accept(',')) found.push(item());
    return found;
  }

  inParentheses<Item>(item: () => Item): Item {
    this.expect('(');
    const found = item();
    this.expect(')');
    return found;
  }

  error(reason: string): Error {
    const { at, kind } = this.next;
    const line = this.sql.slice(0, at).split('\n').length;
    const near = kind === 'end' ? 'at the end' : `near '${this.sql.slice(at, at + 80)}' at line ${line}`;
    return syntaxError(`${reason} ${near}`);
  }

  /** The error for valid SQL that this server does not support. */
  unsupported(what = `${this.next.text} here`): Error {
    return unsupported(what);
  }
}
