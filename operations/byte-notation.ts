import { UsageError } from '#grader/usage-error';
import { bytesOf, printBytes, toHex } from '#kit/bytes';

/** How bytes are typed and printed on a terminal: as text if possible, or always as hexadecimal. */
export class ByteNotation {
  constructor(private readonly isHex: boolean) {}

  /** @throws UsageError */
  parse(word: string): Uint8Array {
    if (!this.isHex) return bytesOf(word);
    const digits = word.replace(/^0x/, '');
    if (digits.length % 2 !== 0 || /[^0-9a-f]/i.test(digits))
      throw new UsageError(`'${word}' is not hexadecimal. Use two digits per byte, for example 0x00ff.`);
    return new Uint8Array(Buffer.from(digits, 'hex'));
  }

  /** Formats a single value. Text is printed unchanged, even if it has several lines. Other bytes are hexadecimal. */
  show(bytes: Uint8Array): string {
    const text = this.isHex ? undefined : decodeStrictUtf8(bytes);
    return text === undefined || /[^\P{C}\n\t]/u.test(text) ? `0x${toHex(bytes)}` : text;
  }

  /** Formats a value for a table row: always one line, and different bytes never look the same. */
  showInRow(bytes: Uint8Array): string {
    const text = this.isHex ? undefined : decodeStrictUtf8(bytes);
    if (text !== undefined && !/^(?:"|0x|$)|\p{C}/u.test(text)) return text;
    return this.isHex ? `0x${toHex(bytes)}` : printBytes(bytes, Infinity);
  }
}

/** Decodes the bytes. Returns `undefined` if they are not UTF-8. */
function decodeStrictUtf8(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
