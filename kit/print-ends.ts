/** Prints long keys so that people can tell them apart. They often have a common prefix, and differ only at the end. */
import { printBytes } from '#kit/bytes';

const WHOLE_BYTES_MAX = 32;
const END_BYTES = 12;

/** Like `printBytes`, but shows both ends of long bytes: `"customers/eu"…"orders/00017" (45 bytes)`. */
export function printEnds(bytes: Uint8Array): string {
  if (bytes.length <= WHOLE_BYTES_MAX) return printBytes(bytes);
  const ends = [bytes.subarray(0, END_BYTES), bytes.subarray(-END_BYTES)];
  return `${ends.map((end) => printBytes(end)).join('…')} (${bytes.length} bytes)`;
}

const LITERAL = String.raw`"(?:[^"\\]|\\.){1,${END_BYTES}}"|0x[0-9a-f]{${2 * END_BYTES}}`;
const PRINTED_ENDS = new RegExp(String.raw`(?:${LITERAL})…(${LITERAL}) \(\d+ bytes\)`, 'gu');

/** The number of characters or hexadecimal digits that `onlyLastBytes` keeps. */
const LAST_CHARACTERS = 8;

/** For a label with little room: reduces each long key that `printEnds` has put into the text to `"…rs/00017"`. */
export function onlyLastBytes(text: string): string {
  return text.replace(PRINTED_ENDS, (_, end: string) =>
    end.startsWith('"') ? `"…${end.slice(1).slice(-LAST_CHARACTERS - 1)}` : `0x…${end.slice(-LAST_CHARACTERS)}`,
  );
}
