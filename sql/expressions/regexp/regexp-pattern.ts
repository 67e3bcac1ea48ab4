/**
 * The patterns of `REGEXP`. JavaScript's engine backtracks, and cannot be interrupted: `(a+)+$` would never end.
 * So patterns run in an automaton, whose time is linear in the text. It has no lookaround, no backreferences and no
 * large counted repetitions. Such patterns run in a backtracking matcher. Both count their steps.
 */
import { unsupported } from '#kit/sql/errors';
import { BINARY_COLLATION, type Collation } from '#sql/values/collations';

import type { Pattern } from '../like-pattern';
import { Automaton, countStates } from './automaton';
import { BacktrackingMatcher } from './backtracking';
import { parseRegexp } from './parse-regexp';

const PATTERN_LENGTH_MAX = 100_000;
/** Nothing can interrupt the construction of an automaton. */
const STATES_MAX = 50_000;
/** The limit for the steps of one match. */
const STEPS_MAX = 20_000_000;

/**
 * @throws SqlError ER_REGEXP_ERROR if the pattern is invalid. `test` throws ER_REGEXP_TIME_OUT if it needs too many
 *   steps
 */
export function regexpPattern(
  pattern: string,
  collation: Collation,
  isCaseSensitive = collation.isCaseSensitive,
): Pattern {
  if (pattern.length > PATTERN_LENGTH_MAX) throw unsupported(`a REGEXP of more than ${PATTERN_LENGTH_MAX} characters`);
  const root = parseRegexp(pattern, { isCaseSensitive, isBytes: collation === BINARY_COLLATION });
  return countStates(root) <= STATES_MAX ? new Automaton(root, STEPS_MAX) : new BacktrackingMatcher(root, STEPS_MAX);
}
