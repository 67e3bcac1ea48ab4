/** The named classes of characters, as ICU defines them (Unicode's UTS #18, annex C), and its word boundaries. */
import { unsupported } from '#kit/sql/errors';
import { spend } from '#sql/limits/work';

import { type CharacterSet, complement, namedSet, unicodeProperty } from './character-sets';
import { codePointBefore } from './regexp-node';
import { VERTICAL_SPACE } from './regexp-parser';

const WORD = String.raw`[\p{Alphabetic}\p{M}\p{Nd}\p{Pc}\u200c\u200d]`;
const GRAPH = String.raw`[^\p{White_Space}\p{Cc}\p{Cs}\p{Cn}]`;

const POSIX_CLASSES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    alnum: String.raw`[\p{Alphabetic}\p{Nd}]`,
    alpha: String.raw`\p{Alphabetic}`,
    ascii: String.raw`\p{ASCII}`,
    blank: String.raw`[\t\p{Zs}]`,
    cntrl: String.raw`\p{Cc}`,
    digit: String.raw`\p{Nd}`,
    graph: GRAPH,
    lower: String.raw`\p{Lowercase}`,
    print: String.raw`${GRAPH}|\p{Zs}`,
    punct: String.raw`\p{P}`,
    space: String.raw`\p{White_Space}`,
    upper: String.raw`\p{Uppercase}`,
    word: WORD,
    xdigit: String.raw`[\p{Nd}\p{Hex_Digit}]`,
  }),
);

const POSIX_NAMES: Readonly<Record<string, string>> = { d: 'digit', h: 'blank', s: 'space', w: 'word' };

/** @param letter that of an escape such as `\w` or `\W` */
export function escapedClass(letter: string): CharacterSet {
  const name = letter.toLowerCase();
  const set = namedSet(name === 'v' ? VERTICAL_SPACE : POSIX_CLASSES.get(POSIX_NAMES[name]!)!);
  return name === letter ? set : complement(set);
}

/** The class `\p{name}`, which is the same as `[:name:]`. */
export function property(name: string): CharacterSet {
  const posix = POSIX_CLASSES.get(name.toLowerCase());
  if (posix !== undefined) return namedSet(posix);
  const found = unicodeProperty(name) ?? unicodeProperty(`Script=${name}`);
  if (found === undefined) throw unsupported(`the Unicode property '${name}' in a regular expression`);
  return found;
}

/** `\b`. Combining marks and format characters belong to the character before them. */
export function wordBoundary(): (text: string, position: number) => boolean {
  const isWord = namedSet(WORD);
  const isAttached = namedSet(String.raw`[\p{Grapheme_Extend}\p{Cf}]`);
  return (text, position) => {
    const after = text.codePointAt(position);
    if (after !== undefined && isAttached(after)) return false;
    let before = codePointBefore(text, position);
    for (let at = position; before !== undefined && isAttached(before); before = codePointBefore(text, at)) {
      spend(1);
      at -= before > 0xffff ? 2 : 1;
    }
    return (before !== undefined && isWord(before)) !== (after !== undefined && isWord(after));
  };
}
