import { recordOf } from '#grader/catalogue/properties';

import { type Case, FAILURES_MAX, isAboutProperty } from './find-cases';
import { type TurningPoint, conductsAt } from './turning-point';

/** The harm of a change. It is `undefined` unless the run shows that a text is about this change. */
export function harmOf(found: Case, point: TurningPoint | undefined): string | undefined {
  const { harm } = recordOf(found.failure.property);
  // Without a wait, or without a line of the main path, a run violates whichever property the test checks first.
  if (found.mutation.kind === 'await' || found.failures === FAILURES_MAX) return undefined;
  const [real, changed] = point === undefined ? [] : conductsAt(point);
  if (typeof harm === 'object') return changed === real ? undefined : harm[changed!];
  // A single text is about a missing protection. It fits neither a refusal, nor the same outcome in other words.
  const isHarmless = changed === 'refuses' || (changed === 'omits' && real === 'omits');
  return isAboutProperty(found) && found.failures < FAILURES_MAX - 1 && !isHarmless ? harm : undefined;
}
