/**
 * Control characters except line breaks and tabs, and the characters that reverse the direction of the text after them.
 */
const INVISIBLE = /[^\P{Cc}\n\t]|[\u202a-\u202e\u2066-\u2069]/gu;

/**
 * Makes text from a solution or a client safe to print, by replacing each control character with a visible one.
 * Otherwise the text could change what the terminal shows, or send it commands.
 */
export function visibleText(text: string): string {
  return text.replaceAll('\r\n', '\n').replace(INVISIBLE, '�');
}

/** A copy of plain data with `visibleText` applied to every string, also to the names of fields. */
export function visibleTexts<Data>(data: Data): Data {
  if (typeof data === 'string') return visibleText(data) as Data;
  if (Array.isArray(data)) return data.map(visibleTexts) as Data;
  if (typeof data !== 'object' || data === null || ArrayBuffer.isView(data)) return data;
  return Object.fromEntries(
    Object.entries(data).map(([name, value]) => [visibleText(name), visibleTexts(value as unknown)]),
  ) as Data;
}
