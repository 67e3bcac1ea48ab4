/** Turns the bytes of a file that a person saved into text. The encoding is UTF-8, or UTF-16 with a byte-order mark. */
import { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/** Bytes that are not text in one of these encodings. The message says how to save the file. */
export class NotText extends Error {
  override readonly name = 'NotText';
}

const UNKNOWN_ENCODING = 'its encoding is neither UTF-8 nor UTF-16 with a byte-order mark. Save it as UTF-8';

/**
 * The text of a file, without its byte-order mark. Invalid bytes become U+FFFD, as in the compiler of TypeScript. Lines
 * end with `\n`, as in the value of a template string. If the text is saved or published, use `decodeExactly` instead.
 *
 * @throws NotText for UTF-16 and UTF-32 without a byte-order mark, and for binary files that look like them
 */
export function decodeText(bytes: Uint8Array): string {
  const text = legacyHookDecode(bytes);
  if (text.slice(0, 2).includes('\0')) throw new NotText(UNKNOWN_ENCODING);
  return text.replace(/\r\n?/g, '\n');
}

/**
 * Like `decodeText`, but it never loses a character.
 *
 * @param options.isVerbatim keeps the byte-order mark and the line endings, for a caller that saves the text again
 * @throws NotText also for invalid bytes, such as those of Windows-1252 or GBK. The message names their line
 */
export function decodeExactly(bytes: Uint8Array, { isVerbatim = false } = {}): string {
  const text = decodeText(bytes);
  // UTF-16 that begins with a letter such as Я has no zero byte there, but it has one in each line ending.
  if (/\0\n|\n\0/.test(text)) throw new NotText(UNKNOWN_ENCODING);
  const encoding = getBOMEncoding(bytes) ?? 'utf-8';
  try {
    // A file may contain U+FFFD itself, so only a strict decoder can tell whether something was replaced.
    const verbatim = new TextDecoder(encoding, { fatal: true, ignoreBOM: true }).decode(bytes);
    return isVerbatim ? verbatim : text;
  } catch {
    const line = text.slice(0, text.indexOf('\ufffd')).split('\n').length;
    throw new NotText(
      `line ${line} has bytes that are not ${encoding.toUpperCase()}. ` +
        'Open the file in the encoding that shows this line correctly, and save it as UTF-8',
    );
  }
}

/** The message with which `decodeExactly` refuses these bytes; `undefined` if it accepts them. */
export function encodingProblem(bytes: Uint8Array): string | undefined {
  try {
    decodeExactly(bytes);
    return undefined;
  } catch (error) {
    if (error instanceof NotText) return error.message;
    throw error;
  }
}
