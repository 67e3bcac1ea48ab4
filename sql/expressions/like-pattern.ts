/** The patterns of `LIKE`: `%` stands for any text, and `_` for one character. */
import { type SqlError, sqlError } from '#kit/sql/errors';
import { spend } from '#sql/limits/work';
import { CODE_POINT_COLLATION, type Collation } from '#sql/values/collations';

import { characterCount, collationNormalizer, searchFor, widthAt } from './strings';

export interface Pattern {
  test(text: string): boolean;
}

/** A part of a pattern between two `%`: the literal texts, with a `_` between each two of them. */
type Segment = readonly string[];

/** A SQL server cannot pause within a match, so its work is limited. Only `%` with `_` can reach the limit. */
const STEPS_MAX = 20_000_000;
const WILDCARDS_MAX = 100_000;
/** The steps for preparing the literal text after a wildcard. */
const LITERAL_STEPS = 30;

export function tooComplex(operator: string): SqlError {
  return sqlError('ER_REGEXP_TIME_OUT', `The pattern of ${operator} needs too many steps for this text: simplify it`);
}

/** Each segment takes its leftmost match, which leaves the most text for the others. So there is no backtracking. */
export function likePattern(pattern: string, escape: string, collation: Collation = CODE_POINT_COLLATION): Pattern {
  const fold = collationNormalizer(collation);
  const [first, ...middle] = segmentsOf(pattern, escape).map((segment) => segment.map(fold));
  const last = middle.pop();
  const searches = middle.map((segment) => searchFor(segment[0]!));
  const sizes = middle.map((segment) => segment.join('_').length);
  const lastCharacters = last === undefined ? 0 : characterCount(last.join('_'));
  return {
    test(written) {
      const text = fold(written);
      let at = endOfMatch(text, 0, first!);
      if (last === undefined) return at === text.length;
      let steps = 0;
      for (let i = 0; i < middle.length && at >= 0; i++) {
        let start = at - 1;
        do {
          start = searches[i]!(text, start + 1);
          if (start < 0 || start + sizes[i]! > text.length) return false;
          at = isInsideCharacter(text, start) ? -1 : endOfMatch(text, start, middle[i]!);
          if (at >= 0) break;
          spend(sizes[i]!);
          if ((steps += sizes[i]!) > STEPS_MAX) throw tooComplex('LIKE');
        } while (at < 0);
      }
      let start = text.length;
      for (let i = 0; i < lastCharacters; i++) start -= isInsideCharacter(text, start - 1) ? 2 : 1;
      return at >= 0 && start >= at && endOfMatch(text, start, last) === text.length;
    },
  };
}

function isInsideCharacter(text: string, offset: number): boolean {
  return (text.charCodeAt(offset) & 0xfc00) === 0xdc00;
}

/** @returns -1 if the segment does not match at `start` */
function endOfMatch(text: string, start: number, segment: Segment): number {
  let at = start;
  for (let i = 0; i < segment.length; i++) {
    if (i > 0) at += widthAt(text, at);
    if (at > text.length || !text.startsWith(segment[i]!, at)) return -1;
    at += segment[i]!.length;
  }
  return at;
}

function segmentsOf(pattern: string, escape: string): readonly Segment[] {
  const segments = [['']];
  let [start, wildcards] = [0, 0];
  const flush = (end: number): void => {
    const segment = segments.at(-1)!;
    segment[segment.length - 1] += pattern.slice(start, end);
  };
  for (let i = 0; i < pattern.length; i++) {
    const isEscape = escape !== '' && pattern.startsWith(escape, i) && i + escape.length < pattern.length;
    if (!isEscape && pattern[i] !== '%' && pattern[i] !== '_') continue;
    spend(isEscape ? 1 : LITERAL_STEPS);
    flush(i);
    start = i + (isEscape ? escape.length : 1);
    if (isEscape) i = start;
    else if (pattern[i] === '_') segments.at(-1)!.push('');
    else segments.push(['']);
    if (!isEscape && ++wildcards > WILDCARDS_MAX) throw tooComplex('LIKE');
  }
  flush(pattern.length);
  return segments;
}

/** The literal prefix of a `LIKE` pattern. Every matching text begins with it. */
export function prefixOfPattern(pattern: string, escape: string): string {
  const ends = ['%', '_', ...(escape === '' ? [] : [escape])].map((special) => pattern.indexOf(special));
  return pattern.slice(0, Math.min(pattern.length, ...ends.filter((end) => end >= 0)));
}
