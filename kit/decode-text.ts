/** The encodings that a byte-order mark names. */
const MARKS = [
  { mark: [0xff, 0xfe], encoding: 'utf-16le' },
  { mark: [0xfe, 0xff], encoding: 'utf-16be' },
] as const;

/** Bytes that are not text in an encoding that can be recognized. The message says how to save the file. */
export class NotText extends Error {
  override readonly name = 'NotText';
}

/** The encoding that the byte-order mark of a file names. Without a mark, it is UTF-8. */
export function encodingOf(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  return MARKS.find(({ mark }) => mark.every((byte, i) => bytes[i] === byte))?.encoding ?? 'utf-8';
}

/**
 * The text of a file that a person wrote, whatever editor and system saved it.
 *
 * The encoding is UTF-8, or UTF-16 with a byte-order mark; the text has no mark. Bytes that are invalid in this
 * encoding become U+FFFD. The compiler of TypeScript decodes files in the same way. Lines end with `\n`, as in the
 * value of a template string of JavaScript. If the text is saved or published, use `decodeExactly` instead.
 *
 * @throws NotText for UTF-16 and UTF-32 without a byte-order mark, and for binary files that look like them
 */
export function decodeText(bytes: Uint8Array): string {
  const text = new TextDecoder(encodingOf(bytes)).decode(bytes);
  if (text.slice(0, 2).includes('\0'))
    throw new NotText('its encoding is neither UTF-8 nor UTF-16 with a byte-order mark. Save it as UTF-8');
  return text.replace(/\r\n?/g, '\n');
}

/**
 * Like `decodeText`, but it never loses a character.
 *
 * @throws NotText also for invalid bytes, such as those of Windows-1252 or GBK. The message names the first line
 *   with U+FFFD
 */
export function decodeExactly(bytes: Uint8Array): string {
  const { text, problem } = tryDecode(bytes);
  if (problem !== undefined) throw new NotText(problem);
  return text;
}

/** The message with which `decodeExactly` refuses these bytes; `undefined` if it accepts them. */
export function encodingProblem(bytes: Uint8Array): string | undefined {
  return tryDecode(bytes).problem;
}

/** `text` is the result of `decodeText`, if it has one. `problem` is the message with which `decodeExactly` refuses. */
export type Decoded =
  | { readonly text: string; readonly problem: undefined }
  | { readonly text: string | undefined; readonly problem: string };

/** Decodes a file for a caller that reports a problem in its own way. */
export function tryDecode(bytes: Uint8Array): Decoded {
  let text: string;
  try {
    text = decodeText(bytes);
  } catch (error) {
    if (error instanceof NotText) return { text: undefined, problem: error.message };
    throw error;
  }
  const encoding = encodingOf(bytes);
  try {
    // A file may contain U+FFFD itself, so only a strict decoder can tell whether something was replaced.
    new TextDecoder(encoding, { fatal: true }).decode(bytes);
    return { text, problem: undefined };
  } catch {
    const line = text.slice(0, text.indexOf('\ufffd')).split('\n').length;
    const problem =
      `line ${line} has bytes that are not ${encoding.toUpperCase()}. ` +
      'Open the file in the encoding that shows this line correctly, and save it as UTF-8';
    return { text, problem };
  }
}
