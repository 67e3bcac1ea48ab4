import { syntaxError, unsupported } from '#kit/sql/errors';
import type { StoredSql } from '#kit/sql/table';
import { DEFAULT_COLLATION } from '#sql/values/collations';

import { CHUNK_UNITS, decodeHexInSteps, encodeInSteps, hasRawBytes, validText } from './raw-bytes';
import { STEP_LENGTH, type Steps, runToCompletion } from './steps';

export type TokenKind = 'word' | 'quoted' | 'text' | 'hex' | 'number' | 'parameter' | 'variable' | 'symbol' | 'end';

export interface Token {
  readonly kind: TokenKind;
  /**
   * The token's text. For a quoted text, the quotes are removed and the escapes are resolved; it can have raw bytes.
   * For a hex or bit literal, it is two hex digits per byte.
   */
  readonly text: string;
  /** If the token is a word, its text in upper case, for comparison with keywords. */
  readonly word: string;
  /** The offset of the token's first character in the statement. */
  readonly at: number;
  readonly end: number;
  /** The bytes of a long literal that stands for bytes. The parser could not compute them in steps. */
  readonly bytes?: Uint8Array;
}

/** The settings of a connection that decide what a literal means. */
export interface TextSettings extends StoredSql {
  /** The character set in which the client sent the statement. */
  readonly characterSet: string;
  /** Whether the name `utf8` stands for `utf8mb4`. Default: it stands for `utf8mb3`. */
  readonly isUtf8Mb4?: boolean;
  /** Whether the text is that of a view or a check, which an earlier release may have accepted. */
  readonly isStored?: boolean;
}

export const DEFAULT_TEXT_SETTINGS: TextSettings = {
  characterSet: 'utf8mb4',
  collation: DEFAULT_COLLATION.name,
  usesDefaultCollations: true,
};

/** The settings with which the SQL of a view or a check is parsed. */
export function settingsOfStored({ collation, usesDefaultCollations }: StoredSql): TextSettings {
  return { characterSet: 'utf8mb4', collation, usesDefaultCollations, isStored: true };
}

/** The tokens of a statement are in memory together, so their number is limited. */
const TOKENS_MAX = 10_000_000;

const BLANKS = /\s+/y;
const LINE_COMMENT = /(?:--(?=\s|$)|#)[^\n]*/y;
/**
 * The start of an executable comment, with the minimum server version that executes it. MariaDB's own form, which has
 * an `M` before the `!`, is a plain comment, as in MySQL.
 */
const EXECUTED = /\/\*!(?:\d{5,6})?/y;
/** This server's version, 8.0.11 as in `SERVER_VERSION`, in the numeric form of executable comments. */
const OWN_VERSION = 80_011;
/**
 * The versions of MySQL that added spatial indexes to InnoDB (5.7.5), and SRIDs (8.0.3). Portable files such as Sakila
 * put their spatial columns into comments of these versions, so that a server without the feature gets the rest of the
 * table. MariaDB skips them too.
 */
const SPATIAL_VERSIONS = [50_705, 80_003];
/**
 * A name has letters, digits, `_`, `$`, and any character outside of ASCII that is no blank. The pattern lists the
 * opposite: blanks, and the ranges of ASCII between those characters.
 */
const IN_NAME = String.raw`[^\s\0-#%-/:-@[-^\x60{-\x7f]`;
const NUMBER = new RegExp(String.raw`(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?(?!${IN_NAME})`, 'y');
const WORD = new RegExp(`${IN_NAME}+`, 'y');
const VARIABLE = new RegExp(String.raw`@@?(?:${IN_NAME}|\.){0,256}`, 'y');
const HEX = /0x[\da-fA-F]+(?![\w$])|[xX]'[\da-fA-F]*'/y;
/** Matches only the `0x` or `x'` of a literal that has too many digits for one step. */
const LONG_HEX_START = new RegExp(String.raw`(?:0x|[xX]')(?=[\da-fA-F]{${STEP_LENGTH}})`, 'y');
const HEX_STEP = new RegExp(String.raw`[\da-fA-F]{1,${STEP_LENGTH}}`, 'y');
const BITS = /0b[01]+(?![\w$])|[bB]'[01]*'/y;
const SYMBOL = /<=>|<<|>>|<>|!=|<=|>=|:=|\|\||&&|->>|->|[-+*/%=<>!~^&|(),.;:]/y;
/** The characters that end a run of plain characters inside each kind of quotes. */
const SPECIAL: Readonly<Record<string, RegExp>> = { "'": /['\\]/g, '"': /["\\]/g, '`': /`/g };

const BACKSLASH = 0x5c;
/** The character after a backslash, and what both stand for, as code units. */
const ESCAPES = new Map(
  Object.entries({ n: '\n', t: '\t', r: '\r', b: '\b', 0: '\0', Z: '\x1a' }).map(([written, meant]) => [
    written.charCodeAt(0),
    meant.charCodeAt(0),
  ]),
);

/** A word that can give the next literal a character set, as in `_binary 'a'` and `N'a'`. */
const INTRODUCER = /^(?:_|N$)/;

/**
 * Splits a statement into tokens. A method that reads a literal returns it at once in the usual case. If the literal
 * may take long, the method returns the steps that read it.
 */
export class Lexer {
  private readonly found: Token[] = [];
  private at = 0;
  /** The number of executable comments that have begun and not ended. Their content is read as tokens. */
  private openComments = 0;

  /** @param hasSeveral whether `sql` can have several statements. Then the tokens end with the first statement */
  constructor(
    readonly sql: string,
    readonly settings = DEFAULT_TEXT_SETTINGS,
    private readonly hasSeveral = false,
  ) {}

  /** The number of characters that were read. */
  get length(): number {
    return this.at;
  }

  get tokenCount(): number {
    return this.found.length;
  }

  /**
   * @throws SqlError ER_PARSE_ERROR for an unexpected character or an unclosed quote, ER_INVALID_CHARACTER_STRING for a
   *   name that is no text
   */
  tokens(): readonly Token[] {
    runToCompletion(this.steps());
    return this.found;
  }

  /** Reads the tokens. A long literal takes several steps. */
  *steps(): Steps<void> {
    const { found } = this;
    let stepEnd = STEP_LENGTH;
    while (this.lastToken()?.kind !== 'end') {
      if (found.length > TOKENS_MAX) throw unsupported(`statements of more than ${TOKENS_MAX} tokens: split it`);
      const tokenOrSteps = this.next();
      let token = 'kind' in tokenOrSteps ? tokenOrSteps : yield* tokenOrSteps;
      if (token.text.length > STEP_LENGTH) token = yield* this.withBytes(token);
      found.push(token);
      if (this.at >= stepEnd) {
        stepEnd = this.at + STEP_LENGTH;
        yield;
      }
    }
  }

  private lastToken(): Token | undefined {
    return this.found[this.found.length - 1];
  }

  /** Adds `Token.bytes` to a long token, if it may stand for bytes. */
  private *withBytes(token: Token): Steps<Token> {
    const { kind, text } = token;
    const { characterSet, collation } = this.settings;
    yield;
    if (kind === 'hex') return { ...token, bytes: yield* decodeHexInSteps(text) };
    if (kind !== 'text') return token;
    const mayBeIntroduced = INTRODUCER.test(this.lastToken()?.word ?? '');
    const isBytes = mayBeIntroduced || collation === 'binary' || hasRawBytes(text);
    if (!isBytes) return token;
    return { ...token, bytes: yield* encodeInSteps(text, characterSet) };
  }

  private hasReadFirstOfSeveral(): boolean {
    if (!this.hasSeveral || this.openComments > 0) return false;
    const last = this.lastToken();
    return last?.kind === 'symbol' && last.text === ';';
  }

  private next(): Token | Steps<Token> {
    if (this.hasReadFirstOfSeveral()) return this.token('end', '', this.at);
    this.skipSpace();
    const start = this.at;
    const character = this.sql[start];
    switch (character) {
      case undefined:
        if (this.openComments > 0) throw syntaxError('a comment is not closed');
        return this.token('end', '', start);
      case ',':
      case '(':
      case ')':
        this.at++;
        return this.token('symbol', character, start);
      case '?':
        this.at++;
        return this.token('parameter', character, start);
      case "'":
      case '"':
        return this.text(character, start);
      case '`':
        return this.token('quoted', this.validName(this.quotedName('`')), start);
      case '@':
        return this.token('variable', this.validName(this.variable()), start);
      default:
        return this.unquoted(character, start);
    }
  }

  private unquoted(character: string, start: number): Token | Steps<Token> {
    const mayBeBytes = character === '0' || this.sql[start + 1] === "'";
    if (mayBeBytes) {
      if (this.match(LONG_HEX_START) !== undefined) return this.longHex(start);
      const digits = this.hexLiteral() ?? this.bitLiteral();
      if (digits !== undefined) return this.token('hex', digits, start);
    }
    // In ASCII, the digits and the point come before all letters, so most words skip this pattern.
    if (character <= '9') {
      const number = this.match(NUMBER);
      if (number !== undefined) return this.token('number', number, start);
    }
    const word = this.match(WORD);
    if (word !== undefined) return this.token('word', this.validName(word), start);
    const symbol = this.match(SYMBOL);
    if (symbol !== undefined) return this.token('symbol', symbol, start);
    throw syntaxError(`unexpected character '${character}' at position ${start + 1}`);
  }

  /** Reads the rest of a long hex literal, after its `0x` or `x'`. */
  private *longHex(start: number): Steps<Token> {
    const { sql } = this;
    while (this.match(HEX_STEP) !== undefined) yield;
    const digits = sql.slice(start + 2, this.at);
    const invalid = (): Error => syntaxError(`the hex literal at position ${start + 1} needs two hex digits per byte`);
    const isQuoted = sql[start] !== '0';
    if (isQuoted) {
      if (digits.length % 2 !== 0) throw invalid();
      const closing = sql[this.at];
      this.at++;
      if (closing !== "'") throw invalid();
    } else {
      const attachedWord = this.match(WORD);
      if (attachedWord !== undefined) throw invalid();
    }
    return this.token('hex', padToBytes(digits), start);
  }

  /** Reads `0x1f` or `x'1f'`, and returns two hex digits per byte. Only the first form may omit a leading zero. */
  private hexLiteral(): string | undefined {
    const literal = this.match(HEX);
    if (literal === undefined) return undefined;
    const digits = digitsOf(literal);
    const isQuoted = literal.endsWith("'");
    if (isQuoted && digits.length % 2 !== 0) throw syntaxError(`${literal.slice(0, 80)} needs two digits per byte`);
    return padToBytes(digits);
  }

  /** Reads `0b101` or `b'101'`, and returns two hex digits per byte. */
  private bitLiteral(): string | undefined {
    const literal = this.match(BITS);
    if (literal === undefined) return undefined;
    const bits = digitsOf(literal);
    if (bits === '') return '';
    const byteCount = Math.ceil(bits.length / 8);
    const value = BigInt(`0b${bits}`);
    return value.toString(16).padStart(2 * byteCount, '0');
  }

  /** Reads a variable. A quoted name can follow its `@` or a point, as in `@'a b'`. */
  private variable(): string {
    const unquoted = this.match(VARIABLE)!;
    const following = this.sql[this.at] ?? '';
    const isQuote = following in SPECIAL;
    const needsName = unquoted.endsWith('@') || unquoted.endsWith('.');
    if (isQuote && needsName) return unquoted + this.quotedName(following);
    return unquoted;
  }

  private validName(text: string): string {
    return validText(text, this.settings.characterSet);
  }

  private token(kind: TokenKind, text: string, at: number): Token {
    return { kind, text, word: kind === 'word' ? text.toUpperCase() : '', at, end: this.at };
  }

  /** If the sticky `pattern` matches at the current position, moves past the match and returns it. */
  private match(pattern: RegExp): string | undefined {
    const start = this.at;
    pattern.lastIndex = start;
    if (!pattern.test(this.sql)) return undefined;
    this.at = pattern.lastIndex;
    return this.sql.slice(start, this.at);
  }

  /** Skips blanks, comments, and the marks around executable comments. */
  private skipSpace(): void {
    let before: number;
    do {
      before = this.at;
      this.skipOneSpace();
    } while (this.at !== before);
  }

  private skipOneSpace(): void {
    const { sql, at } = this;
    const character = sql[at];
    if (character === undefined) return;
    const mayBeBlank = character <= ' ' || character > '~';
    if (mayBeBlank) this.match(BLANKS);
    else if (character === '-' || character === '#') this.match(LINE_COMMENT);
    else if (character === '/' && sql[at + 1] === '*') this.enterComment();
    else if (character === '*' && this.openComments > 0 && sql[at + 1] === '/') {
      this.openComments--;
      this.at += 2;
    }
  }

  /** Moves into a comment that this server executes, or past any other comment. */
  private enterComment(): void {
    const start = this.at;
    const opening = this.match(EXECUTED);
    if (opening !== undefined && isExecuted(opening)) {
      this.openComments++;
      return;
    }
    const end = this.sql.indexOf('*/', start + 2);
    if (end < 0) throw syntaxError(`the comment at position ${start + 1} is not closed`);
    this.at = end + 2;
  }

  private text(quote: string, start: number): Token | Steps<Token> {
    const text = this.quoted(quote);
    return typeof text === 'string' ? this.token('text', text, start) : this.textInSteps(text, start);
  }

  private *textInSteps(text: Steps<string>, start: number): Steps<Token> {
    return this.token('text', yield* text, start);
  }

  private quotedName(quote: string): string {
    const name = this.quoted(quote);
    return typeof name === 'string' ? name : runToCompletion(name);
  }

  /** Reads a quoted text or name. A doubled quote stands for one quote character. */
  private quoted(quote: string): string | Steps<string> {
    const { sql } = this;
    const special = SPECIAL[quote]!;
    const start = this.at + 1;
    special.lastIndex = start;
    // The plain characters end at the first quote or backslash.
    const end = special.test(sql) ? special.lastIndex - 1 : sql.length;
    const isClosingQuote = sql[end] === quote && sql[end + 1] !== quote;
    if (!isClosingQuote) return this.withEscapes(quote, end);
    this.at = end + 1;
    return sql.slice(start, end);
  }

  /**
   * A BLOB can have millions of escapes, so this collects code units, not texts.
   * @param from the offset of the first escape
   */
  private *withEscapes(quote: string, from: number): Steps<string> {
    const { sql } = this;
    const quoteUnit = quote.charCodeAt(0);
    let text = sql.slice(this.at + 1, from);
    let units: number[] = [];
    for (let at = from; at < sql.length; at++) {
      let unit = sql.charCodeAt(at);
      if (unit === quoteUnit) {
        at++;
        const isDoubled = sql.charCodeAt(at) === quoteUnit;
        if (!isDoubled) {
          this.at = at;
          return text + String.fromCharCode(...units);
        }
      } else if (unit === BACKSLASH && quote !== '`') {
        at++;
        const escaped = sql.charCodeAt(at);
        // `%` and `_` keep their backslash, because `LIKE` interprets it.
        if (sql[at] === '%' || sql[at] === '_') units.push(BACKSLASH);
        unit = ESCAPES.get(escaped) ?? escaped;
      }
      units.push(unit);
      if (units.length >= CHUNK_UNITS) {
        text += String.fromCharCode(...units);
        units = [];
        yield;
      }
    }
    throw syntaxError(`the ${quote} at position ${this.at + 1} is not closed`);
  }
}

/** @param opening the start of an executable comment. Without a version, every server executes the comment */
function isExecuted(opening: string): boolean {
  const digits = opening.slice('/*!'.length);
  if (digits === '') return true;
  const version = Number(digits);
  return version <= OWN_VERSION && !SPATIAL_VERSIONS.includes(version);
}

/** The digits of a hex or bit literal: `1f` for both `0x1f` and `x'1f'`. */
function digitsOf(literal: string): string {
  return literal.endsWith("'") ? literal.slice(2, -1) : literal.slice(2);
}

function padToBytes(hexDigits: string): string {
  return hexDigits.length % 2 === 0 ? hexDigits : `0${hexDigits}`;
}
