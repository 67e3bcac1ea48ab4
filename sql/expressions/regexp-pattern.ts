/**
 * The patterns of `REGEXP`. JavaScript's engine backtracks, and cannot be interrupted: `(a+)+$` would never end.
 * So patterns run in RE2, whose time is linear in the text.
 */
import { RE2JS } from 're2js';

import { SqlError, unsupported } from '#kit/sql/errors';
import type { Collation } from '#sql/values/collations';

import { type Pattern, tooComplex } from './like-pattern';

const PATTERN_LENGTH_MAX = 10_000;
/** The limit for the steps of one match in the worst case. */
const STEPS_MAX = 20_000_000;

export function regexpPattern(pattern: string, { isCaseSensitive }: Collation): Pattern {
  if (pattern.length > PATTERN_LENGTH_MAX) throw unsupported(`a REGEXP of more than ${PATTERN_LENGTH_MAX} characters`);
  let compiled: RE2JS;
  try {
    compiled = RE2JS.compile(pattern, isCaseSensitive ? 0 : RE2JS.CASE_INSENSITIVE);
  } catch {
    return backtracking(pattern, isCaseSensitive);
  }
  return limited(compiled, (length) => length * compiled.programSize());
}

/**
 * RE2 has no lookaround and no backreferences. JavaScript's engine runs such a pattern if its backtracking has a low
 * bound: each repetition can end at each position, and each alternative doubles the paths.
 */
function backtracking(pattern: string, isCaseSensitive: boolean): Pattern {
  let compiled: RegExp;
  try {
    compiled = new RegExp(pattern, isCaseSensitive ? 'u' : 'iu');
  } catch (error) {
    throw new SqlError(1139, '42000', `Got error '${(error as Error).message}' from regexp`);
  }
  const operators = pattern.replace(/\\[pPu]\{[^}]*\}|\\[^]|\[(?:\\[^]|[^\\\]])*\]/g, 'x').replaceAll('(?', '(');
  if (/\)[*+{]/.test(operators))
    throw unsupported('a REGEXP that repeats a group, and has lookaround or a backreference');
  const count = (operator: RegExp): number => operators.match(operator)?.length ?? 0;
  const [repetitions, choices] = [count(/[*+{]/g) + (/\\[1-9k]/.test(pattern) ? 1 : 0), count(/[?|]/g)];
  return limited(compiled, (length) => (length + 1) ** (repetitions + 1) * 2 ** choices);
}

function limited(pattern: Pattern, stepsFor: (length: number) => number): Pattern {
  return {
    test(text) {
      if (stepsFor(text.length) > STEPS_MAX) throw tooComplex('REGEXP');
      return pattern.test(text);
    },
  };
}
