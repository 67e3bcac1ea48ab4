/**
 * The patterns of `REGEXP`. JavaScript's engine backtracks, and cannot be interrupted: `(a+)+$` would never end.
 * So patterns run in RE2, whose time is linear in the text. RE2 has no lookaround, no backreferences and no large
 * counted repetitions. Such patterns run in a backtracking matcher that counts its steps.
 */
import { RE2JS } from 're2js';

import { unsupported } from '#kit/sql/errors';
import type { Collation } from '#sql/values/collations';

import type { Pattern } from '../like-pattern';
import { BacktrackingMatcher } from './backtracking';
import { compileCost } from './compile-cost';
import { parseRegexp } from './parse-regexp';

const PATTERN_LENGTH_MAX = 100_000;
/** RE2 needs too long to compile a longer pattern. */
const RE2_LENGTH_MAX = 10_000;
/** Nothing can interrupt the compilation. This is about a tenth of a second: see `compileCost`. */
const RE2_COST_MAX = 50_000;
/** The limit for the steps of one match. */
const STEPS_MAX = 20_000_000;

/**
 * @throws SqlError ER_REGEXP_ERROR if the pattern is invalid. `test` throws ER_REGEXP_TIME_OUT if it needs too many
 *   steps
 */
export function regexpPattern(pattern: string, { isCaseSensitive }: Pick<Collation, 'isCaseSensitive'>): Pattern {
  if (pattern.length > PATTERN_LENGTH_MAX) throw unsupported(`a REGEXP of more than ${PATTERN_LENGTH_MAX} characters`);
  const backtracking = (): Pattern => new BacktrackingMatcher(parseRegexp(pattern, isCaseSensitive), STEPS_MAX);
  const linear = compileForRe2(pattern, isCaseSensitive);
  if (linear === undefined) return backtracking();
  // RE2 does not count its steps, so its worst case must be within the limit. Most matches need far fewer steps.
  let forLongTexts: Pattern | undefined;
  return {
    test: (text) =>
      (text.length * linear.programSize() <= STEPS_MAX ? linear : (forLongTexts ??= backtracking())).test(text),
  };
}

function compileForRe2(pattern: string, isCaseSensitive: boolean): RE2JS | undefined {
  if (pattern.length > RE2_LENGTH_MAX) return undefined;
  const translated = withUnicodeSpaces(pattern);
  if (compileCost(translated) > RE2_COST_MAX) return undefined;
  try {
    return RE2JS.compile(translated, isCaseSensitive ? 0 : RE2JS.CASE_INSENSITIVE);
  } catch {
    return undefined;
  }
}

const SPACES = String.raw`\s\v\p{Z}`;

/** In RE2, `\s` has only the spaces of ASCII. In MariaDB, it has those of Unicode. */
function withUnicodeSpaces(pattern: string): string {
  let isInClass = false;
  return pattern.replace(/\\Q[^]*?(?:\\E|$)|\\[^]|\[:\^?\w+:\]|\[\^?\]?|\]/g, (token) => {
    if (token === '\\s') return isInClass ? SPACES : `[${SPACES}]`;
    if (token === '\\S' && !isInClass) return `[^${SPACES}]`;
    if (token.startsWith('[') && !token.startsWith('[:')) isInClass = !(isInClass && token.endsWith(']'));
    else if (token === ']') isInClass = false;
    return token;
  });
}
