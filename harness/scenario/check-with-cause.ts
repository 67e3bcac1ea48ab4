import { milestones } from '#harness/simulation/milestones';
import type { Diagnosis } from '#harness/verdict/cause';
import type { Property } from '#harness/verdict/property';
import { RunFailed } from '#harness/verdict/verdict';

/** Like `check`, for a check that knows the kind of mistake. `diagnose` is called only if the check fails. */
export function checkWithCause(
  condition: boolean,
  property: Property,
  message: () => string,
  diagnose: () => Diagnosis,
): asserts condition {
  if (!condition) throw new RunFailed({ verdict: 'violation', property, message: message(), ...diagnose() });
  milestones.checks++;
}
