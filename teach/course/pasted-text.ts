/** Web pages and word processors replace spaces, quotes and hyphens with characters that look the same. */

const ZERO_WIDTH = /[\u00ad\u200b\u200e\u200f\u2060\ufeff]/g;
const DASH = '[\\u2010-\\u2015\\u2212]';
/** A dash in a word, a date or a number, or as the mark of a list item. A dash between spaces is punctuation. */
const HYPHEN = new RegExp(`${DASH}(?=\\w)|(?<=^ *)(?:${DASH}|•)(?= )`, 'gm');
/** A whole key or value in typographic quotes. */
const QUOTED = /(?<=(?:^|[:,[{-]) *)(?:[“”„«](.*?)[“”»]|[‘’‚](.*?)[‘’])(?= *(?:[:,\]}#]|$))/gm;
const CODE_FENCE = /^ *```\w* *$/gm;

/** Removes invisible characters, and makes the indentation consist of spaces. No name and no path changes. */
export function withPlainLayout(text: string): string {
  return text.replace(ZERO_WIDTH, '').replace(/^\p{Zs}+/gmu, (spaces) => ' '.repeat(spaces.length));
}

/** The text as its author typed it. This can change a name or a path, so use it only if the text is invalid without. */
export function withPlainPunctuation(text: string): string {
  return text
    .replace(/[\u0085\u2028\u2029]/g, '\n')
    .replace(/\p{Zs}/gu, ' ')
    .replace(CODE_FENCE, '')
    .replace(HYPHEN, '-')
    .replace(QUOTED, (_, double?: string, single?: string) => JSON.stringify(double ?? single));
}

export function withoutTypographicQuotes(value: string): string {
  return /^[“”„«‘’‚]([^“”„«»‘]*)[“”»‘’]$/.exec(value)?.[1] ?? value;
}

/** A sentence that names the first character of an invalid line that may be the cause; empty if there is none. */
export function oddCharacterHint(line: string): string {
  if (/^ *\t/.test(line)) return ' The line is indented with a tab (U+0009). Use spaces.';
  // A letter of another alphabet is odd only beside a Latin letter.
  const odd = /[^ -~\t\p{L}\p{M}]|(?<=[a-z])[^\P{L}\p{sc=Latin}]|[^\P{L}\p{sc=Latin}](?=[a-z])|[\ufb00-\ufb06]/u;
  const character = odd.exec(line.replace(/(?:^| )#.*/, ''))?.[0];
  if (character === undefined) return '';
  if (character === '\ufffd') return ' The line has a byte that is not UTF-8. Save the file as UTF-8.';
  const code = character.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0');
  return ` The line has the character U+${code} (${character}). If you pasted it, type it again.`;
}
