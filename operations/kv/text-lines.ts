import { UsageError } from '#grader/usage-error';
import { encodingOf } from '#kit/decode-text';

export type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

export interface Line {
  /** Counts from 1. */
  readonly number: number;
  readonly encoding: Encoding;
  /** Without the line feed. */
  readonly bytes: Uint8Array;
  /** Whether a line feed follows. Only the last line can lack it. */
  readonly isEnded: boolean;
  /** The position in the input after the line and its line feed, in bytes. */
  readonly end: number;
}

const LINE_FEEDS = { 'utf-8': [0x0a], 'utf-16le': [0x0a, 0], 'utf-16be': [0, 0x0a] };

/** More than the longest line of an export. It bounds the memory for an input that is none. */
const LINE_MIB_MAX = 256;

/**
 * Splits a stream into lines. The encodings are those of `decodeText`, which needs the whole file in memory.
 * @throws UsageError if a line is too long
 */
export async function* linesOf(source: AsyncIterable<Uint8Array>): AsyncGenerator<Line> {
  const pieces: Uint8Array[] = [];
  let encoding: Encoding | undefined;
  let [number, position, end] = [0, 0, 0];
  for await (const chunk of evenChunks(source)) {
    encoding ??= encodingOf(chunk);
    const feed = Buffer.from(LINE_FEEDS[encoding]);
    let start = 0;
    for (let at = chunk.indexOf(feed); at >= 0; at = chunk.indexOf(feed, at + 1)) {
      // In UTF-16, the same bytes can also be the halves of two other characters.
      if (at % feed.length !== 0) continue;
      const bytes = Buffer.concat([...pieces.splice(0), chunk.subarray(start, at)]);
      start = at + feed.length;
      end = position + start;
      yield { number: ++number, encoding, bytes, isEnded: true, end };
    }
    if (start < chunk.length) pieces.push(chunk.subarray(start));
    position += chunk.length;
    if (position - end > LINE_MIB_MAX * 2 ** 20)
      throw new UsageError(`line ${number + 1} cannot be read: it has more than ${LINE_MIB_MAX} MiB`);
  }
  if (encoding !== undefined && pieces.length > 0)
    yield { number: number + 1, encoding, bytes: Buffer.concat(pieces), isEnded: false, end: position };
}

/** The same bytes in chunks that divide no code unit of UTF-16. Only the last chunk can have an odd length. */
async function* evenChunks(source: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  let rest: Uint8Array = new Uint8Array(0);
  for await (const chunk of source) {
    const bytes = Buffer.concat([rest, chunk]);
    const length = bytes.length - (bytes.length % 2);
    rest = bytes.subarray(length);
    if (length > 0) yield bytes.subarray(0, length);
  }
  if (rest.length > 0) yield Buffer.from(rest);
}

/**
 * The text of a stream, in the encodings of `decodeText`. Each piece is passed on as soon as it arrives.
 * @throws UsageError if the bytes are not valid in the encoding
 */
export async function* decodeStream(source: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  const decode = (chunk?: Uint8Array): string => {
    try {
      return decoder!.decode(chunk, { stream: chunk !== undefined });
    } catch {
      throw new UsageError(`The input has bytes that are not ${decoder!.encoding.toUpperCase()}. Save it as UTF-8.`);
    }
  };
  for await (const chunk of withWholeMark(source)) {
    decoder ??= new TextDecoder(encodingOf(chunk), { fatal: true });
    yield decode(chunk);
  }
  if (decoder !== undefined) yield decode();
}

/**
 * The same bytes, with a first chunk that is long enough for a byte-order mark of UTF-16. `evenChunks` would also hold
 * back the line feed of a later chunk, and so delay a command.
 */
async function* withWholeMark(source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const held: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of source) {
    held.push(chunk);
    length += chunk.length;
    if (length >= 2) yield Buffer.concat(held.splice(0));
  }
  if (held.length > 0) yield Buffer.concat(held);
}

const decoders = new Map<Encoding, InstanceType<typeof TextDecoder>>();

/**
 * The text of a line, without a byte-order mark.
 * @throws UsageError if the bytes are not valid in the encoding
 */
export function decodeLine({ number, encoding, bytes }: Line): string {
  if (!decoders.has(encoding)) decoders.set(encoding, new TextDecoder(encoding, { fatal: true }));
  let text: string;
  try {
    text = decoders.get(encoding)!.decode(bytes);
  } catch {
    throw new UsageError(`it has bytes that are not ${encoding.toUpperCase()}. Save the file as UTF-8`);
  }
  if (number === 1 && text.slice(0, 2).includes('\0'))
    throw new UsageError('its encoding is neither UTF-8 nor UTF-16 with a byte-order mark. Save the file as UTF-8');
  return text;
}
