import { milestones } from '#harness/simulation/milestones';
import type { Property } from '#harness/verdict/property';
import type { DescribeSubject } from '#harness/verdict/subject';
import { violation } from '#harness/verdict/verdict';

export { printValue } from './compare';

/**
 * Throws a violation of `property` unless `condition` holds.
 * @param about says what the check is about. Without it, the story of the failure tells the last inputs
 */
export function check(
  condition: boolean,
  property: Property,
  message: () => string,
  about?: DescribeSubject,
): asserts condition {
  if (!condition) throw violation(property, message(), [], about);
  milestones.checks++;
}
