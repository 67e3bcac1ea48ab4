import { syntaxError } from '#kit/sql/errors';

export type TokenKind = 'word' | 'quoted' | 'text' | 'hex' | 'number' | 'parameter' | 'variable' | 'symbol' | 'end';

export interface Token {
  readonly kind: TokenKind;
  /** The token's text. For a quoted text, the quotes are removed and the escapes are resolved. */
  readonly text: string;
  /** If the token is a word, its text in upper case, for comparison with keywords. */
  readonly word: string;
  /** The offset of the token's first character in the statement. */
  readonly at: number;
  readonly end: number;
}

const SPACE = /(?:\s|--(?=\s|$)[^\n]*|#[^\n]*|\/\*(?!!)[\s\S]*?\*\/)+/y;
/**
 * The start of a MySQL executable comment, with the minimum server version that executes it. MariaDB's own executable
 * comments are ignored.
 */
const EXECUTED = /\/\*!\d*/y;
/** This server's version, 8.0.11 as in `SERVER_VERSION`, in the numeric form of executable comments. */
const OWN_VERSION = 80_011;
const NUMBER = /(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?(?![\p{L}\d_$])/uy;
const WORD = /[\p{L}\d_$]+/uy;
const VARIABLE = /@@?(?:`[^`]+`|[\p{L}\d_$.]*)/uy;
const HEX = /0x([\da-fA-F]+)|[xX]'([\da-fA-F]*)'/y;
const BITS = /0b([01]+)|[bB]'([01]*)'/y;
const SYMBOL = /<=>|<<|>>|<>|!=|<=|>=|:=|\|\||&&|->>|->|[-+*/%=<>!~^&|(),.;]/y;

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', '0': '\0', Z: '\x1a' };

/** Splits a statement into tokens. */
export class Lexer {
  private at = 0;
  private openComments = 0;

  constructor(private readonly sql: string) {}

  /** @throws SqlError 1064 for an unexpected character or an unclosed quote */
  tokens(): Token[] {
    const found: Token[] = [];
    do found.push(this.next());
    while (found.at(-1)!.kind !== 'end');
    return found;
  }

  private next(): Token {
    this.skipSpace();
    const start = this.at;
    const character = this.sql[start];
    if (character === undefined) return this.token('end', '', start);
    if (character === "'" || character === '"') return this.token('text', this.quoted(character, true), start);
    if (character === '`') return this.token('quoted', this.quoted('`', false), start);
    if (character === '?') return this.token('parameter', this.match(/\?/y)!, start);
    if (character === '@') return this.token('variable', this.match(VARIABLE)!.replaceAll('`', ''), start);
    const hex = this.match(HEX);
    if (hex !== undefined) return this.token('hex', hex.replace(/^0x|^[xX]'|'$/g, ''), start);
    const bits = this.match(BITS);
    if (bits !== undefined)
      return this.token('hex', BigInt(`0b0${bits.replace(/^0b|^[bB]'|'$/g, '')}`).toString(16), start);
    const number = this.match(NUMBER);
    if (number !== undefined) return this.token('number', number, start);
    const word = this.match(WORD);
    if (word !== undefined) return this.token('word', word, start);
    const symbol = this.match(SYMBOL);
    if (symbol !== undefined) return this.token('symbol', symbol, start);
    throw syntaxError(
      `unexpected character '${String.fromCodePoint(this.sql.codePointAt(start)!)}' at position ${start + 1}`,
    );
  }

  private token(kind: TokenKind, text: string, at: number): Token {
    return { kind, text, word: kind === 'word' ? text.toUpperCase() : '', at, end: this.at };
  }

  private match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.sql)?.[0];
    if (found !== undefined) this.at += found.length;
    return found;
  }

  private skipSpace(): void {
    for (;;) {
      const before = this.at;
      this.match(SPACE);
      const executed = this.match(EXECUTED);
      if (executed !== undefined && Number(executed.slice(3)) > OWN_VERSION) this.match(/[^]*?\*\//y);
      else if (executed !== undefined) this.openComments++;
      if (this.openComments > 0 && this.match(/\*\//y) !== undefined) this.openComments--;
      if (this.at === before) return;
    }
  }

  /** Reads a quoted text or name. A doubled quote stands for one quote character. */
  private quoted(quote: string, hasEscapes: boolean): string {
    const special = hasEscapes ? new RegExp(`[${quote}\\\\]`, 'g') : new RegExp(quote, 'g');
    let text = '';
    let start = (special.lastIndex = this.at + 1);
    for (let found = special.exec(this.sql); found !== null; found = special.exec(this.sql)) {
      const { index } = found;
      text += this.sql.slice(start, index);
      const next = this.sql[index + 1];
      if (found[0] === quote && next !== quote) {
        this.at = index + 1;
        return text;
      }
      text += found[0] === quote ? quote : escaped(next ?? '');
      start = special.lastIndex = index + 2;
    }
    throw syntaxError(`the ${quote} at position ${this.at + 1} is not closed`);
  }
}

/** Resolves a backslash escape. `%` and `_` keep their backslash, because `LIKE` interprets it. */
function escaped(character: string): string {
  if (character === '%' || character === '_') return `\\${character}`;
  return ESCAPES[character] ?? character;
}
