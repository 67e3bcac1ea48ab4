import type { Decision, DecisionAt } from '#harness/simulation/decisions/decision';
import type { FaultKind } from '#harness/simulation/faults/kinds';

/**
 * The kinds of faults that correspond to each decision. A test that expects one of these faults also expects the
 * decision.
 */
const LIKE: Readonly<Partial<Record<Decision['do'], { readonly name: string; readonly kinds: readonly FaultKind[] }>>> =
  {
    drop: { name: 'lost messages', kinds: ['loss', 'cut', 'partition'] },
    duplicate: { name: 'duplicated messages', kinds: ['duplication'] },
    delay: { name: 'late messages', kinds: ['delay', 'reordering', 'clog', 'slow store'] },
    crash: { name: 'crashes', kinds: ['crash', 'power failure'] },
    pause: { name: 'pauses', kinds: ['pause', 'slow store'] },
    isolate: { name: 'cut links', kinds: ['cut', 'partition'] },
    cut: { name: 'cut links', kinds: ['cut', 'partition'] },
  };

/**
 * Warns in one sentence about decisions that go beyond the faults that the test expects; `undefined` if there are none.
 */
export function unexpectedFaults(decisions: readonly DecisionAt[], expected: readonly FaultKind[]): string | undefined {
  const names = decisions.flatMap((decision) => {
    const like = LIKE[decision.do];
    return like === undefined || like.kinds.some((kind) => expected.includes(kind)) ? [] : [like.name];
  });
  if (names.length === 0) return undefined;
  return (
    `This test expects no ${[...new Set(names)].join(' and no ')}. ` +
    'After your decisions, a correct solution can fail it, too.'
  );
}
