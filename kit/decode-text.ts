/** The encodings that a byte-order mark names. */
const MARKS = [
  { mark: [0xff, 0xfe], encoding: 'utf-16le' },
  { mark: [0xfe, 0xff], encoding: 'utf-16be' },
] as const;

/** Bytes that are not text in an encoding that can be recognized. The message says how to save the file. */
export class NotText extends Error {
  override readonly name = 'NotText';
}

/**
 * The text of a file that a person wrote, whatever editor and system saved it. Every file of a user is read through
 * this function, so that the same file means the same everywhere.
 *
 * The encoding is UTF-8, or UTF-16 with a byte-order mark; the text has no mark. The compiler of TypeScript decodes
 * files in the same way. Lines end with `\n`, as in the value of a template string of JavaScript.
 *
 * @throws NotText for UTF-16 and UTF-32 without a byte-order mark, and for binary files that look like them
 */
export function decodeText(bytes: Uint8Array): string {
  const { encoding } = MARKS.find(({ mark }) => mark.every((byte, i) => bytes[i] === byte)) ?? { encoding: 'utf-8' };
  const text = new TextDecoder(encoding).decode(bytes);
  if (text.slice(0, 2).includes('\0'))
    throw new NotText('its encoding is neither UTF-8 nor UTF-16 with a byte-order mark. Save it as UTF-8');
  return text.replace(/\r\n?/g, '\n');
}
