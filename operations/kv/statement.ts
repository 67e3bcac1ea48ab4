import { endOfString } from '#grader/json-text';
import { ByteNotation } from '#operations/byte-notation';
import type { Data, ScanOptions } from '#server/connect/data';
import type { RawOperations } from '#server/connect/raw-data';
import { UsageError } from '#grader/usage-error';
import { bytesOf } from '#kit/bytes';

import { DATA_OPERATIONS, type DataOperation, type OperationResult, formatRow, formatRows } from './data-operations';

/** An operation on data, as a person types it in a transaction: `put greeting "hello world"`. */
export interface Statement {
  readonly isWrite: boolean;
  /** Runs the operation while its output is read. The output comes in chunks of whole lines; a write has none. */
  run(data: Data): AsyncGenerator<string>;
}

export interface StatementOptions {
  /** The default limit of a scan. Default: all entries. */
  readonly limit?: number | undefined;
  /** Keys and values are hexadecimal, in the input and in the output. */
  readonly hex?: boolean | undefined;
}

/** The form in which an operation is typed: `get <key>`. */
export function statementUsage(name: string, { words, takesScanOptions = false }: DataOperation): string {
  return `${name} ${words}${takesScanOptions ? ' [--prefix <key>] [--limit <n>]' : ''}`;
}

/** @throws UsageError */
export function parseStatement(line: string, { limit, hex = false }: StatementOptions): Statement {
  const [name = '', ...rest] = wordsOf(line);
  if (!Object.hasOwn(DATA_OPERATIONS, name))
    throw new UsageError(`Unknown operation '${name}'. Available: ${Object.keys(DATA_OPERATIONS).join(', ')}.`);
  const operation = DATA_OPERATIONS[name as keyof RawOperations];
  const usage = statementUsage(name, operation);
  const { words, options } =
    operation.takesScanOptions === true ? takeOptions(rest, usage, limit, hex) : { words: rest, options: {} };
  if (words.length < operation.wordsMin || words.length > operation.wordsMax)
    throw new UsageError(`Usage: ${usage}. Put a text with spaces in double quotes.`);
  const bytes = words.map((word) => bytesIn(word, hex));
  return {
    isWrite: operation.isWrite === true,
    async *run(data) {
      if (!hasOperation(data, name)) throw new UsageError(`${name} works only on raw data, not in a transaction.`);
      yield* formatResult(await operation.run(data, bytes, options), new ByteNotation(hex));
    },
  };
}

/** A transaction need not have every operation that raw data have. */
function hasOperation(data: Data, name: string): data is RawOperations {
  return name in data;
}

async function* formatResult(result: OperationResult, notation: ByteNotation): AsyncGenerator<string> {
  if (result.kind === 'written') return;
  if (result.kind === 'entries') return yield* formatRows(result.entries, notation);
  const { key, value } = result;
  yield value === undefined ? `${notation.showInRow(key)} does not exist\n` : formatRow({ key, value }, notation);
}

/** Splits a line into words. A word is text between spaces, or a JSON string. */
function wordsOf(line: string): string[] {
  const words: string[] = [];
  for (let start = findFrom(line, /\S/g, 0); start < line.length;) {
    const closed = line[start] === '"' ? endOfString(line, start) : Infinity;
    const isQuoted = closed <= line.length && line.charAt(closed).trim() === '';
    const end = isQuoted ? closed : findFrom(line, /\s/g, start);
    words.push(line.slice(start, end));
    start = findFrom(line, /\S/g, end);
  }
  return words;
}

/**
 * The position of the next such character, or the end of the line. A pattern with a repetition, such as `\S+`, can
 * overflow the stack on a word of several megabytes.
 */
function findFrom(line: string, character: RegExp, from: number): number {
  character.lastIndex = from;
  return character.exec(line)?.index ?? line.length;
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
  usage: string,
  defaultLimit: number | undefined,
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
    throw new UsageError(`${other} has no effect here. Usage: ${usage}. To use it as a key, put it in double quotes.`);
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
