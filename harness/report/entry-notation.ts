/** A log entry as messages and events print it: `14@4`. Keys such as `"k1@5"` do not match. */
const ENTRY = /(?<![\w"/.@-])\d+@\d+(?![\w@"]|\.\d)/;

/** A sentence that explains how log entries are printed. Empty if `text` names no entry. */
export function entryNotation(text: string): readonly string[] {
  return ENTRY.test(text) ? ['A log entry is written as index@term: 14@4 is entry 14, of term 4.'] : [];
}
