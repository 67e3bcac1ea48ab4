/**
 * Looks at JSON without parsing it. These are loops, because a regular expression for a string overflows the stack at a
 * few megabytes.
 */

/** The position after the string whose opening quote is at `start`. It is beyond the text if the string has no end. */
export function endOfString(text: string, start: number): number {
  let at = start + 1;
  while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1;
  return at + 1;
}

/** Measures how deeply lists and objects are nested, and about how many items they have together. */
export function measureJson(text: string): { readonly levels: number; readonly items: number } {
  let [level, levels, items] = [0, 0, 0];
  for (let at = 0; at < text.length; at = text[at] === '"' ? endOfString(text, at) : at + 1) {
    const opens = text[at] === '[' || text[at] === '{';
    if (opens) levels = Math.max(levels, ++level);
    else if (text[at] === ']' || text[at] === '}') level--;
    if (opens || text[at] === ',') items++;
  }
  return { levels, items };
}
