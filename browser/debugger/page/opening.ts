import type { End } from '#cli/debug/messages';

import type { Marks } from './marks';

/**
 * The step that the debugger shows first:
 *
 * - for a violation, the step that reveals the violation;
 * - for a stuck run, the step at which progress stopped, because the end shows nothing;
 * - for a passing run, the step at which the stores are ready.
 *
 * @param last the last step of the run
 */
export function openingStep({ verdict, property }: End, marks: Marks, last: number): number {
  if (verdict === 'pass') return marks.all[0]?.step ?? 0;
  return property === 'liveness' ? (marks.cause?.step ?? last) : last;
}
