import { ByteNotation } from '#cli/byte-notation';
import type { Data, ScanOptions } from '#server/connect/data';
import { UsageError } from '#grader/usage-error';
import { bytesOf } from '#kit/bytes';

/** An operation on data, as a person types it in a transaction: `put greeting "hello world"`. */
export interface Statement {
  readonly isWrite: boolean;
  /** @returns the output: lines, or nothing */
  run(data: Data): Promise<string>;
}

export interface StatementOptions {
  /** The default limit of a scan. */
  readonly limit: number;
  /** Keys and values are hexadecimal, in the input and in the output. */
  readonly hex?: boolean | undefined;
}

interface Syntax {
  readonly words: string;
  readonly min: number;
  readonly max: number;
  readonly isWrite: boolean;
  readonly run: (
    data: Data,
    words: readonly Uint8Array[],
    notation: ByteNotation,
    options: ScanOptions,
  ) => Promise<string>;
}

export const STATEMENTS: Readonly<Record<string, Syntax>> = {
  get: { words: '<key>', min: 1, max: 1, isWrite: false, run: get },
  put: {
    words: '<key> <value>',
    min: 2,
    max: 2,
    isWrite: true,
    run: (data, [key, value]) => data.put(key!, value!).then(() => ''),
  },
  delete: { words: '<key>', min: 1, max: 1, isWrite: true, run: (data, [key]) => data.delete(key!).then(() => '') },
  scan: { words: '[start] [end] [--prefix <key>] [--limit <n>]', min: 0, max: 2, isWrite: false, run: scan },
};

function row(notation: ByteNotation, key: Uint8Array, value: Uint8Array): string {
  return `${notation.showInRow(key)}\t${notation.showInRow(value)}\n`;
}

async function get(data: Data, [key]: readonly Uint8Array[], notation: ByteNotation): Promise<string> {
  const value = await data.get(key!);
  return value === undefined ? `${notation.showInRow(key!)} does not exist\n` : row(notation, key!, value);
}

async function scan(
  data: Data,
  [start, end]: readonly Uint8Array[],
  notation: ByteNotation,
  options: ScanOptions,
): Promise<string> {
  const rows: string[] = [];
  for await (const { key, value } of data.scan({ ...options, ...(start && { start }), ...(end && { end }) }))
    rows.push(row(notation, key, value));
  return rows.join('');
}

/** @throws UsageError */
export function parseStatement(line: string, { limit, hex = false }: StatementOptions): Statement {
  const [name = '', ...rest] = wordsOf(line);
  const syntax = Object.hasOwn(STATEMENTS, name) ? STATEMENTS[name] : undefined;
  if (syntax === undefined)
    throw new UsageError(`Unknown operation '${name}'. Available: ${Object.keys(STATEMENTS).join(', ')}.`);
  const { words, options } = name === 'scan' ? takeOptions(rest, limit, hex) : { words: rest, options: {} };
  if (words.length < syntax.min || words.length > syntax.max)
    throw new UsageError(`Usage: ${name} ${syntax.words}. Put a text with spaces in double quotes.`);
  const bytes = words.map((word) => bytesIn(word, hex));
  return { isWrite: syntax.isWrite, run: (data) => syntax.run(data, bytes, new ByteNotation(hex), options) };
}

/** Splits a line into words. A word is text between spaces, or a JSON string. */
function wordsOf(line: string): string[] {
  return line.match(/"(?:[^"\\]|\\.)*"(?!\S)|\S+/g) ?? [];
}

/** Parses a word in the notation of scan output: `0x00ff` is hexadecimal, and any other word is text unless `hex`. */
function bytesIn(word: string, hex: boolean): Uint8Array {
  if (/^0x/.test(word) || (hex && word !== '""')) return new ByteNotation(true).parse(word);
  if (!word.startsWith('"')) return bytesOf(word);
  try {
    return bytesOf(JSON.parse(word) as string);
  } catch {
    throw new UsageError(`${word} is not a text in double quotes. Write " as \\" and \\ as \\\\ in it.`);
  }
}

function takeOptions(
  all: readonly string[],
  defaultLimit: number,
  hex: boolean,
): { words: string[]; options: ScanOptions } {
  const words = [...all];
  const take = (name: string): string | undefined => {
    const at = words.indexOf(name);
    const value = at < 0 ? undefined : words.splice(at, 2)[1];
    if (at >= 0 && value === undefined) throw new UsageError(`${name} needs a value.`);
    return value;
  };
  const [prefix, limit] = [take('--prefix'), take('--limit')];
  const other = words.find((word) => /^--(?:prefix|limit|cf|hex|timeout)(?:=|$)/.test(word));
  if (other !== undefined)
    throw new UsageError(
      `${other} has no effect here. Usage: scan ${STATEMENTS['scan']!.words}. ` +
        'To use it as a key, put it in double quotes.',
    );
  if (limit !== undefined && !/^[1-9]\d{0,14}$/.test(limit))
    throw new UsageError(`--limit needs a whole number above 0, not '${limit}'.`);
  return {
    words,
    options: {
      limit: limit === undefined ? defaultLimit : Number(limit),
      ...(prefix !== undefined && { prefix: bytesIn(prefix, hex) }),
    },
  };
}
