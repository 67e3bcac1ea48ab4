/** Reads a stream of UTF-8, which can be too large for the memory. */
import { UsageError } from '#grader/usage-error';

export interface Line {
  /** Counts from 1. */
  readonly number: number;
  /** Without the line feed. */
  readonly bytes: Uint8Array;
  /** Whether a line feed follows. Only the last line can lack it. */
  readonly isEnded: boolean;
  /** The position in the input after the line and its line feed, in bytes. */
  readonly end: number;
}

const LINE_FEED = 0x0a;

/** More than the longest line of an export. It bounds the memory for an input that is none. */
const LINE_MIB_MAX = 256;

/**
 * Splits a stream into lines.
 * @throws UsageError if a line is too long
 */
export async function* linesOf(source: AsyncIterable<Uint8Array>): AsyncGenerator<Line> {
  for await (const lines of batchesOf(source)) yield* lines;
}

/** The lines that end in each chunk of a stream. */
async function* batchesOf(source: AsyncIterable<Uint8Array>): AsyncGenerator<readonly Line[]> {
  const pieces: Uint8Array[] = [];
  let [number, position, end] = [0, 0, 0];
  for await (const chunk of source) {
    const lines: Line[] = [];
    let start = 0;
    for (let at = chunk.indexOf(LINE_FEED); at >= 0; at = chunk.indexOf(LINE_FEED, start)) {
      const bytes = Buffer.concat([...pieces.splice(0), chunk.subarray(start, at)]);
      start = at + 1;
      end = position + start;
      lines.push({ number: ++number, bytes, isEnded: true, end });
    }
    yield lines;
    if (start < chunk.length) pieces.push(chunk.subarray(start));
    position += chunk.length;
    if (position - end > LINE_MIB_MAX * 2 ** 20)
      throw new UsageError(`line ${number + 1} cannot be read: it has more than ${LINE_MIB_MAX} MiB`);
  }
  if (pieces.length > 0) yield [{ number: number + 1, bytes: Buffer.concat(pieces), isEnded: false, end: position }];
}

/**
 * The text of a script. The lines that arrive together are checked together, so a short script with invalid bytes does
 * not run in part.
 *
 * @throws UsageError if the bytes are not UTF-8
 */
export async function* decodeStream(source: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const decode = (line: Line): string => {
    try {
      return decodeLine(line) + (line.isEnded ? '\n' : '');
    } catch (error) {
      throw new UsageError(`Line ${line.number} cannot be read: ${(error as UsageError).message}.`);
    }
  };
  for await (const lines of batchesOf(source)) yield lines.map(decode).join('');
}

const decoder = new TextDecoder('utf-8', { fatal: true });

/**
 * The text of a line, without a byte-order mark.
 * @throws UsageError if the bytes are not UTF-8
 */
export function decodeLine({ number, bytes }: Line): string {
  // In UTF-16, one of the first two characters has a zero byte, with or without a byte-order mark.
  if (number === 1 && bytes.subarray(0, 4).includes(0))
    throw new UsageError('it is UTF-16 or binary data. Save the file as UTF-8');
  try {
    return decoder.decode(bytes);
  } catch {
    throw new UsageError('it has bytes that are not UTF-8. Save the file as UTF-8');
  }
}
