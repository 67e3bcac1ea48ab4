const ESCAPES: Readonly<Record<string, string>> = { "'": "''", '\\': '\\\\', '\0': '\\0', '\n': '\\n', '\r': '\\r' };

export function quotedName(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``;
}

/** A literal that has this text as its value. It stays on one line, because tools read definitions line by line. */
export function quotedText(text: string): string {
  return `'${text.replace(/['\\\0\n\r]/g, (character) => ESCAPES[character]!)}'`;
}
