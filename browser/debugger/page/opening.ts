import type { End } from '#cli/debug/messages';

import type { Marks } from './marks';

/**
 * The step at which a reader begins. A violation is interesting where it shows. A run without progress shows nothing at
 * its end: it opens where the progress stopped. In a run that passes, a person begins when the stores are ready.
 * @param last the last step of the run
 */
export function openingStep({ verdict, property }: End, marks: Marks, last: number): number {
  if (verdict === 'pass') return marks.all[0]?.step ?? 0;
  return property === 'liveness' ? (marks.cause?.step ?? last) : last;
}
