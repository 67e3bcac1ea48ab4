import type { End } from '#cli/debug/messages';

import type { Marks } from './marks';

/**
 * The step at which the debugger opens. For a violation, it is the step that reveals it. For a stuck run, whose end
 * shows nothing, it is where progress stopped. For a passing run, it is when the stores are ready.
 * @param last the last step of the run
 */
export function openingStep({ verdict, property }: End, marks: Marks, last: number): number {
  if (verdict === 'pass') return marks.all[0]?.step ?? 0;
  return property === 'liveness' ? (marks.cause?.step ?? last) : last;
}
