/**
 * The named classes of characters, as PCRE 10.42 defines them for Unicode (pcre2pattern, "Generic character types" and
 * "POSIX character classes"). Each is in JavaScript's syntax, and matches one character.
 */
import { unsupported } from '#kit/sql/errors';

const VISIBLE = String.raw`\p{L}\p{M}\p{N}\p{P}\p{S}\p{Cf}`;

const POSIX_CLASSES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    alnum: String.raw`[\p{L}\p{N}]`,
    alpha: String.raw`\p{L}`,
    ascii: String.raw`[\0-\x7f]`,
    blank: String.raw`[\t\p{Zs}\u180e]`,
    cntrl: String.raw`\p{Cc}`,
    digit: String.raw`\p{Nd}`,
    graph: String.raw`(?![\u061c\u180e\u2066-\u2069])[${VISIBLE}]`,
    lower: String.raw`\p{Ll}`,
    print: String.raw`(?![\u061c\u2066-\u2069])[${VISIBLE}\p{Zs}]`,
    punct: String.raw`[\p{P}$+<=>^\x60|~]`,
    space: String.raw`[\t-\r\x85\u180e\p{Z}]`,
    upper: String.raw`\p{Lu}`,
    word: String.raw`[\p{L}\p{N}_]`,
    xdigit: '[0-9A-Fa-f]',
  }),
);

export const VERTICAL_SPACE = String.raw`[\n-\r\x85\u2028\u2029]`;

const POSIX_NAMES: Readonly<Record<string, string>> = { d: 'digit', s: 'space', w: 'word' };

export function complement(source: string): string {
  return `(?!${source})[^]`;
}

/** @param isBytes whether bytes are matched. Then a class has only its characters of ASCII */
export function posixClass(name: string, isBytes: boolean): string | undefined {
  const source = POSIX_CLASSES.get(name);
  return source !== undefined && isBytes ? `(?=[\\0-\\x7f])${source}` : source;
}

/** The class of an escape such as `\w`, `\W` or `\p{L}`; `undefined` for an escape that is no class. */
export function escapedClass(escape: string, isBytes: boolean): string | undefined {
  if (!/^\\[dhpsvw]/i.test(escape)) return undefined;
  const letter = escape[1]!.toLowerCase();
  const source = positiveClass(letter, escape.slice(2), isBytes);
  return letter === escape[1] ? source : complement(source);
}

function positiveClass(letter: string, argument: string, isBytes: boolean): string {
  if (letter === 'p') return property(argument.replace(/^\{|\}$/g, ''));
  if (letter === 'v') return VERTICAL_SPACE;
  return letter === 'h' ? POSIX_CLASSES.get('blank')! : posixClass(POSIX_NAMES[letter]!, isBytes)!;
}

/** As in PCRE, a script includes the characters that it shares with other scripts. */
function property(name: string): string {
  if (name.startsWith('^')) return complement(property(name.slice(1)));
  const found = [`\\p{${name}}`, `\\p{Script_Extensions=${name}}`].find(isValid);
  if (found === undefined) throw unsupported(`the Unicode property '${name}' in a REGEXP`);
  return found.includes('=') ? `[${found}${found.replace('_Extensions', '')}]` : found;
}

function isValid(source: string): boolean {
  try {
    return new RegExp(source, 'u').unicode;
  } catch {
    return false;
  }
}
