/**
 * Control characters except line breaks and tabs, and the characters that reverse the direction of the text after them.
 */
const INVISIBLE = /[^\P{Cc}\n\t]|[\u202a-\u202e\u2066-\u2069]/gu;

/**
 * A text of a solution or a client as it may be shown: a control character could change what the reader's terminal
 * shows, or send it commands. Each becomes a visible replacement.
 */
export function visibleText(text: string): string {
  return text.replaceAll('\r\n', '\n').replace(INVISIBLE, '�');
}

/** A copy of plain data in which every text is visible. */
export function visibleTexts<Data>(data: Data): Data {
  if (typeof data === 'string') return visibleText(data) as Data;
  if (Array.isArray(data)) return data.map(visibleTexts) as Data;
  if (typeof data !== 'object' || data === null || ArrayBuffer.isView(data)) return data;
  return Object.fromEntries(
    Object.entries(data).map(([name, value]) => [name, visibleTexts(value as unknown)]),
  ) as Data;
}
