import { syntaxError, unsupported } from '#kit/sql/errors';
import { isCharacterSetName } from '#sql/values/character-sets';

import type { TableName } from './ast';
import { Lexer, type TextSettings, type Token } from './lexer';
import { bytesAsSent, decodeHexInSteps, hasRawBytes, validText } from './raw-bytes';
import { runToCompletion } from './steps';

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

/** The most levels of parentheses. More could overflow the stack. */
const PARENTHESES_MAX = 200;

/** The most tokens that the parser takes without a pause. It pauses only between the rows of `VALUES`. */
const STEP_TOKENS_MAX = 1_000_000;

/** The tokens of a statement, and the position of the parser in them. */
export class TokenStream {
  private readonly tokens: readonly Token[];
  private position = 0;
  private stepStart = 0;
  private openParentheses = 0;
  private assignedVariables: ReadonlySet<string> | undefined;
  parameters = 0;

  readonly sql: string;
  readonly settings: TextSettings;

  /** @param source the statement, or a lexer that has begun to read it */
  constructor(source: string | Lexer, settings?: TextSettings) {
    const lexer = typeof source === 'string' ? new Lexer(source, settings) : source;
    this.sql = lexer.sql;
    this.settings = lexer.settings;
    this.tokens = lexer.tokens();
  }

  /** The number of tokens that were taken. */
  get mark(): number {
    return this.position;
  }

  /** The number of tokens that were taken since `startStep`. */
  get tokensOfStep(): number {
    return this.position - this.stepStart;
  }

  startStep(): void {
    this.stepStart = this.position;
  }

  private advance(count: number): void {
    this.position += count;
    if (this.tokensOfStep > STEP_TOKENS_MAX)
      throw unsupported(`more than ${STEP_TOKENS_MAX} tokens, except in many rows of VALUES: split the statement`);
  }

  /** The SQL of the tokens that were taken since `mark`. It has no comments, so it can be stored and parsed again. */
  textSince(mark: number): string {
    const taken = this.tokens.slice(mark, this.position);
    const gapBefore = (i: number): string => (i > 0 && taken[i - 1]!.end < taken[i]!.at ? ' ' : '');
    return taken.map((token, i) => gapBefore(i) + this.storedForm(token, taken[i - 1])).join('');
  }

  /** Stored SQL is text. So a literal that stands for bytes is written in hex, unless they are ASCII. */
  private storedForm({ kind, text, at, end }: Token, before: Token | undefined): string {
    const isIntroduced = before?.word.startsWith('_') === true && isCharacterSetName(before.word.slice(1));
    const isBytes = kind === 'text' && (isIntroduced ? /[\u0080-\uffff]/.test(text) : hasRawBytes(text));
    if (!isBytes) return this.sql.slice(at, end);
    const bytes = bytesAsSent(text, this.settings.characterSet);
    return ` x'${Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')}'`;
  }

  /** The text of the optimizer hint before the next token: a comment that begins with a plus sign. */
  hint(): string | undefined {
    const gap = this.sql.slice(this.lastEnd, this.next.at).trimStart();
    return gap.startsWith('/*+') ? gap.slice(3, gap.indexOf('*/')) : undefined;
  }

  /** Whether `:=` follows a variable somewhere in the statement. @param variable in lower case, with its `@` */
  isAssigned(variable: string): boolean {
    const { tokens } = this;
    this.assignedVariables ??= new Set(
      tokens
        .filter(
          ({ kind }, i) => kind === 'variable' && tokens[i + 1]!.kind === 'symbol' && tokens[i + 1]!.text === ':=',
        )
        .map(({ text }) => text.toLowerCase()),
    );
    return this.assignedVariables.has(variable);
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
    if (token.kind !== 'end') this.advance(1);
    return token;
  }

  /** The offset in the statement at which the last consumed token ends. */
  get lastEnd(): number {
    return this.tokens[this.position - 1]?.end ?? 0;
  }

  /** Whether the next tokens are these keywords and symbols. */
  isNext(...words: readonly string[]): boolean {
    for (let i = 0; i < words.length; i++) {
      const token = this.peek(i);
      if ((token.kind === 'symbol' ? token.text : token.word) !== words[i]) return false;
    }
    return true;
  }

  /** Takes the keywords and symbols if they come next. */
  accept(...words: readonly string[]): boolean {
    const found = this.isNext(...words);
    if (found) this.advance(words.length);
    return found;
  }

  /** Takes the next token if it is one of `words`, and returns that word. */
  acceptOneOf(...words: readonly string[]): string | undefined {
    const { kind, text, word } = this.next;
    const found = kind === 'symbol' ? text : word;
    if (!words.includes(found)) return undefined;
    this.advance(1);
    return found;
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
    if (this.accept('AS')) return this.next.kind === 'text' ? this.text() : this.name('an alias');
    const { kind, word } = this.next;
    return kind === 'quoted' || (kind === 'word' && !RESERVED.has(word)) ? this.take().text : undefined;
  }

  /** @throws SqlError ER_INVALID_CHARACTER_STRING if the text has bytes that are no characters */
  text(): string {
    return validText(this.rawText(), this.settings.characterSet);
  }

  /** Takes a text, which can have raw bytes. Adjacent texts are concatenated: `'a' 'b'` is `'ab'`. */
  rawText(): string {
    if (this.peek(0).kind !== 'text') throw this.error('expected a text in quotes');
    let text = '';
    while (this.next.kind === 'text') text += this.take().text;
    return text;
  }

  /** Takes a hex literal, or a text as the bytes that the client has sent. */
  bytes(): Uint8Array {
    if (this.peek(0).kind === 'hex') {
      const { bytes, text } = this.take();
      return bytes ?? runToCompletion(decodeHexInSteps(text));
    }
    const known = this.peek(1).kind === 'text' ? undefined : this.next.bytes;
    const text = this.rawText();
    return known ?? bytesAsSent(text, this.settings.characterSet);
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
    if (++this.openParentheses > PARENTHESES_MAX)
      throw syntaxError(`more than ${PARENTHESES_MAX} parentheses or subqueries inside each other`);
    const found = item();
    this.openParentheses--;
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
