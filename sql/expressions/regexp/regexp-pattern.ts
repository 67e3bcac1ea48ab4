/**
 * The patterns of `REGEXP`. JavaScript's engine backtracks, and cannot be interrupted: `(a+)+$` would never end.
 * So patterns run in an automaton, whose time is linear in the text. It has no lookaround, no backreferences and no
 * large counted repetitions. Such patterns run in a backtracking matcher. Both count their steps.
 */
import { type SqlError, unsupported } from '#kit/sql/errors';
import { withStepLimit } from '#sql/limits/work';
import { BINARY_COLLATION, type Collation } from '#sql/values/collations';

import { type Pattern, tooComplex } from '../like-pattern';
import { Automaton, countStates } from './automaton';
import { BacktrackingMatcher } from './backtracking';
import { IcuParser } from './icu-parser';
import { PcreParser } from './pcre-parser';
import type { RegexpNode } from './regexp-node';
import { NotPcre, invalidRegexp } from './regexp-parser';

const PATTERN_LENGTH_MAX = 100_000;
/** A larger automaton would need too much memory. */
const STATES_MAX = 50_000;
/** The limit for the steps of one match, and for those of compiling a pattern. */
const STEPS_MAX = 20_000_000;

/**
 * A pattern of the operator `REGEXP`. It has MariaDB's meaning. Some patterns are valid only in MySQL, such as
 * `\u00e9`, and have the meaning that they have there.
 * @throws SqlError ER_REGEXP_ERROR if the pattern is invalid. `test` throws ER_REGEXP_TIME_OUT if it needs too many
 *   steps
 */
export function regexpPattern(pattern: string, collation: Collation): Pattern {
  const flags = collation.isCaseSensitive ? '' : 'i';
  const isBytes = collation === BINARY_COLLATION;
  return compiled(pattern, () => {
    try {
      return new PcreParser(pattern, flags, isBytes).parse();
    } catch (error) {
      if (!(error instanceof NotPcre)) throw error;
      return new IcuParser(pattern, flags).parse();
    }
  });
}

/**
 * A pattern of MySQL's function `REGEXP_LIKE`.
 * @param flags the letters of the flags that are on at first, as in `(?i)`
 * @throws SqlError as `regexpPattern` does
 */
export function icuPattern(pattern: string, flags: string): Pattern {
  if (pattern === '') throw invalidRegexp('the pattern is empty');
  return compiled(pattern, () => new IcuParser(pattern, flags).parse());
}

function compiled(pattern: string, parse: () => RegexpNode): Pattern {
  if (pattern.length > PATTERN_LENGTH_MAX) throw unsupported(`a REGEXP of more than ${PATTERN_LENGTH_MAX} characters`);
  const matcher = withStepLimit(STEPS_MAX, tooManySteps, () => {
    const root = parse();
    return countStates(root) <= STATES_MAX ? new Automaton(root) : new BacktrackingMatcher(root);
  });
  // The first step at each position is free, so that a simple search works in a text of any length.
  return { test: (text) => withStepLimit(STEPS_MAX + text.length, tooManySteps, () => matcher.test(text)) };
}

function tooManySteps(): SqlError {
  return tooComplex('REGEXP');
}
