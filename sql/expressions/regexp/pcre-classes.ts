/**
 * The named classes of characters, as PCRE 10.42 defines them for Unicode (pcre2pattern, "Generic character types" and
 * "POSIX character classes").
 */
import { unsupported } from '#kit/sql/errors';

import { type CharacterSet, complement, namedSet, unicodeProperty } from './character-sets';
import { NotPcre, VERTICAL_SPACE } from './regexp-parser';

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

const POSIX_NAMES: Readonly<Record<string, string>> = { d: 'digit', s: 'space', w: 'word' };

/** @param isBytes whether bytes are matched. Then a class has only its characters of ASCII */
export function posixClass(name: string, isBytes: boolean): CharacterSet | undefined {
  const source = POSIX_CLASSES.get(name);
  if (source === undefined) return undefined;
  return namedSet(isBytes ? `(?=[\\0-\\x7f])${source}` : source);
}

/** The class of an escape such as `\w`, `\W` or `\p{L}`; `undefined` for an escape that is no class. */
export function escapedClass(escape: string, isBytes: boolean): CharacterSet | undefined {
  if (!/^\\[dhpsvw]/i.test(escape)) return undefined;
  const letter = escape[1]!.toLowerCase();
  const set = positiveClass(letter, escape.slice(2), isBytes);
  return letter === escape[1] ? set : complement(set);
}

function positiveClass(letter: string, argument: string, isBytes: boolean): CharacterSet {
  if (letter === 'v') return namedSet(VERTICAL_SPACE);
  if (letter === 'h') return posixClass('blank', false)!;
  if (letter !== 'p') return posixClass(POSIX_NAMES[letter]!, isBytes)!;
  const name = argument.replace(/^\{|\}$/g, '');
  return name.startsWith('^') ? complement(property(name.slice(1))) : property(name);
}

/** As in PCRE, a script includes the characters that it shares with other scripts. */
function property(name: string): CharacterSet {
  const isLongCategory = name.length > 2 && unicodeProperty(`gc=${name}`) !== undefined;
  if (isLongCategory || /^(?:gc=|General_Category=|Assigned$)/.test(name)) throw new NotPcre('unknown property');
  const found = unicodeProperty(name);
  if (found !== undefined) return found;
  if (unicodeProperty(`Script=${name}`) === undefined) throw unsupported(`the Unicode property '${name}' in a REGEXP`);
  // Later versions of Unicode also share the accents and signs below U+0342.
  return namedSet(`\\p{Script=${name}}|(?![\\0-\\u0341])\\p{Script_Extensions=${name}}`);
}
